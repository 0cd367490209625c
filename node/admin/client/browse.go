package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
)

// These constants are documented in package [api].
const (
	BrowseObject   = api.BrowseObject
	BrowseVariable = api.BrowseVariable
)

// BrowseRequest is an alias for [api.BrowseRequest].
type BrowseRequest = api.BrowseRequest

// BrowseResult is an alias for [api.BrowseResult].
type BrowseResult = api.BrowseResult

// BrowseItem is an alias for [api.BrowseItem].
type BrowseItem = api.BrowseItem

// ServerCertificate is an alias for [api.ServerCertificate].
type ServerCertificate = api.ServerCertificate

// GeneratedCertificate is an alias for [api.ClientCertificate].
type GeneratedCertificate = api.ClientCertificate

// Browse lists the children of a node of an OPC UA server. A server that fails is a result, not an error.
func (c *Client) Browse(ctx context.Context, connection string, in BrowseRequest) (BrowseResult, error) {
	return Call(ctx, c, deviceapi.BrowseConnection, wire.NameAndBody[BrowseRequest]{Name: connection, Body: in})
}

// GenerateClientCertificate returns a certificate and key for an OPC UA connection without saving them.
func (c *Client) GenerateClientCertificate(ctx context.Context, connection string) (GeneratedCertificate, error) {
	return Call(ctx, c, deviceapi.GenerateClientCertificate, wire.Name{Name: connection})
}
