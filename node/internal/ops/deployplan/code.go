package deployplan

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/ops/backlog"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Package is a package in a plan. The services of a changed one are known once it is compiled.
type Package struct {
	odb.Package
	Source   deploy.Source
	Current  string // the active version, if any
	Changed  bool
	Warnings []engine.Message
	compiled []engine.CheckedService // empty unless this node has checked it

	given      deploy.Source     // Source with its confidential files
	userConfig map[string]string // the paths of the files that definitions must provide, by name
}

// Code is the packages of a plan, in the order of the request.
type Code []*Package

// Packages returns the packages for a plan. The result is never nil, which would mean a plan of documents alone.
func (code Code) Packages() []odb.Package {
	out := make([]odb.Package, len(code))
	for i, p := range code {
		out[i] = p.Package
	}
	return out
}

// Files returns the files of the changed packages, by their version.
func (code Code) Files() map[string]map[string][]byte {
	files := map[string]map[string][]byte{}
	for _, p := range code {
		if p.Changed {
			files[p.Hash] = p.Source.Files
		}
	}
	return files
}

// Named returns the package with a name, or nil.
func (code Code) Named(name string) *Package {
	if i := slices.IndexFunc(code, func(p *Package) bool { return p.Name == name }); i >= 0 {
		return code[i]
	}
	return nil
}

// Inputs returns the input schemas of the compiled services, by name.
func (code Code) Inputs() map[string]json.RawMessage {
	inputs := map[string]json.RawMessage{}
	for _, p := range code {
		for _, s := range p.compiled {
			if _, found := inputs[s.Name]; !found {
				inputs[s.Name] = s.Input
			}
		}
	}
	return inputs
}

// Specs returns the descriptions of the compiled services, by name.
func (code Code) Specs() map[string]service.Spec {
	specs := map[string]service.Spec{}
	for _, p := range code {
		for _, s := range p.compiled {
			specs[s.Name] = s.Spec
		}
	}
	return specs
}

// ChangedSources returns the sources of the packages that differ from the active code.
func (code Code) ChangedSources() (sources []deploy.Source) {
	for _, p := range code {
		if p.Changed {
			sources = append(sources, p.Source)
		}
	}
	return sources
}

// ChangedNames returns the names of the packages that differ from the active code.
func (code Code) ChangedNames() (names []string) {
	for _, s := range code.ChangedSources() {
		names = append(names, s.Name)
	}
	return names
}

// ActiveVersions returns the hashes that the services of each package run. There is more than one
// only after a service's hash was edited.
func ActiveVersions(snap *odb.Snapshot) map[string]map[string]bool {
	versions := map[string]map[string]bool{}
	for _, p := range odb.UsedPackages(snap) {
		if versions[p.Name] == nil {
			versions[p.Name] = map[string]bool{}
		}
		versions[p.Name][p.Hash] = true
	}
	return versions
}

// Read validates the packages of a request and finds those that differ from the active code.
// Only these are compiled, so only these need the role that their engine requires.
func (pl Planner) Read(c *endpoint.Call, snap *odb.Snapshot, packages []api.Package, fromFolder bool) (Code, error) {
	code, err := pl.Identify(c, snap, packages, fromFolder)
	if err != nil {
		return nil, err
	}
	return code, MayRun(c, code.ChangedSources()...)
}

// Identify is [Planner.Read] without the check of the role.
func (pl Planner) Identify(c *endpoint.Call, snap *odb.Snapshot, packages []api.Package, fromFolder bool) (code Code, err error) {
	if len(packages) == 0 {
		return nil, nil
	}
	sources, err := SourcesOf(packages)
	if err != nil {
		return nil, err
	}
	stored, err := c.Env.Store.ListPackages(c.Context(), "")
	if err != nil {
		return nil, err
	}
	active, services := ActiveVersions(snap), promote.ServicesByHash(stored)
	for i, src := range sources {
		if _, err := src.Check(); err != nil { // its settings file may rename it
			return nil, err
		}
		if code.Named(src.Name) != nil {
			return nil, odb.Faults{{Pointer: "/packages/" + strconv.Itoa(i) + "/name", Message: "duplicate package " + strconv.Quote(src.Name)}}.Err("plan", "")
		}
		p := &Package{Source: src}
		versions := slices.Sorted(maps.Keys(active[src.Name]))
		if len(versions) > 0 {
			p.Current = versions[0]
		}
		canRemain := len(versions) == 1 && len(services[p.Current]) > 0
		if err := pl.identifyPackage(c, p, fromFolder, canRemain); err != nil {
			return nil, err
		}
		p.Services = services[p.Hash]
		p.Changed = len(p.Services) == 0 || !slices.Equal(versions, []string{p.Hash})
		code = append(code, p)
	}
	return code, nil
}

