package admin

import (
	"net/http"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/starter"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

func (a *API) starterRoutes() []route {
	return []route{{
		method: http.MethodPost, path: "/services/starter", effect: readOnly, quiet: true, role: odb.Developer, id: "starterCode", body: integrations.CodeRequest{}, answer: integrations.Code{}, handle: starterCode,
		summary: "Generate a package whose service passes its input to a table, an API or a file. Nothing is deployed.",
	}}
}

func starterCode(c *endpoint.Call) (any, error) {
	in, err := decode[integrations.CodeRequest](c)
	if err != nil {
		return nil, err
	}
	return starter.Generate(in)
}
