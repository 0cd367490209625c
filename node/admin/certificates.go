package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) certificateRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/certificates", role: odb.Viewer, id: "listCertificates", answer: api.Certificates{}, handle: a.listCertificates,
		summary: "List the certificate authority, each node's certificates and the configured certificates and PGP keys, with names, serial numbers and expiry dates. Keys are never returned.",
	}}
}

func (a *API) listCertificates(c *endpoint.Call) (any, error) {
	out := a.cfg.Cluster.Certificates(c.Context())
	if out.Nodes == nil {
		out.Nodes = []api.NodeCertificate{}
	}
	return out, nil
}
