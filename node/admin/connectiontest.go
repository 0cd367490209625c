package admin

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// connectionVerifier is a [ConnectionTester] that also verifies saved SQL connections.
type connectionVerifier interface {
	Verify(ctx context.Context, name string) api.Verification
}

func (a *API) connectionTestRoutes() []route {
	return []route{{
		method: http.MethodPost, path: "/connections/test", effect: readOnly, role: odb.Developer, id: "testConnection", limit: 4 * smallBody,
		body: api.TestConnection{}, answer: api.ConnectionTest{}, handle: a.testConnection,
		summary: "Open and ping an outgoing connection without saving it, from this node or the node of its serial line. The spec is validated as it is for a save. A remote system that fails is a result, not an error.",
	}, {
		method: http.MethodPost, path: "/connections/{name}/verify", effect: mutating, role: odb.Operator, id: "verifyConnection", timeout: 2 * time.Minute,
		answer: api.Verification{}, handle: a.verifyConnection,
		summary: "Check types, time zones, commit and rollback on the server of an SQL connection, in a temporary table. A failed check is a result, not an error.",
	}}
}

func (a *API) testConnection(c *endpoint.Call) (any, error) {
	const kind = "outgoing"
	in, err := decode[api.TestConnection](c)
	if err != nil {
		return nil, err
	}
	name := cmp.Or(odb.CleanName(in.Name), "unnamed")
	if err := odb.CheckName(name); err != nil {
		return nil, odb.Faults{{Pointer: "/name", Message: err.Error()}}.Err("test", kind)
	}
	c.About(kind, name)
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	// Sealing applies the rule of a save: a stored secret is valid only in its own definition and field.
	sealed, err := a.cfg.Changes.Canonical(c, snap, kind, name, in.Spec)
	if err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	decoded, err := odb.Decode(kind, sealed)
	if err != nil {
		return nil, err
	}
	spec, _ := decoded.(*odb.OutgoingSpec)
	result := a.cfg.Tester.Test(c.Context(), name, spec)
	c.Audit("connection tested", "type", spec.Type, "target", a.cfg.Tester.Target(spec), "ok", result.OK)
	return result, nil
}

func (a *API) verifyConnection(c *endpoint.Call) (any, error) {
	name := c.Param("name")
	c.About("outgoing", name)
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	spec, found := odb.Find[*odb.OutgoingSpec](snap, "outgoing", name)
	verifier, able := a.cfg.Tester.(connectionVerifier)
	switch {
	case !found:
		return nil, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "outgoing %q not found", name)
	case spec.Type != "sql" || !able:
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only SQL connections can be verified, and %s has the type %s; ping it instead", name, spec.Type)
	}
	result := verifier.Verify(c.Context(), name)
	c.Audit("connection verified", "target", a.cfg.Tester.Target(spec), "ok", result.OK)
	return result, nil
}

// ping asks the far side of an outgoing connection.
func (a *API) ping(c *endpoint.Call) (any, error) {
	_, def, err := c.Find(c.Param("kind"), c.Param("name"))
	if err != nil {
		return nil, err
	}
	if kind, _ := odb.KindNamed(def.Kind); !kind.Pings {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "only outgoing connections can be pinged; %s is a %s", def.Name, def.Kind)
	}
	return a.cfg.Outgoings.Ping(c.Context(), def.Name)
}
