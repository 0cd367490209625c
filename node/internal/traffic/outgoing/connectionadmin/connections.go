package connectionadmin

import (
	"cmp"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/odb"
)

func (h Handlers) testConnection(c *endpoint.Call, in wire.Body[connectionapi.TestConnection]) (connectionapi.ConnectionTest, error) {
	const kind = "outgoing"
	name := cmp.Or(odb.CleanName(in.Body.Name), "unnamed")
	if err := odb.CheckName(name); err != nil {
		return connectionapi.ConnectionTest{}, odb.FaultAt("/name", err).Err("test", kind)
	}
	c.About(kind, name)
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return connectionapi.ConnectionTest{}, err
	}
	// Sealing applies the rule of a save: a stored secret is valid only in its own definition and field.
	sealed, err := h.Changes.Canonical(c, snap, kind, name, in.Body.Spec)
	if err != nil {
		return connectionapi.ConnectionTest{}, endpoint.SpecFaults(err)
	}
	decoded, err := odb.Decode(kind, sealed)
	if err != nil {
		return connectionapi.ConnectionTest{}, err
	}
	spec, _ := decoded.(*odb.OutgoingSpec)
	result := h.Tester.Test(c.Context(), name, spec)
	c.Audit("connection tested", "type", spec.Type, "target", h.Tester.Target(spec), "ok", result.OK)
	return result, nil
}

func (h Handlers) verifyConnection(c *endpoint.Call, in wire.Name) (connectionapi.Verification, error) {
	name := in.Name
	c.About("outgoing", name)
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return connectionapi.Verification{}, err
	}
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	switch {
	case !found:
		return connectionapi.Verification{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "outgoing %q not found", name)
	case spec.Type != "sql":
		return connectionapi.Verification{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only SQL connections can be verified, and %s has the type %s; ping it instead", name, spec.Type)
	}
	result := h.Tester.Verify(c.Context(), name)
	c.Audit("connection verified", "target", h.Tester.Target(spec), "ok", result.OK)
	return result, nil
}

// ping contacts the remote system of an outgoing connection.
func (h Handlers) ping(c *endpoint.Call, in connectionapi.PingInput) (connectionapi.Ping, error) {
	_, def, err := c.Find(in.Kind, in.Name)
	if err != nil {
		return connectionapi.Ping{}, err
	}
	if kind, _ := odb.KindNamed(def.Kind); !kind.Pings {
		return connectionapi.Ping{}, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only outgoing connections can be pinged; %s is a %s", def.Name, def.Kind)
	}
	return h.Pinger.Ping(c.Context(), def.Name)
}
