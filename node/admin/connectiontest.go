package admin

import (
	"cmp"
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// ConnectionTester tests outgoing connections that need not be saved; *outgoing.Manager implements it.
type ConnectionTester interface {
	Test(ctx context.Context, name string, spec *odb.OutgoingSpec) api.ConnectionTest
	Target(spec *odb.OutgoingSpec) string
}

func (a *API) connectionTestRoutes() []route {
	return []route{{
		method: http.MethodPost, path: "/connections/test", effect: readOnly, role: odb.Developer, id: "testConnection", limit: 4 * smallBody,
		body: api.TestConnection{}, answer: api.ConnectionTest{}, handle: a.testConnection,
		summary: "Open and ping an outgoing connection from this node without saving it. The spec is validated as it is for a save. A remote system that fails is a result, not an error.",
	}, a.describeWSDLRoute()}
}

func (a *API) testConnection(c *call) (any, error) {
	const kind = "outgoing"
	in, err := decode[api.TestConnection](c)
	if err != nil {
		return nil, err
	}
	name := cmp.Or(odb.CleanName(in.Name), "unnamed")
	if err := odb.CheckName(name); err != nil {
		return nil, odb.Faults{{Pointer: "/name", Message: err.Error()}}.Err("test", kind)
	}
	c.about(kind, name)
	snap, err := a.reader.newest(c.Context())
	if err != nil {
		return nil, err
	}
	// Sealing applies the rule of a save: a stored secret is valid only in its own definition and field.
	sealed, err := a.canonical(snap, kind, name, in.Spec)
	if err != nil {
		return nil, specFaults(err)
	}
	decoded, err := odb.Decode(kind, sealed)
	if err != nil {
		return nil, err
	}
	spec, _ := decoded.(*odb.OutgoingSpec)
	result := a.cfg.Tester.Test(c.Context(), name, spec)
	a.audit(c, "connection tested", "type", spec.Type, "target", a.cfg.Tester.Target(spec), "ok", result.OK)
	return result, nil
}
