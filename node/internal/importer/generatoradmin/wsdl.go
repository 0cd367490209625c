package generatoradmin

import (
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

func describeWSDL(c *endpoint.Call, in wire.Body[api.DescribeWSDLRequest]) (api.WSDLDescription, error) {
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return api.WSDLDescription{}, err
	}
	defer done()
	return soapclient.Describe(in.Body)
}

func generateSOAPClient(c *endpoint.Call, in api.GenerateClientRequest) (api.GeneratedClient, error) {
	const action = "generate a client for outgoing"
	name := odb.CleanName(in.Name)
	if in.Document != "" || in.Operation != "" {
		return api.GeneratedClient{}, odb.Errorf(odb.Invalid, action, name, "wsdl cannot be combined with document or operation")
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return api.GeneratedClient{}, err
	}
	connection, ok := snap.Get("outgoing", name)
	if !ok {
		return api.GeneratedClient{}, odb.Errorf(odb.NotFound, action, name, "no such connection; create it with its WSDL first")
	}
	return soapclient.Generate(connection)
}
