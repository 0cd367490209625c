package generatoradmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
)

func generateClient(c *endpoint.Call, in wire.Body[generatorapi.GenerateClientRequest]) (generatorapi.GeneratedClient, error) {
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return generatorapi.GeneratedClient{}, err
	}
	defer done()
	if in.Body.WSDL {
		return generateSOAPClient(c, in.Body)
	}
	return openapi.Generate(in.Body)
}
