package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/opcua"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
	"signalbox.internal/odb/protocol"
	"signalbox.internal/odb/textlimit"
)

const (
	defaultBrowseLimit = 200
	maxBrowseLimit     = 1000
)

// connectionBrowser is an [Outgoings] that also browses, from a node that has applied revision.
type connectionBrowser interface {
	Browse(ctx context.Context, connection string, revision int64, q api.BrowseRequest) (api.BrowseResult, error)
}

func (a *API) browseRoutes() []route {
	return []route{{
		method: http.MethodPost, path: "/connections/{name}/browse", effect: readOnly, role: odb.Operator, id: "browseConnection", timeout: 2 * time.Minute,
		body: api.BrowseRequest{}, answer: api.BrowseResult{}, handle: a.browseConnection,
		summary: "List the children of a node of an OPC UA server, with the types and values of variables. A server that fails is a result, not an error.",
	}, {
		method: http.MethodPost, path: "/connections/{name}/certificate", effect: readOnly, role: odb.Developer, id: "generateClientCertificate",
		answer: api.ClientCertificate{}, handle: a.generateClientCertificate,
		summary: "Generate a client certificate and an encrypted key for an OPC UA connection, which need not exist yet. Nothing is saved.",
	}}
}

func (a *API) browseConnection(c *endpoint.Call) (any, error) {
	name := odb.CleanName(c.Param("name"))
	c.About("outgoing", name)
	q, err := decode[api.BrowseRequest](c)
	if err != nil {
		return nil, err
	}
	var faults odb.Faults
	if q.Limit = cmp.Or(q.Limit, defaultBrowseLimit); q.Limit < 1 || q.Limit > maxBrowseLimit {
		faults.Add("/limit", "must be from 1 to %d", maxBrowseLimit)
	}
	if q.Offset < 0 {
		faults.Add("/offset", "must not be negative")
	}
	if err := faults.Err("browse", name); err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		snap = a.cfg.Snapshot() // a device can be reachable while the ODB is not
	}
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	browser, able := a.cfg.Outgoings.(connectionBrowser)
	switch {
	case !found:
		return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "outgoing %q not found", name)
	case spec.Type != "opcua" || !able:
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only OPC UA connections can be browsed, and %s has the type %s", name, spec.Type)
	}
	page, err := browser.Browse(c.Context(), name, snap.Revision(), q)
	if odb.KindOf(err) == odb.Unavailable { // the chosen node, not the ODB
		return nil, endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%v", err)
	}
	if err != nil {
		return nil, err
	}
	c.Audit("connection browsed", "target", a.cfg.Tester.Target(spec), "parent", textlimit.Bytes(q.Parent, 200), "from_node", page.Node, "ok", page.Error == "")
	return page, nil
}

func (a *API) generateClientCertificate(c *endpoint.Call) (any, error) {
	name := odb.CleanName(c.Param("name"))
	if err := odb.CheckName(name); err != nil {
		return nil, odb.Faults{{Pointer: "/name", Message: err.Error()}}.Err("generate a certificate for", "outgoing")
	}
	c.About("outgoing", name)
	if _, declared := protocol.Find("opcua"); !declared {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "this node does not support OPC UA")
	}
	certificate, key, err := opcua.GenerateCertificate(name, a.cfg.Now())
	if err == nil {
		key, err = opcua.SealKey(key, func(spec odb.Spec) error { return a.cfg.Sealer.Seal("outgoing", name, spec, nil) })
	}
	if err != nil {
		return nil, err
	}
	reference, err := json.Marshal(key)
	return api.ClientCertificate{Certificate: certificate, Key: reference}, err
}
