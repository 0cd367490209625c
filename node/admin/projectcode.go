package admin

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// projectPackage is a package in a plan. The services of a changed one are known once it is compiled.
type projectPackage struct {
	odb.Package
	source   deploy.Source
	current  string // the active version, if any
	changed  bool
	warnings []engine.Message
	compiled []engine.CheckedService // empty unless this node has checked it
}

// projectCode is the packages of a plan, in the order of the request.
type projectCode []*projectPackage

// packages never returns nil, which would mean a plan of documents alone.
func (code projectCode) packages() []odb.Package {
	out := make([]odb.Package, len(code))
	for i, p := range code {
		out[i] = p.Package
	}
	return out
}

func (code projectCode) named(name string) *projectPackage {
	if i := slices.IndexFunc(code, func(p *projectPackage) bool { return p.Name == name }); i >= 0 {
		return code[i]
	}
	return nil
}

// inputOf returns the input schema of a compiled service.
func (code projectCode) inputOf(service string) (schema json.RawMessage, found bool) {
	for _, p := range code {
		for _, s := range p.compiled {
			if s.Name == service {
				return s.Input, true
			}
		}
	}
	return nil, false
}

func (code projectCode) changedSources() (sources []deploy.Source) {
	for _, p := range code {
		if p.changed {
			sources = append(sources, p.source)
		}
	}
	return sources
}

func (code projectCode) changedNames() (names []string) {
	for _, s := range code.changedSources() {
		names = append(names, s.Name)
	}
	return names
}

// activeVersions returns the hashes that the services of each package run. There is more than one
// only after a service's hash was edited.
func activeVersions(snap *odb.Snapshot) map[string]map[string]bool {
	versions := map[string]map[string]bool{}
	for _, p := range odb.UsedPackages(snap) {
		if versions[p.Name] == nil {
			versions[p.Name] = map[string]bool{}
		}
		versions[p.Name][p.Hash] = true
	}
	return versions
}

// readCode validates the packages of a request and finds those that differ from the active code.
// Only these are compiled, so only these need the role that their engine requires.
func (a *API) readCode(c *endpoint.Call, snap *odb.Snapshot, packages []api.Package, fromFolder bool) (projectCode, error) {
	code, err := a.identifyCode(c, snap, packages, fromFolder)
	if err != nil {
		return nil, err
	}
	return code, a.mayRun(c, code.changedSources()...)
}

// identifyCode is readCode without the check of the role.
func (a *API) identifyCode(c *endpoint.Call, snap *odb.Snapshot, packages []api.Package, fromFolder bool) (code projectCode, err error) {
	if len(packages) == 0 {
		return nil, nil
	}
	sources, err := sourcesOf(packages)
	if err != nil {
		return nil, err
	}
	stored, err := a.cfg.Store.ListPackages(c.Context(), "")
	if err != nil {
		return nil, err
	}
	active, services := activeVersions(snap), promote.ServicesByHash(stored)
	for i, src := range sources {
		if _, err := src.Check(); err != nil { // its settings file may rename it
			return nil, err
		}
		if code.named(src.Name) != nil {
			return nil, odb.Faults{{Pointer: "/packages/" + strconv.Itoa(i) + "/name", Message: "duplicate package " + strconv.Quote(src.Name)}}.Err("plan", "")
		}
		p := &projectPackage{source: src}
		versions := slices.Sorted(maps.Keys(active[src.Name]))
		if len(versions) > 0 {
			p.current = versions[0]
		}
		if err := a.identify(c, p, fromFolder); err != nil {
			return nil, err
		}
		p.Services = services[p.Hash]
		p.changed = len(p.Services) == 0 || !slices.Equal(versions, []string{p.Hash})
		code = append(code, p)
	}
	return code, nil
}

// identify sets the name, engine and hash of a package.
func (a *API) identify(c *endpoint.Call, p *projectPackage, fromFolder bool) (err error) {
	if fromFolder {
		active, err := a.activeFiles(c, p.current)
		if err != nil {
			return err
		}
		p.source.Files = project.Reconcile(p.source.Files, active)
	}
	p.Name, p.Engine = p.source.Name, p.source.Engine()
	_, p.Hash, err = p.source.Archive()
	return err
}

// activeFiles returns the files of a version. There are none if the hash is empty or its code is
// missing, which applying a project repairs.
func (a *API) activeFiles(c *endpoint.Call, hash string) (map[string][]byte, error) {
	if hash == "" {
		return nil, nil
	}
	src, err := a.cfg.Deployer.Source(c.Context(), hash)
	if odb.KindOf(err) == odb.NotFound {
		return nil, nil
	}
	return src.Files, err
}

// compile compiles the changed packages without storing them, sets their services and warnings,
// and returns the results by name.
func (a *API) compile(c *endpoint.Call, code projectCode) (map[string]deploy.Checked, error) {
	sources := code.changedSources()
	if len(sources) == 0 {
		return nil, nil
	}
	if err := deploy.AdmitImports(c.Context(), sources, a.cfg.AdmitIntegrations); err != nil {
		return nil, err
	}
	done, err := a.env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	// The plan checks the services against the configuration, together with the documents.
	checked, err := a.cfg.Deployer.Check(c.Context(), new(odb.Snapshot), sources)
	if err != nil {
		return nil, a.deployProblem(c, err)
	}
	byName := map[string]deploy.Checked{}
	var failed []error
	for _, result := range checked {
		if len(result.Errors) > 0 {
			failed = append(failed, engine.NewBuildError(result.Package, result.Errors...))
		}
		p := code.named(result.Package)
		p.Services, p.warnings, byName[p.Name] = nil, result.Warnings, result
		p.compiled = result.Services
		for _, s := range result.Services {
			p.Services = append(p.Services, s.Name)
		}
	}
	return byName, errors.Join(failed...)
}

// runningServices describes those of some services that this node runs.
func (a *API) runningServices(names []string) (services []engine.CheckedService) {
	for _, name := range names {
		if info, ok := a.cfg.Services.Get(name); ok {
			uses, _ := a.cfg.Services.Uses(name)
			services = append(services, engine.CheckedService{Spec: info.Spec, Uses: uses})
		}
	}
	return services
}

// codeWarnings reports the missing connections of services, and the waiting messages that they reject.
func (a *API) codeWarnings(snap *odb.Snapshot, services []engine.CheckedService, waiting backlogSamples) (warnings []engine.Message) {
	for _, s := range services {
		warnings = append(warnings, waiting.warnings(s.Name, s.Input)...)
	}
	return append(warnings, a.connectionWarnings(snap, services)...)
}
