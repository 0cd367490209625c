package client

import (
	"context"
	"net/http"
	"net/url"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

// IntegrationGallery decodes the starting models of a new integration into out. [Client.OpenAPI] describes the JSON
// of the editor's routes.
func (c *Client) IntegrationGallery(ctx context.Context, name, zone string, out any) error {
	return callInto(ctx, c, integrationapi.IntegrationGallery, integrationapi.IntegrationGalleryInput{Name: name, Zone: zone}, out)
}

// OpenIntegration decodes the model and the base version of an integration into out.
func (c *Client) OpenIntegration(ctx context.Context, name string, out any) error {
	return callInto(ctx, c, integrationapi.OpenIntegration, wire.Name{Name: name}, out)
}

// EditIntegration performs an action of the editor: analyze, describe, preview or save.
func (c *Client) EditIntegration(ctx context.Context, action string, in, out any) error {
	op := wire.Op[wire.Body[any], any]{Method: http.MethodPost, Path: "/integration-editor/" + url.PathEscape(action)}
	return callInto(ctx, c, op, wire.Body[any]{Body: in}, out)
}