// identifyPackage sets the name, engine and hash of a package, and removes its confidential files.
// canRemain means that the active version needs no deployment.
func (pl Planner) identifyPackage(c *endpoint.Call, p *Package, fromFolder, canRemain bool) (err error) {
	p.given, p.userConfig = p.Source, p.Source.UserConfigFiles()
	p.Name, p.Engine = p.Source.Name, p.Source.Engine()
	p.Source.Files = deploy.PublicFiles(p.Source.Files)
	if _, p.Hash, err = p.Source.Archive(); err != nil || p.Hash == p.Current {
		return err
	}
	active, err := pl.storedSource(c, p.Current)
	if err != nil {
		return err
	}
	public := deploy.PublicFiles(active.Files)
	if fromFolder {
		p.Source.Files = project.Reconcile(p.Source.Files, public)
	}
	if canRemain && maps.EqualFunc(p.Source.Files, public, bytes.Equal) && hasConfidentialFiles(active, p.given) {
		p.Hash, p.userConfig = p.Current, nil // the active version remains, with the files that only it has
		return nil
	}
	maps.Copy(p.userConfig, active.UserConfigFiles())
	_, p.Hash, err = p.Source.Archive()
	return err
}

// ActiveFiles returns the files of a version without the confidential ones. There are none if the hash is
// empty or its code is missing, which applying a project repairs.
func (pl Planner) ActiveFiles(c *endpoint.Call, hash string) (map[string][]byte, error) {
	src, err := pl.storedSource(c, hash)
	return deploy.PublicFiles(src.Files), err
}

func (pl Planner) storedSource(c *endpoint.Call, hash string) (deploy.Source, error) {
	if hash == "" {
		return deploy.Source{}, nil
	}
	src, err := pl.Deployer.Source(c.Context(), hash)
	if odb.KindOf(err) == odb.NotFound {
		return deploy.Source{}, nil
	}
	return src, err
}

// Differences warns about the channel, job and queues of a changed integration that are not as it describes them.
func (p *Package) Differences(after *odb.Snapshot) []engine.Message {
	if !p.Changed {
		return nil
	}
	if differences := effective.Code(p.Source.Files).Differences; differences != nil {
		return differences(after)
	}
	return nil
}

// Compile compiles the changed packages without storing them, sets their services and warnings,
// and returns the results by name.
func (pl Planner) Compile(c *endpoint.Call, code Code) (map[string]deploy.Checked, error) {
	sources := code.ChangedSources()
	if len(sources) == 0 {
		return nil, nil
	}
	if err := deploy.AdmitIntegrations(c.Context(), sources, pl.RequireUpgraded); err != nil {
		return nil, err
	}
	done, err := c.Env.CheckSlot(c.Context())
	if err != nil {
		return nil, err
	}
	defer done()
	// The plan checks the services against the configuration, together with the documents.
	checked, err := pl.Deployer.Check(c.Context(), new(odb.Snapshot), sources)
	if err != nil {
		return nil, Problem(c, err)
	}
	byName := map[string]deploy.Checked{}
	var failed []error
	for _, result := range checked {
		if len(result.Errors) > 0 {
			failed = append(failed, engine.NewBuildError(result.Package, result.Errors...))
		}
		p := code.Named(result.Package)
		p.Services, p.Warnings, byName[p.Name] = nil, result.Warnings, result
		p.Warnings = slices.Concat(p.Warnings, pl.unconfirmedWarnings(c.Context(), p))
		p.compiled = result.Services
		for _, s := range result.Services {
			p.Services = append(p.Services, s.Name)
		}
	}
	return byName, errors.Join(failed...)
}

// RunningServices describes those of some services that this node runs.
func (pl Planner) RunningServices(names []string) (services []engine.CheckedService) {
	for _, name := range names {
		if info, ok := pl.Services.Get(name); ok {
			uses, _ := pl.Services.Uses(name)
			services = append(services, engine.CheckedService{Spec: info.Spec, Uses: uses})
		}
	}
	return services
}

// Warnings reports the missing connections of services, and the waiting messages that they reject.
func (pl Planner) Warnings(snap *odb.Snapshot, services []engine.CheckedService, waiting backlog.Samples) (warnings []engine.Message) {
	for _, s := range services {
		warnings = append(warnings, waiting.Warnings(s.Name, s.Input)...)
		warnings = append(warnings, waiting.Redirected(s.Name, s.Uses)...)
	}
	return append(warnings, pl.connectionWarnings(snap, services)...)
}
