package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// Python code can read the node's keys, so only an admin may have a node import it.

func (a *API) denyPython(c *endpoint.Call, pkg string) error {
	a.counters.refused("role")
	return endpoint.Reject(http.StatusForbidden, api.CodeForbidden,
		"the package %s has Python code, which is not sandboxed and requires the role %s; %s has the role %s", pkg, odb.Admin, c.Caller.Account, c.Caller.Role)
}

// mayRun checks that the caller may deploy, check or test the packages.
func (a *API) mayRun(c *endpoint.Call, sources ...deploy.Source) error {
	for _, s := range sources {
		if c.Caller.Role != odb.Admin && s.Engine() == engine.Python {
			return a.denyPython(c, s.Name)
		}
	}
	return nil
}

// mayActivate checks that the caller may activate a stored version of a package.
func (a *API) mayActivate(c *endpoint.Call, hash string) error {
	if c.Caller.Role == odb.Admin {
		return nil
	}
	src, err := a.cfg.Deployer.Source(c.Context(), hash)
	if err != nil {
		return err
	}
	return a.mayRun(c, src)
}

// mayCommit checks that the caller may point service definitions to the code that changes name.
// A developer may still change the other settings of a Python service.
func (a *API) mayCommit(c *endpoint.Call, changes []odb.Change) error {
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
		snap, err := a.env.Newest(c.Context())
		if err != nil {
			return err
		}
		now, ok := odb.Find[*odb.ServiceSpec](snap, change.Kind, change.Name)
		if !ok || now.Engine != next.Engine || now.Package != next.Package || now.Hash != next.Hash {
			return a.denyPython(c, next.Package)
		}
	}
	return nil
}
