package deployplan

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// Python code can read the node's keys, so only an admin may have a node import it.

func denyPython(c *endpoint.Call, pkg string) error {
	c.Server.CountDenied("role")
	return endpoint.Reject(http.StatusForbidden, api.CodeForbidden,
		"the package %s has Python code, which is not sandboxed and requires the role %s; %s has the role %s", pkg, odb.Admin, c.Caller.Account, c.Caller.Role)
}

// MayRun checks that the caller may deploy, check or test the packages.
func MayRun(c *endpoint.Call, sources ...deploy.Source) error {
	for _, s := range sources {
		if c.Caller.Role != odb.Admin && s.Engine() == engine.Python {
			return denyPython(c, s.Name)
		}
	}
	return nil
}

// MayCommit checks that the caller may point service definitions to the code that changes name.
// A developer may still change the other settings of a Python service.
func MayCommit(c *endpoint.Call, changes []odb.Change) error {
	for _, change := range changes {
		if c.Caller.Role == odb.Admin || change.Kind != "service" || change.Spec == nil {
			continue
		}
		spec, err := odb.Decode(change.Kind, change.Spec)
		if err != nil {
			return err
		}
		next, ok := spec.(*odb.ServiceSpec)
		if !ok || next.Engine != engine.Python {
			continue
		}
		snap, err := c.Env.Newest(c.Context())
		if err != nil {
			return err
		}
		now, ok := odb.Find[*odb.ServiceSpec](snap, change.Kind, change.Name)
		if !ok || now.Engine != next.Engine || now.Package != next.Package || now.Hash != next.Hash {
			return denyPython(c, next.Package)
		}
	}
	return nil
}
