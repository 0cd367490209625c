package client

import (
	"context"
	"net/http"
	"net/url"

	"signalbox.internal/node/api"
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
	v := url.Values{}
	set(v, "prefix", q.Prefix)
	set(v, "after", q.After)
	setInt(v, "limit", q.Limit)
	var out KeyValues
	err := c.get(ctx, path("kv"), v, &out)
	return out, err
}

// KeyValue returns an entry with its value.
func (c *Client) KeyValue(ctx context.Context, key string) (KeyValue, error) {
	var out KeyValue
	err := c.get(ctx, path("kv", key), nil, &out)
	return out, err
}

// SetKeyValue stores a value under a key; a [*Problem] with the status 409 says that
// something else was there than the caller wanted.
func (c *Client) SetKeyValue(ctx context.Context, key string, in SetKeyValue) (KeyValue, error) {
	body, err := encode(in)
	if err != nil {
		return KeyValue{}, err
	}
	var out KeyValue
	err = c.call(ctx, request{method: http.MethodPut, path: path("kv", key), body: body}, &out)
	return out, err
}

// DeleteKeyValue removes an entry of any type.
func (c *Client) DeleteKeyValue(ctx context.Context, key string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("kv", key)}, nil)
}
