package generatoradmin

import (
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/wire"
)

func generateClient(c *endpoint.Call, in wire.Body[api.GenerateClientRequest]) (api.GeneratedClient, error) {
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return api.GeneratedClient{}, err
	}
	defer done()
	if in.Body.WSDL {
		return generateSOAPClient(c, in.Body)
	}
	return openapi.Generate(in.Body)
}
