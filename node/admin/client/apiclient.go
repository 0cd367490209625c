package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
)

// GenerateClientRequest is an alias for [api.GenerateClientRequest].
type GenerateClientRequest = api.GenerateClientRequest

// GeneratedClient is an alias for [api.GeneratedClient].
type GeneratedClient = api.GeneratedClient

// GeneratedOperation is an alias for [api.ClientOperation].
type GeneratedOperation = api.ClientOperation

// GeneratedField is an alias for [api.ClientField].
type GeneratedField = api.ClientField

// GenerateClient converts an OpenAPI document to TypeScript. It changes nothing in the cluster.
func (c *Client) GenerateClient(ctx context.Context, in GenerateClientRequest) (GeneratedClient, error) {
	return Call(ctx, c, generatorapi.GenerateClient, wire.Body[GenerateClientRequest]{Body: in})
}
