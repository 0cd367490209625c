package deploy

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// attempts bounds how often a deployment starts over because somebody else
// changed one of its services meanwhile.
const attempts = 5

// Config is what deployment needs.
type Config struct {
	Store odb.Store
	// Cache keeps the code of packages in front of Store; nil keeps nothing.
	Cache   *Cache
	Engines Engines
	// Generate makes integrations run from their integration.yaml. It may be nil.
	Generate Generator
	// Changed is told of each new revision and returns when this node runs it.
	Changed func(ctx context.Context, revision int64) error
	// RequireUpgraded returns an error until every member runs this release. It may be nil.
	RequireUpgraded func(ctx context.Context, usedBy string) error
	// Check rejects the changes of a deployment whose packages are stored. It may be nil.
	Check func(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error
	// Seal encrypts the secrets of a spec, given the stored one or nil. Packages with a user-conf folder require it.
	Seal func(kind, name string, spec, current odb.Spec) error
	// Needed may be nil.
	Needed Needed
	// Compiled are the modules linked into the node's binary.
	Compiled []service.Module
	Registry *service.Registry
	Peers    Peers        // the other nodes; nil: there are none
	Log      *slog.Logger // nil means slog.Default()
}

// Deployer prepares packages, stores them and puts them into force: all
// packages of a request in one revision, or none of them.
type Deployer struct {
	store   odb.Store
	code    *Cache
	modules *modules
	changed func(ctx context.Context, revision int64) error
	peers   Peers
	log     *slog.Logger

	requireUpgraded func(ctx context.Context, usedBy string) error
	checkChanges    func(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error
	needed          Needed
	seal            func(kind, name string, spec, current odb.Spec) error
}

// New returns the deployer of a node and the manager that makes the node's
// registry follow the snapshot. Both share what is prepared.
func New(cfg Config) (*Deployer, *Manager, error) {
	log := cmp.Or(cfg.Log, slog.Default()).With("component", "deploy")
	mods := newModules(cfg.Engines, cfg.Generate)
	if cfg.Cache == nil {
		cfg.Cache = NewCache("", cfg.Store, log)
	}
	m, err := newManager(cfg, mods, log)
	if err != nil {
		return nil, nil, err
	}
	return &Deployer{
		store: cfg.Store, code: cfg.Cache, modules: mods, changed: cfg.Changed, peers: cfg.Peers, log: log,
		requireUpgraded: cfg.RequireUpgraded, needed: cfg.Needed,
		checkChanges: cfg.Check, seal: cfg.Seal,
	}, m, nil
}

// PackageResult says what a deployment did with one package.
type PackageResult struct {
	Package  string   `json:"package"`
	Hash     string   `json:"hash"`
	Services []string `json:"services"`
	Changed  bool     `json:"changed"` // false: the same code was in force already

	Warnings []engine.Message `json:"warnings,omitempty"` // dubious places of code that works

	changes []odb.Change // of its services; nil with [Request.Commit]
}

// Result is the outcome of a deployment. Revision is the one in force after it.
type Result struct {
	Revision int64           `json:"revision"`
	Packages []PackageResult `json:"packages"`
}

// prepared is a source that compiled.
type prepared struct {
	src      Source
	pkg      odb.Package
	warnings []engine.Message
	release  func()
}

// Deploy prepares every source and, when all are good, stores them and switches
// to them in one revision. A source that does not compile is a [*engine.BuildError]
// (several: joined); then nothing has changed. It returns when this node runs
// the new code, or when ctx ends: what is stored is stored, and the node follows.
func (d *Deployer) Deploy(ctx context.Context, req Request) (Result, error) {
	if len(req.Sources) == 0 {
		return Result{}, odb.Errorf(odb.Invalid, "deploy", "", "there is no package to deploy")
	}
	ready, err := d.prepareAll(ctx, req)
	defer func() {
		for _, p := range ready {
			if p.release != nil {
				p.release()
			}
		}
	}()
	if err != nil {
		return Result{}, err
	}
	pkgs := make([]odb.Package, len(ready))
	for i, p := range ready {
		pkgs[i] = p.pkg
	}
	if len(req.Base) > 0 { // before it is stored: a version that never was in force would be one to roll back to
		snap, err := d.store.Load(ctx)
		if err != nil {
			return Result{}, err
		}
		if err := req.stale(snap, pkgs); err != nil {
			return Result{}, err
		}
	}
	if req.Accept != nil {
		if err := req.Accept(pkgs); err != nil {
			return Result{}, err
		}
	}
	if err := AdmitIntegrations(ctx, req.Sources, d.requireUpgraded); err != nil {
		return Result{}, err
	}
	if err := d.store.PutPackages(ctx, pkgs); err != nil {
		return Result{}, err
	}
	for _, p := range pkgs {
		d.code.add(ctx, p.Hash, p.Archive)
	}
	if err := d.prepareElsewhere(ctx, req, pkgs); err != nil {
		return Result{}, err
	}
	res, err := d.activate(ctx, req, pkgs)
	for i := range res.Packages { // in the order of pkgs
		res.Packages[i].Warnings = slices.Concat(ready[i].warnings, res.Packages[i].Warnings, d.removalWarnings(ctx, res.Packages[i].changes))
	}
	return res, err
}

// prepareAll prepares the sources side by side and reports all that are bad.
func (d *Deployer) prepareAll(ctx context.Context, req Request) ([]prepared, error) {
	ready := make([]prepared, len(req.Sources))
	errs := make([]error, len(req.Sources))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, src := range req.Sources {
		g.Go(func() error {
			ready[i], errs[i] = d.prepare(ctx, src, req.Actor.Name)
			return nil
		})
	}
	_ = g.Wait() // the errors are in errs
	return ready, joinBuildErrors(errs)
}

func (d *Deployer) prepare(ctx context.Context, src Source, by string) (prepared, error) {
	if _, err := src.Check(); err != nil {
		return prepared{}, err
	}
	if err := src.checkUserConfig(); err != nil {
		return prepared{}, err
	}
	archive, hash, err := src.Archive()
	if err != nil {
		return prepared{}, err
	}
	p := prepared{src: src, release: d.modules.hold(src.Name, hash)}
	mod, err := d.modules.get(ctx, src.Name, hash, func() (Source, error) { return src, nil })
	if err != nil {
		return p, err
	}
	p.pkg = odb.Package{
		Hash: hash, Name: src.Name, Engine: src.Engine(), Size: int64(len(archive)),
		Services: mod.Names(), By: by, Archive: archive,
	}
	if m, ok := mod.Module().(interface{ Warnings() []engine.Message }); ok {
		p.warnings = append(src.ignoredPython(), m.Warnings()...)
	}
	return p, nil
}

// activate makes the packages' services the ones in force.
func (d *Deployer) activate(ctx context.Context, req Request, pkgs []odb.Package) (Result, error) {
	if req.Commit != nil {
		return committed(pkgs), req.Commit()
	}
	for try := 1; ; try++ {
		snap, err := d.store.Load(ctx)
		if err != nil {
			return Result{}, err
		}
		if err := req.stale(snap, pkgs); err != nil {
			return Result{}, err
		}
		changes, res, err := d.planDeployment(ctx, snap, req.Sources, pkgs)
		if err != nil {
			return Result{}, err
		}
		if err := odb.CheckGrowth(snap, changes); err != nil {
			return Result{}, err
		}
		if d.checkChanges != nil {
			if err := d.checkChanges(ctx, snap, changes); err != nil {
				return Result{}, err
			}
		}
		res.Revision = snap.Revision()
		if len(changes) > 0 {
			rev, err := d.store.Apply(ctx, odb.ChangeSet{Actor: req.Actor, Reason: cmp.Or(req.Reason, reasonOf(res)), Changes: changes})
			if odb.KindOf(err) == odb.Conflict && try < attempts && stale(ctx, d.store, snap) {
				continue
			}
			if err != nil {
				return Result{}, err
			}
			res.Revision = rev.Revision
			d.log.InfoContext(ctx, "packages deployed", "revision", res.Revision, "packages", len(pkgs), "actor", req.Actor.Name)
		}
		if err := d.changed(ctx, res.Revision); err != nil {
			d.log.WarnContext(ctx, "deployment stored but not yet active on this node", "revision", res.Revision, "error", err)
		}
		return res, nil
	}
}

// planDeployment is [planServices] with the user configuration of the packages. sources are in the order of pkgs.
func (d *Deployer) planDeployment(ctx context.Context, snap *odb.Snapshot, sources []Source, pkgs []odb.Package) ([]odb.Change, Result, error) {
	changes, res, err := planServices(snap, pkgs)
	if err != nil {
		return nil, res, err
	}
	for i, src := range sources {
		src.Name = pkgs[i].Name // its settings file can rename it
		config, err := d.userConfigChanges(ctx, snap, src)
		if err != nil {
			return nil, res, err
		}
		changes = append(changes, config...)
		p := &res.Packages[i]
		p.Changed = p.Changed || len(config) > 0
		p.Warnings = append(src.UnusedFiles(snap, true), d.generatedWarnings(snap, src)...)
	}
	return changes, res, nil
}

// stale reports whether the ODB has moved on since snap.
func stale(ctx context.Context, store odb.Store, snap *odb.Snapshot) bool {
	rev, err := store.Revision(ctx)
	return err == nil && rev != snap.Revision()
}

func reasonOf(res Result) string {
	var names []string
	for _, p := range res.Packages {
		if p.Changed {
			names = append(names, p.Package)
		}
	}
	if len(names) > 5 {
		return fmt.Sprintf("deploy %s and %d more", strings.Join(names[:5], ", "), len(names)-5)
	}
	return "deploy " + strings.Join(names, ", ")
}

// planServices returns the changes that make the services of pkgs the ones in
// force: new services are created, known ones get the new version and keep their
// settings, those that a package no longer has are deleted.
func planServices(snap *odb.Snapshot, pkgs []odb.Package) ([]odb.Change, Result, error) {
	var (
		changes []odb.Change
		res     Result
		faults  odb.Faults
	)
	owned := map[string][]odb.Named[*odb.ServiceSpec]{}
	for _, s := range odb.Each[*odb.ServiceSpec](snap) {
		owned[s.S.Package] = append(owned[s.S.Package], s)
	}
	offered := map[string]string{} // service → package
	for _, pkg := range pkgs {
		before := len(changes)
		for _, name := range pkg.Services {
			if other, twice := offered[name]; twice {
				faults.Add("", "the service %s is defined in both package %s and package %s", name, other, pkg.Name)
				continue
			}
			offered[name] = pkg.Name
			if c, err := serviceChange(snap, name, pkg); err != nil {
				faults.Add("", "%v", err)
			} else if c != nil {
				changes = append(changes, *c)
			}
		}
		for _, s := range owned[pkg.Name] {
			if !slices.Contains(pkg.Services, s.Name) {
				changes = append(changes, odb.Change{Op: odb.Delete, Kind: "service", Name: s.Name, Base: s.Version})
			}
		}
		res.Packages = append(res.Packages, PackageResult{Package: pkg.Name, Hash: pkg.Hash, Services: pkg.Services, Changed: len(changes) > before, changes: changes[before:]})
	}
	return changes, res, faults.Err("deploy", "")
}

// serviceChange returns the change of one service; nil when there is none.
func serviceChange(snap *odb.Snapshot, name string, pkg odb.Package) (*odb.Change, error) {
	spec := &odb.ServiceSpec{Engine: pkg.Engine, Package: pkg.Name, Hash: pkg.Hash, Enabled: true}
	change := &odb.Change{Op: odb.Create, Kind: "service", Name: name}
	if def, ok := snap.Get("service", name); ok {
		old, _ := odb.Find[*odb.ServiceSpec](snap, "service", name)
		switch {
		case old.Engine == "go":
			return nil, fmt.Errorf("the service %s is compiled into the node; rename the new service", name)
		case old.Package != pkg.Name:
			return nil, fmt.Errorf("the service %s belongs to package %s; rename it, or remove it from that package first", name, old.Package)
		case old.Hash == pkg.Hash && old.Engine == pkg.Engine:
			return nil, nil
		}
		kept := *old
		kept.Engine, kept.Hash = pkg.Engine, pkg.Hash
		spec = &kept
		change.Op, change.Base = odb.Update, def.Version
	}
	raw, err := odb.Encode(spec)
	if err != nil {
		return nil, err
	}
	change.Spec = raw
	return change, nil
}

// Activate puts an earlier version of a package into force again.
func (d *Deployer) Activate(ctx context.Context, hash string, actor odb.Actor, reason string) (Result, error) {
	src, err := d.Source(ctx, hash)
	if err != nil {
		return Result{}, err
	}
	return d.Deploy(ctx, Request{Sources: []Source{src}, Actor: actor, Reason: cmp.Or(reason, fmt.Sprintf("roll package %s back to %.12s", src.Name, hash))})
}

// Source returns the files of a stored package.
func (d *Deployer) Source(ctx context.Context, hash string) (Source, error) {
	archive, err := d.code.Archive(ctx, hash)
	if err != nil {
		return Source{}, err
	}
	return Unpack("", archive)
}
