package admin

import (
	"maps"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
)

// exportProject returns what can be applied to other clusters.
func (a *API) exportProject(c *endpoint.Call) (any, error) {
	snap, err := a.env.Newest(c.Context())
	if err == nil && c.URL.Query().Get("revision") != "" {
		snap, err = a.stateAt(c, "revision")
	}
	if err != nil {
		return nil, err
	}
	stored, err := a.cfg.Store.ListPackages(c.Context(), "")
	if err != nil {
		return nil, err
	}
	omit := func(kind string) bool { return kind == "variable" || merge.IsProtected(kind) }
	out, err := promote.Export(snap, stored, omit)
	if err == nil {
		err = project.History(a.cfg.Store.History).Annotate(c.Context(), out.Source, omit)
	}
	if err != nil {
		return nil, err
	}
	restore, err := autobackup.RestoreID(c.Context(), a.cfg.Store)
	if err != nil {
		return nil, err
	}
	if restore != "" {
		out.Source.Definitions[merge.RestoreKey] = api.SourceDefinition{ID: restore}
	}
	out.Source.ID, out.Source.Name = a.cfg.ClusterID, a.cfg.ClusterName
	if selected := c.URL.Query()["definition"]; len(selected) > 0 {
		return a.narrowProject(c, snap, out, selected)
	}
	return out, nil
}

// planProject compares documents and packages with the configuration and changes nothing.
func (a *API) planProject(c *endpoint.Call, snap *odb.Snapshot, in api.PlanRequest) (any, error) {
	code, err := a.readCode(c, snap, in.Packages, in.FromFolder)
	if err != nil {
		return nil, err
	}
	checked, err := a.compile(c, code)
	if err != nil {
		return nil, err
	}
	plan, err := a.planWithCode(c, snap, in, code)
	if err != nil {
		return nil, err
	}
	planned, warnings := plan.planned, slices.Concat(plan.warnings, plan.harms)
	warnings = append(warnings, a.plannedOrphans(c.Context(), snap, planned)...)
	if in.Source != nil {
		warnings = append(warnings, a.withOrigins(c, &promotion{snap: snap, source: in.Source}, false, func(project.Journal) merge.Origins { return nil })...)
	}
	out := api.Plan{Revision: snap.Revision(), Changes: changesOf(planned), Warnings: warnings, FieldWarnings: plan.fields}
	after, waiting := promote.After(snap, planned), a.sampleBacklogs(c.Context(), code.changedNames()...)
	var differ promote.Differ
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

// projectPlan is a plan in which a project replaces the definitions of the same names.
type projectPlan struct {
	planned  []odb.PlannedChange
	warnings []string // about the specs
	harms    []string // warnings about what the cluster loses
	input    merge.Input
	fields   []api.FieldWarning // warnings with their fields
}

// planWithCode plans documents with compiled packages, and makes every check of the commit that
// needs no write.
func (a *API) planWithCode(c *endpoint.Call, snap *odb.Snapshot, in api.PlanRequest, code projectCode) (p projectPlan, err error) {
	parsed, err := a.parseFiles(c, in.Documents, len(code))
	if err != nil {
		return p, err
	}
	docs := slices.Concat(parsed...)
	if p.planned, err = a.planDocuments(c, snap, docs, in.Prune, code.packages()); err != nil {
		return p, err
	}
	p.fields = a.planWarnings(snap, docs, p.planned, code)
	p.warnings = warningTexts(p.fields)
	changes := odb.Changes(p.planned)
	if err := a.mayCommit(c, changes); err != nil {
		return p, err
	}
	p.input = merge.Input{Target: snap, Packages: code.packages(), FromFolder: in.FromFolder, Matches: topics.Matches}
	p.input.Documents, p.input.Local = splitLocal(in.Documents, parsed, in.Local)
	if in.Source != nil {
		p.input.Source = *in.Source
	}
	if in.Source != nil || in.FromFolder {
		p.harms = a.replacementWarnings(c, p.input, p.planned)
	}
	return p, a.checkSupport(c, changes)
}

// replacementWarnings compares a plan with what a merge would do.
func (a *API) replacementWarnings(c *endpoint.Call, in merge.Input, planned []odb.PlannedChange) []string {
	journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
	if err != nil {
		return []string{"cannot determine whether the project overwrites local changes: " + err.Error()}
	}
	in.Origins = journal.At(in.Target.Revision())
	result, _ := merge.Merge(in) //nolint:errcheck // nothing is compiled
	duplicates := slices.DeleteFunc(result.Errors, func(e api.MergeNotice) bool { return e.Code != merge.CodeDuplicateID })
	if len(duplicates) > 0 { // the merge stopped before it compared anything
		in.Source.Definitions, in.Source.LastDeletion = nil, 0
		result, _ = merge.Merge(in) //nolint:errcheck // nothing is compiled
	}
	project.History(a.cfg.Store.History).AttributeItems(c.Context(), journal, result.Items)
	return append(noticeTexts(duplicates), project.ReplacementWarnings(result, planned)...)
}

// projectApply is one request that applies documents and packages.
type projectApply struct {
	a      *API
	c      *endpoint.Call
	in     api.ApplyRequest
	reason string
	code   projectCode

	snap *odb.Snapshot // the basis of planned
	projectPlan
	out api.Applied
}

// applyProject commits documents and packages as one revision, after every node has compiled the
// packages that changed.
func (a *API) applyProject(c *endpoint.Call, snap *odb.Snapshot, in api.ApplyRequest, reason string) (any, error) {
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
			Sources: code.changedSources(), Actor: c.Actor(), Force: in.Force, Accept: p.plan, Commit: p.commit,
		})
	} else if err = p.plan(nil); err == nil {
		err = p.commit()
	}
	if err != nil {
		return nil, a.deployProblem(c, err)
	}
	if len(changed) > 0 {
		a.cfg.Events.Publish(api.Event{Type: events.Deploy, Revision: p.out.Revision, Actor: c.Caller.Account, Text: endpoint.Shorten(changed)})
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
	in := api.PlanRequest{Documents: p.in.Documents, Prune: p.in.Prune, FromFolder: p.in.FromFolder, Source: p.in.Source, Local: p.in.Local}
	p.projectPlan, err = p.a.planWithCode(p.c, p.snap, in, p.code)
	return err
}

