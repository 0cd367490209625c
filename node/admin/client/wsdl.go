package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
)

// DescribeWSDLRequest is an alias for [api.DescribeWSDLRequest].
type DescribeWSDLRequest = api.DescribeWSDLRequest

// WSDLDescription is an alias for [api.WSDLDescription].
type WSDLDescription = api.WSDLDescription

// WSDLOperation is an alias for [api.WSDLOperation].
type WSDLOperation = api.WSDLOperation

// WSDLField is an alias for [api.WSDLField].
type WSDLField = api.WSDLField

// DescribeWSDL lists the operations of a WSDL. It changes nothing in the cluster.
func (c *Client) DescribeWSDL(ctx context.Context, in DescribeWSDLRequest) (WSDLDescription, error) {
	return Call(ctx, c, generatorapi.DescribeWSDL, wire.Body[DescribeWSDLRequest]{Body: in})
}
