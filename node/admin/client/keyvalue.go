package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/stateapi"
)

// KeyValue is an alias for [api.KeyValue].
type KeyValue = api.KeyValue

// KeyValues is an alias for [api.KeyValues].
type KeyValues = api.KeyValues

// KeyValueQuery is an alias for [api.KeyValueQuery].
type KeyValueQuery = api.KeyValueQuery

// SetKeyValue is an alias for [api.SetKeyValue].
type SetKeyValue = api.SetKeyValue

// KeyValues lists entries of the key/value store by their keys, without their values.
func (c *Client) KeyValues(ctx context.Context, q KeyValueQuery) (KeyValues, error) {
	return Call(ctx, c, stateapi.ListKeyValues, stateapi.ListKeyValuesInput{Prefix: q.Prefix, Limit: wire.Limit(q.Limit), After: q.After})
}

// KeyValue returns an entry with its value.
func (c *Client) KeyValue(ctx context.Context, key string) (KeyValue, error) {
	return Call(ctx, c, stateapi.ShowKeyValue, stateapi.Key{Key: key})
}

// SetKeyValue stores a value under a key; a [*Problem] with the status 409 says that
// something else was there than the caller wanted.
func (c *Client) SetKeyValue(ctx context.Context, key string, in SetKeyValue) (KeyValue, error) {
	return Call(ctx, c, stateapi.PutKeyValue, stateapi.PutKeyValueInput{Key: key, Body: in})
}

// DeleteKeyValue removes an entry of any type.
func (c *Client) DeleteKeyValue(ctx context.Context, key string) error {
	return noResult(Call(ctx, c, stateapi.DeleteKeyValue, stateapi.Key{Key: key}))
}
