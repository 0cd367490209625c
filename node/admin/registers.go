package admin

import (
	"cmp"
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/registerlist"
	"signalbox.internal/odb"
)

// deviceReader is a [Channels] that reaches devices through a named node.
type deviceReader interface {
	ReadRegisters(ctx context.Context, connection string, q api.RegisterQuery) (api.RegisterValues, error)
	SerialPorts(ctx context.Context, node string) ([]string, error)
}

// maxLiveRegisters leaves room to decode each register in four more byte orders.
const maxLiveRegisters = 200

func (a *API) registerRoutes() []route {
	return []route{{
		method: http.MethodPost, path: "/connections/{name}/registers", effect: readOnly, role: odb.Developer, id: "readRegisters", quiet: true,
		body: api.RegisterQuery{}, answer: api.RegisterValues{}, handle: a.readRegisters,
		summary: "Read up to 200 Modbus registers once, with raw and converted values. A register that cannot be read is a result, not an error.",
	}, {
		method: http.MethodPost, path: "/channels/register-list", effect: readOnly, role: odb.Developer, id: "parseRegisterList", limit: 4 * smallBody, quiet: true,
		body: api.RegisterImport{}, answer: api.RegisterList{}, handle: a.parseRegisterList,
		summary: "Convert a Modbus register list from CSV or xlsx. Ambiguities are returned as options to set. Changes nothing.",
	}, {
		method: http.MethodGet, path: "/nodes/{name}/serial-ports", role: odb.Developer, id: "listSerialPorts", answer: api.List[string]{}, handle: a.listSerialPorts,
		summary: "List the serial ports of a node's host, without opening them.",
	}}
}

func (a *API) readRegisters(c *endpoint.Call) (any, error) {
	q, err := decode[api.RegisterQuery](c)
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	name := odb.CleanName(c.Param("name"))
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	devices, able := a.cfg.Channels.(deviceReader)
	switch {
	case !found || spec.Type != "modbus" || !able:
		return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "there is no Modbus connection %q; list connections with signalbox connections", name)
	case len(q.Registers) == 0 || len(q.Registers) > maxLiveRegisters:
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "read 1 to %d registers at a time, got %d", maxLiveRegisters, len(q.Registers))
	case q.Unit < 0 || q.Unit > 255:
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the unit ID must be from 1 to 255, or 0 for that of the connection, got %d", q.Unit)
	}
	q.Node = cmp.Or(connector.NodeOf(spec), q.Node, a.cfg.Node)
	values, err := devices.ReadRegisters(c.Context(), name, q)
	if err != nil {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot read registers on node %s: %v", q.Node, err)
	}
	return values, nil
}

func (a *API) parseRegisterList(c *endpoint.Call) (any, error) {
	in, err := decode[api.RegisterImport](c)
	if err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	list, err := registerlist.Parse(in)
	if err != nil {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "cannot read the register list: %v", err)
	}
	return list, nil
}

func (a *API) listSerialPorts(c *endpoint.Call) (any, error) {
	devices, able := a.cfg.Channels.(deviceReader)
	if !able {
		return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "this node cannot list serial ports")
	}
	ports, err := devices.SerialPorts(c.Context(), c.Param("name"))
	if err != nil {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot list the serial ports of node %s: %v", c.Param("name"), err)
	}
	return api.List[string]{Items: append([]string{}, ports...)}, nil
}
