package generatoradmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/generatorapi"
	"signalbox.internal/odb"
)

func describeWSDL(c *endpoint.Call, in wire.Body[generatorapi.DescribeWSDLRequest]) (generatorapi.WSDLDescription, error) {
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return generatorapi.WSDLDescription{}, err
	}
	defer done()
	return soapclient.Describe(in.Body)
}

func generateSOAPClient(c *endpoint.Call, in generatorapi.GenerateClientRequest) (generatorapi.GeneratedClient, error) {
	const action = "generate a client for outgoing"
	name := odb.CleanName(in.Name)
	if in.Document != "" || in.Operation != "" {
		return generatorapi.GeneratedClient{}, odb.Errorf(odb.Invalid, action, name, "wsdl cannot be combined with document or operation")
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return generatorapi.GeneratedClient{}, err
	}
	connection, ok := snap.Get("outgoing", name)
	if !ok {
		return generatorapi.GeneratedClient{}, odb.Errorf(odb.NotFound, action, name, "no such connection; create it with its WSDL first")
	}
	return soapclient.Generate(connection)
}
