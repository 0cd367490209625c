package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"time"
)

// KeyValue is an entry of the key/value store.
type KeyValue struct {
	Key     string          `json:"key"`
	Type    string          `json:"type" jsonschema:"value, list or hash"`
	Value   json.RawMessage `json:"value,omitempty" jsonschema:"any JSON; omitted in entry lists"`
	Size    int64           `json:"size" jsonschema:"number of bytes in a value, items in a list or fields in a hash"`
	Partial bool            `json:"partial,omitempty" jsonschema:"value contains only part of the list or hash"`
	Expires time.Time       `json:"expires,omitzero" jsonschema:"absent if it never expires"`
}

// KeyValues are entries by their keys.
type KeyValues struct {
	Items []KeyValue `json:"items"`
	Next  string     `json:"next,omitempty" jsonschema:"value of after for the next page; absent on the last page"`
}

// KeyValueQuery selects entries; zero fields do not restrict.
type KeyValueQuery struct {
	Prefix string // how their keys begin
	After  string // KeyValues.Next of the page before
	Limit  int    // at most so many; 0 means 100, at most 1000
}

// SetKeyValue stores a value.
type SetKeyValue struct {
	Value   json.RawMessage `json:"value" jsonschema:"any JSON"`
	Expires string          `json:"expires_in,omitempty" jsonschema:"a duration such as 10m; omit for no expiry"`
	Absent  bool            `json:"absent,omitempty" jsonschema:"store only if the key does not exist"`
	Was     json.RawMessage `json:"was,omitempty" jsonschema:"store only if the current value equals this one, as it was read"`
}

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