// commit writes the revision. Compiling takes time, so the plan may have to be renewed first.
func (p *projectApply) commit() error { return p.a.onNewest(p.c, p.commitOn) }

func (p *projectApply) commitOn(now *odb.Snapshot, lastAttempt bool) (err error) {
	if now.Revision() != p.snap.Revision() {
		if err := p.replan(now); err != nil {
			return err
		}
	}
	next := promotion{snap: p.snap, changes: odb.Changes(p.planned), source: p.in.Source}
	var unrecorded []string
	if p.in.Source != nil {
		for i, change := range next.changes {
			if change.Op == odb.Create {
				next.changes[i].ID = odb.NewID()
			}
		}
		unrecorded = p.a.withOrigins(p.c, &next, lastAttempt, func(j project.Journal) merge.Origins {
			p.input.Origins = j.At(p.snap.Revision())
			return merge.Replaced(p.input, next.changes)
		})
	}
	p.out, err = p.a.promote(p.c, p.reason, next)
	if len(p.planned) == 0 {
		p.out.Warnings = p.warnings
	}
	p.out.Warnings = slices.Concat(p.out.Warnings, p.harms, unrecorded)
	return err
}

func (p *projectApply) replan(now *odb.Snapshot) error {
	if err := checkPlanned(now, p.in.Revision); err != nil {
		return err
	}
	before, after := activeVersions(p.snap), activeVersions(now)
	for _, pkg := range p.code {
		if !maps.Equal(before[pkg.Name], after[pkg.Name]) {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "another deployment changed the package %s during this one; nothing was changed; plan again", pkg.Name)
		}
	}
	previous := p.snap
	p.snap = now
	err := p.plan(nil)
	if err != nil { // another attempt must not commit the failed plan
		p.snap = previous
	}
	return err
}
