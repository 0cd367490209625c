package client

import (
	"context"
	"net/http"
	"net/url"
)

// ChannelsOpenAPIQuery selects what [Client.ChannelsOpenAPI] describes.
type ChannelsOpenAPIQuery struct {
	Channels []string // names; empty means all enabled HTTP channels
	Server   string   // base URL at which clients reach the channels
	Title    string
}

// ChannelsOpenAPI returns an OpenAPI 3.1 document for the HTTP channels, as JSON.
func (c *Client) ChannelsOpenAPI(ctx context.Context, q ChannelsOpenAPIQuery) ([]byte, error) {
	v := url.Values{"channel": q.Channels}
	set(v, "server", q.Server)
	set(v, "title", q.Title)
	_, raw, err := c.raw(ctx, request{method: http.MethodGet, path: path("channels", "openapi.json"), query: v})
	return raw, err
}
