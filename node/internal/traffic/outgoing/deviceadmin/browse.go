package deviceadmin

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/opcua"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/protocol"
	"signalbox.internal/odb/textlimit"
)

const (
	defaultBrowseLimit = 200
	maxBrowseLimit     = 1000
)

// noteConnection makes the connection the subject of the audit entry, also of an invalid request.
func noteConnection(c *endpoint.Call) error {
	c.About("outgoing", odb.CleanName(c.Param("name")))
	return nil
}

func (h Handlers) browseConnection(c *endpoint.Call, in wire.NameAndBody[base.BrowseRequest]) (base.BrowseResult, error) {
	name := odb.CleanName(in.Name)
	q := in.Body
	var faults odb.Faults
	q.Limit = cmp.Or(q.Limit, defaultBrowseLimit)
	if q.Limit < 1 || q.Limit > maxBrowseLimit {
		faults.Report("/limit", invalid.FromTo.New("min", "1", "max", strconv.Itoa(maxBrowseLimit)))
	}
	if q.Offset < 0 {
		faults.Add("/offset", "must not be negative")
	}
	if err := faults.Err("browse", name); err != nil {
		return base.BrowseResult{}, err
	}
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		snap = c.Env.Running() // a device can be reachable while the ODB is not
	}
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	switch {
	case !found:
		return base.BrowseResult{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "outgoing %q not found", name)
	case spec.Type != "opcua":
		return base.BrowseResult{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only OPC UA connections can be browsed, and %s has the type %s", name, spec.Type)
	}
	page, err := h.Browser.Browse(c.Context(), name, snap.Revision(), q)
	if odb.KindOf(err) == odb.Unavailable { // the chosen node, not the ODB
		return base.BrowseResult{}, endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%v", err)
	}
	if err != nil {
		return base.BrowseResult{}, err
	}
	c.Audit("connection browsed", "target", h.Target(spec), "parent", textlimit.Bytes(q.Parent, 200), "from_node", page.Node, "ok", page.Error == "")
	return page, nil
}

func (h Handlers) generateClientCertificate(c *endpoint.Call, in wire.Name) (deviceapi.ClientCertificate, error) {
	name := odb.CleanName(in.Name)
	if err := odb.CheckName(name); err != nil {
		return deviceapi.ClientCertificate{}, odb.FaultAt("/name", err).Err("generate a certificate for", "outgoing")
	}
	c.About("outgoing", name)
	if _, declared := protocol.Find("opcua"); !declared {
		return deviceapi.ClientCertificate{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "this node does not support OPC UA")
	}
	certificate, key, err := opcua.GenerateCertificate(name, c.Env.Now())
	if err == nil {
		key, err = opcua.SealKey(key, func(spec odb.Spec) error { return h.Sealer.Seal("outgoing", name, spec, nil) })
	}
	if err != nil {
		return deviceapi.ClientCertificate{}, err
	}
	reference, err := json.Marshal(key)
	return deviceapi.ClientCertificate{Certificate: certificate, Key: reference}, err
}
