package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/importer/soapclient"
	"signalbox.internal/odb"
)

func (a *API) describeWSDLRoute() route {
	return route{
		method: http.MethodPost, path: "/connections/describe-wsdl", effect: readOnly, role: odb.Developer, id: "describeWSDL", limit: 2 * soapclient.MaxUpload, quiet: true,
		body: api.DescribeWSDLRequest{}, answer: api.WSDLDescription{}, handle: a.describeWSDL,
		summary: "List the ports and operations of a WSDL, and the request fields of one operation. Nothing is stored or downloaded.",
	}
}

func (a *API) describeWSDL(c *endpoint.Call) (any, error) {
	in, err := decode[api.DescribeWSDLRequest](c)
	if err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	return soapclient.Describe(in)
}

func (a *API) generateSOAPClient(c *endpoint.Call, in api.GenerateClientRequest) (any, error) {
	const action = "generate a client for outgoing"
	name := odb.CleanName(in.Name)
	if in.Document != "" || in.Operation != "" {
		return nil, odb.Errorf(odb.Invalid, action, name, "wsdl cannot be combined with document or operation")
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	connection, ok := snap.Get("outgoing", name)
	if !ok {
		return nil, odb.Errorf(odb.NotFound, action, name, "no such connection; create it with its WSDL first")
	}
	return soapclient.Generate(connection)
}
