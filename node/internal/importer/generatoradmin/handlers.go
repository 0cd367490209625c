// Package generatoradmin handles the admin operations for generating clients from OpenAPI and WSDL documents.
package generatoradmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/generatorapi"
)

// Handlers needs only what a call provides.
type Handlers struct{}

// Routes returns the operations with their handlers.
func (Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(generatorapi.DescribeWSDL, describeWSDL),
		endpoint.Handle(generatorapi.GenerateClient, generateClient),
	}
}
