package client

import (
	"context"

	"signalbox.internal/node/wire/channelapi"
)

// ChannelsOpenAPIQuery selects what [Client.ChannelsOpenAPI] describes.
type ChannelsOpenAPIQuery struct {
	Channels []string // names; empty means all enabled HTTP channels
	Server   string   // base URL at which clients reach the channels
	Title    string
}

// ChannelsOpenAPI returns an OpenAPI 3.1 document for the HTTP channels, as JSON.
func (c *Client) ChannelsOpenAPI(ctx context.Context, q ChannelsOpenAPIQuery) ([]byte, error) {
	doc, err := Call(ctx, c, channelapi.DescribeChannels, channelapi.DescribeChannelsInput{Channel: q.Channels, Server: q.Server, Title: q.Title})
	return doc.Body, err
}
