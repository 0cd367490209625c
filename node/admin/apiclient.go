package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/odb"
)

func (a *API) generateClientRoute() route {
	return route{
		method: http.MethodPost, path: "/services/generate-client", effect: readOnly, role: odb.Developer, id: "generateClient", limit: 2 * openapi.MaxSize, timeout: time.Minute, quiet: true,
		body: api.GenerateClientRequest{}, answer: api.GeneratedClient{}, handle: a.generateClient,
		summary: "Generate a typed TypeScript client from an OpenAPI 3.0, 3.1 or Swagger 2.0 document, or from the WSDL of a connection. Nothing is stored or downloaded.",
	}
}

func (a *API) generateClient(c *endpoint.Call) (any, error) {
	in, err := decode[api.GenerateClientRequest](c)
	if err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	if in.WSDL {
		return a.generateSOAPClient(c, in)
	}
	return openapi.Generate(in)
}
