package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Storage tells what the ODB keeps of the past and what of it can go. Role admin.
func (c *Client) Storage(ctx context.Context) (odb.Storage, error) {
	var out odb.Storage
	return out, c.get(ctx, path("odb", "storage"), nil, &out)
}

// RetentionChange is an alias for [api.RetentionChange].
type RetentionChange = api.RetentionChange

// SetRetention says how much of the past the ODB keeps.
func (c *Client) SetRetention(ctx context.Context, r odb.Retention) error {
	body, err := encode(r)
	if err != nil {
		return err
	}
	return c.call(ctx, request{method: http.MethodPut, path: path("odb", "storage"), body: body}, nil)
}

// FreeStorage removes what the retention lets go; the answer has it as spare.
func (c *Client) FreeStorage(ctx context.Context) (odb.Storage, error) {
	var out odb.Storage
	return out, c.post(ctx, path("odb", "storage", "free"), nil, &out)
}
