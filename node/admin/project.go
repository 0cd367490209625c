package admin

import (
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
)

// exportProject returns what can be applied to other clusters.
func (a *API) exportProject(c *call) (any, error) {
	snap, err := a.reader.newest(c.Context())
	if err != nil {
		return nil, err
	}
	stored, err := a.cfg.Store.ListPackages(c.Context(), "")
	if err != nil {
		return nil, err
	}
	return project.Export(snap, stored, func(kind string) bool { return kind == "variable" || isProtected(kind) })
}

// planProject compares documents and packages with the configuration and changes nothing.
func (a *API) planProject(c *call, snap *odb.Snapshot, in api.PlanRequest) (any, error) {
	code, err := a.readCode(c, snap, in.Packages, in.FromFolder)
	if err != nil {
		return nil, err
	}
	checked, err := a.compile(c, code)
	if err != nil {
		return nil, err
	}
	planned, warnings, err := a.planWithCode(c, snap, in.Documents, in.Prune, code)
	if err != nil {
		return nil, err
	}
	out := api.Plan{Revision: snap.Revision(), Changes: changesOf(planned), Warnings: append(warnings, a.plannedOrphans(c.Context(), snap, planned)...)}
	after, waiting := project.After(snap, planned), a.sampleBacklogs(c.Context(), code.changedNames()...)
	var differ project.Differ
	for _, p := range code {
		item := api.PlannedPackage{Package: p.Name, Hash: p.Hash, Current: p.current, Changed: p.changed, Services: p.Services, Files: []api.FileChange{}}
		services := a.runningServices(p.Services)
		if p.changed {
			services = checked[p.Name].Services
			before, err := a.activeFiles(c, p.current)
			if err != nil {
				return nil, err
			}
			item.Files = differ.Files(before, p.source.Files)
		}
		item.Warnings = messagesOf(p.Name, slices.Concat(p.warnings, a.codeWarnings(after, services, waiting)))
		out.Packages = append(out.Packages, item)
	}
	return out, nil
}

// planWithCode plans documents with compiled packages, and makes every check of the commit that
// needs no write.
func (a *API) planWithCode(c *call, snap *odb.Snapshot, files []api.Document, prune bool, code projectCode) ([]odb.PlannedChange, []string, error) {
	planned, warnings, err := a.planFiles(c, snap, files, prune, code.packages())
	if err != nil {
		return nil, nil, err
	}
	changes := odb.Changes(planned)
	if err := a.mayCommit(c, changes); err != nil {
		return nil, nil, err
	}
	return planned, warnings, a.checkSupport(c, changes)
}

// projectApply is one request that applies documents and packages.
type projectApply struct {
	a      *API
	c      *call
	in     api.ApplyRequest
	reason string
	code   projectCode

	snap     *odb.Snapshot // the basis of planned
	planned  []odb.PlannedChange
	warnings []string
	out      api.Applied
}

// applyProject commits documents and packages as one revision, after every node has compiled the
// packages that changed.
func (a *API) applyProject(c *call, snap *odb.Snapshot, in api.ApplyRequest, reason string) (any, error) {
	code, err := a.readCode(c, snap, in.Packages, in.FromFolder)
	if err != nil {
		return nil, err
	}
	p := projectApply{a: a, c: c, in: in, reason: reason, code: code, snap: snap}
	changed := code.changedNames()
	waiting := a.sampleBacklogs(c.Context(), changed...)
	var result deploy.Result
	if len(changed) > 0 {
		result, err = a.cfg.Deployer.Deploy(c.Context(), deploy.Request{
			Sources: code.changedSources(), Actor: c.actor(), Force: in.Force, Accept: p.plan, Commit: p.commit,
		})
	} else if err = p.plan(nil); err == nil {
		err = p.commit()
	}
	if err != nil {
		return nil, a.deployProblem(c, err)
	}
	if len(changed) > 0 {
		a.cfg.Events.Publish(api.Event{Type: EventDeploy, Revision: p.out.Revision, Actor: c.who.account, Text: shorten(changed)})
	}
	for _, r := range result.Packages {
		code.named(r.Package).warnings = r.Warnings
	}
	for _, pkg := range code {
		warnings := slices.Concat(pkg.warnings, a.codeWarnings(a.cfg.Snapshot(), a.runningServices(pkg.Services), waiting))
		p.out.Packages = append(p.out.Packages, api.DeployedPackage{
			Package: pkg.Name, Hash: pkg.Hash, Services: pkg.Services, Changed: pkg.changed, Warnings: messagesOf(pkg.Name, warnings),
		})
	}
	return p.out, nil
}

// plan computes the changes, given the packages that were just compiled.
func (p *projectApply) plan(compiled []odb.Package) (err error) {
	for _, pkg := range compiled {
		p.code.named(pkg.Name).Services = pkg.Services
	}
	p.planned, p.warnings, err = p.a.planWithCode(p.c, p.snap, p.in.Documents, p.in.Prune, p.code)
	return err
}

// commit writes the revision. Compiling takes time, so the plan may have to be renewed first.
func (p *projectApply) commit() error {
	now, err := p.a.reader.newest(p.c.Context())
	if err != nil {
		return err
	}
	if now.Revision() != p.snap.Revision() {
		if err := p.replan(now); err != nil {
			return err
		}
	}
	if len(p.planned) == 0 {
		p.out = p.a.unchanged(p.snap)
		p.out.Warnings = p.warnings
		return nil
	}
	p.out, err = p.a.apply(p.c, p.reason, odb.Changes(p.planned))
	return err
}

func (p *projectApply) replan(now *odb.Snapshot) error {
	if err := checkPlanned(now, p.in.Revision); err != nil {
		return err
	}
	before, after := activeVersions(p.snap), activeVersions(now)
	for _, pkg := range p.code {
		if !maps.Equal(before[pkg.Name], after[pkg.Name]) {
			return refuse(http.StatusConflict, api.CodeConflict, "another deployment changed the package %s during this one; nothing was changed; plan again", pkg.Name)
		}
	}
	p.snap = now
	return p.plan(nil)
}
