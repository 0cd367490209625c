// Package generatorapi declares the admin operations for generating clients from OpenAPI and WSDL documents.
package generatorapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// DescribeWSDL is POST /connections/describe-wsdl.
var DescribeWSDL = wire.Op[wire.Body[DescribeWSDLRequest], WSDLDescription]{
	ID:      "describeWSDL",
	Method:  http.MethodPost,
	Path:    "/connections/describe-wsdl",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: 16 << 20, // twice the largest upload, to allow for encoding
	Audit:   wire.AuditDenied,
	Summary: "List the ports and operations of a WSDL, and the request fields of one operation. Nothing is stored or downloaded.",
}

// GenerateClient is POST /services/generate-client.
var GenerateClient = wire.Op[wire.Body[GenerateClientRequest], GeneratedClient]{
	ID:      "generateClient",
	Method:  http.MethodPost,
	Path:    "/services/generate-client",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	MaxBody: 32 << 20, // twice the largest document, to allow for encoding
	Audit:   wire.AuditDenied,
	Summary: "Generate a typed TypeScript client from an OpenAPI 3.0, 3.1 or Swagger 2.0 document, or from the WSDL of a connection. Nothing is stored or downloaded.",
}
