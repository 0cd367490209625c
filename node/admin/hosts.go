package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/setup/forward"
	"signalbox.internal/odb"
)

func (a *API) hostRoutes() []route {
	return []route{
		{
			method: http.MethodPost, path: "/hosts/inspect", effect: readOnly, role: odb.Admin, id: "inspectHost", body: api.InspectHost{}, answer: api.SetupHost{}, handle: a.inspectHost,
			summary: "Describe a host that is waiting for setup. The responding node connects to it and verifies it against the link's fingerprint.",
		},
		{
			method: http.MethodPost, path: "/hosts/setup", effect: destructive, role: odb.Admin, id: "forwardSetup", timeout: 10 * time.Minute, body: api.ForwardSetup{}, answer: api.SetupResult{}, handle: a.forwardSetup,
			summary: "Forward a join request to a host that is waiting for setup, to add or replace a node. Responds when the new node is serving, or with a warning after two minutes.",
		},
	}
}

func (a *API) inspectHost(c *endpoint.Call) (any, error) {
	in, err := decode[api.InspectHost](c)
	if err != nil {
		return nil, err
	}
	c.About("host", forward.Addresses(in.Link)...)
	return orError(forward.Inspect(c.Context(), in.Link))
}

func (a *API) forwardSetup(c *endpoint.Call) (any, error) {
	in, err := decode[api.ForwardSetup](c)
	if err != nil {
		return nil, err
	}
	addresses := forward.Addresses(in.Link)
	c.About("host", addresses...)
	result, err := forward.Join(c.Context(), in)
	if err != nil {
		return nil, err
	}
	c.About("node", odb.CleanName(result.Node))
	c.Audit("setup forwarded", "to", addresses, "replace", in.Setup.Replace)
	return result, nil
}
