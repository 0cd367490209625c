package deviceadmin

import (
	"cmp"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/registerlist"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb"
)

// maxLiveRegisters leaves room to decode each register in four more byte orders.
const maxLiveRegisters = 200

func (h Handlers) readRegisters(c *endpoint.Call, in wire.NameAndBody[deviceapi.RegisterQuery]) (deviceapi.RegisterValues, error) {
	q := in.Body
	snap, err := c.Readable()
	if err != nil {
		return deviceapi.RegisterValues{}, err
	}
	name := odb.CleanName(in.Name)
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	switch {
	case !found || spec.Type != "modbus":
		return deviceapi.RegisterValues{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "there is no Modbus connection %q; list connections with signalbox connections", name)
	case len(q.Registers) == 0 || len(q.Registers) > maxLiveRegisters:
		return deviceapi.RegisterValues{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "read 1 to %d registers at a time, got %d", maxLiveRegisters, len(q.Registers))
	case q.Unit < 0 || q.Unit > 255:
		return deviceapi.RegisterValues{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the unit ID must be from 1 to 255, or 0 for that of the connection, got %d", q.Unit)
	}
	q.Node = cmp.Or(connector.NodeOf(spec), q.Node, c.Env.Node)
	values, err := h.Modbus.ReadRegisters(c.Context(), name, q)
	if err != nil {
		return deviceapi.RegisterValues{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot read registers on node %s: %v", q.Node, err)
	}
	return values, nil
}

func parseRegisterList(c *endpoint.Call, in wire.Body[deviceapi.RegisterImport]) (deviceapi.RegisterList, error) {
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return deviceapi.RegisterList{}, err
	}
	defer done()
	list, err := registerlist.Parse(in.Body)
	if err != nil {
		return deviceapi.RegisterList{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "cannot read the register list: %v", err)
	}
	return list, nil
}

func (h Handlers) listSerialPorts(c *endpoint.Call, in wire.Name) (api.List[string], error) {
	ports, err := h.Modbus.SerialPorts(c.Context(), in.Name)
	if err != nil {
		return api.List[string]{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "cannot list the serial ports of node %s: %v", in.Name, err)
	}
	return api.List[string]{Items: append([]string{}, ports...)}, nil
}
