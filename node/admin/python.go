package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// Python code can read the node's keys, so only an admin may have a node import it.

func (a *API) denyPython(c *call, pkg string) error {
	a.counters.refused("role")
	return refuse(http.StatusForbidden, api.CodeForbidden,
		"the package %s has Python code, which is not sandboxed and requires the role %s; %s has the role %s", pkg, odb.Admin, c.who.account, c.who.role)
}

// mayRun checks that the caller may deploy, check or test the packages.
func (a *API) mayRun(c *call, sources ...deploy.Source) error {
	for _, s := range sources {
		if c.who.role != odb.Admin && s.Engine() == engine.Python {
			return a.denyPython(c, s.Name)
		}
	}
	return nil
}

// mayActivate checks that the caller may activate a stored version of a package.
func (a *API) mayActivate(c *call, hash string) error {
	if c.who.role == odb.Admin {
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
func (a *API) mayCommit(c *call, changes []odb.Change) error {
	for _, change := range changes {
		if c.who.role == odb.Admin || change.Kind != "service" || change.Spec == nil {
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
		snap, err := a.reader.newest(c.Context())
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
