package admin

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/deployment"
	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb"
)

func (a *API) mergeRoutes() []route {
	post := http.MethodPost
	return []route{
		{
			method: post, path: "/merge/plan", effect: readOnly, role: odb.Developer, id: "planMerge", limit: largeBody, timeout: 2 * time.Minute, body: api.MergeRequest{}, answer: api.Merge{}, handle: a.planMerge,
			summary: "Compare a project and the configuration with what the same source promoted before. Returns what is copied, what is retained, conflicts, risks and errors. Changes nothing.",
		},
		{
			method: post, path: "/merge", effect: destructive, role: odb.Developer, id: "merge", limit: largeBody, timeout: 5 * time.Minute, body: api.MergeRequest{}, answer: api.Merge{}, handle: a.applyMerge,
			summary: "Merge a project as one revision. With conflicts or another digest (409), or with errors (422), nothing changes and the problem's details are the plan. New Python code requires the admin role.",
		},
		{
			method: post, path: "/revert", effect: destructive, dryRun: true, role: odb.Developer, id: "revert", timeout: 2 * time.Minute, body: api.RevertRequest{}, answer: api.Merge{}, handle: a.revert,
			summary: "Undo one revision and retain later changes. It is rejected as a merge is. A dry run returns the plan.",
		},
		{
			method: http.MethodGet, path: "/drift", role: odb.Viewer, id: "drift", answer: api.Drift{}, handle: a.drift,
			summary: "Get the latest promotion from each source, and the local changes of what was promoted.",
		},
		{
			method: post, path: "/verify", effect: readOnly, role: odb.Developer, id: "verifyRevision", limit: inputBody, body: api.VerifyRequest{}, answer: api.CallVerification{}, handle: a.verifyRevision, quiet: true,
			summary: "Count the calls that a revision affects, and those of active changes that failed or were never verified. Call it right after the revision, then poll with the checkpoint of that response. The cluster records the result.",
		},
		{
			method: post, path: "/verify/accept", effect: mutating, role: odb.Developer, id: "acceptRevision", body: api.AcceptRequest{}, handle: a.acceptRevision,
			summary: "Accept a revision and all earlier ones although they failed or were not verified, so that later verifications can pass.",
		},
	}
}

// mergeRun is one request that plans or applies a merge.
type mergeRun struct {
	a       *API
	c       *endpoint.Call
	in      api.MergeRequest
	request string // identifies a request that has a digest
	input   merge.Input
	code    deployment.Code
	copied  deployment.Code
	checked map[string]deploy.Checked // the packages that were compiled

	promotion changeset.Promotion
	out       api.Merge
}

// newMergeRun reads a request and plans it.
func (a *API) newMergeRun(c *endpoint.Call) (*mergeRun, error) {
	in, err := decode[api.MergeRequest](c)
	if err != nil {
		return nil, err
	}
	if in.Prune && in.Source.ID == "" {
		return nil, odb.Errorf(odb.Invalid, "merge", "", `pruning requires a source ID; export the project, or write {"id": "NAME"} to its file .signalbox-source`)
	}
	if err := a.cfg.Origins.AdmitJournal(c.Context()); err != nil {
		return nil, err
	}
	parsed, err := a.cfg.Changes.ParseFiles(c, in.Documents, len(in.Packages))
	if err != nil {
		return nil, err
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	r := &mergeRun{a: a, c: c, in: in}
	if in.Digest != "" {
		sum := sha256.New()
		if err := json.NewEncoder(sum).Encode([]any{c.Actor().Name, in}); err != nil {
			return nil, err
		}
		r.request = hex.EncodeToString(sum.Sum(nil))
	}
	if r.code, err = a.cfg.Changes.Code.Identify(c, snap, in.Packages, in.FromFolder); err != nil {
		return nil, err
	}
	r.input = merge.Input{
		Source: in.Source, Packages: r.code.Packages(), Compile: r.compile, Select: in.Select, Answers: in.Answers, Prune: in.Prune,
		Untracked: in.Untracked, FromFolder: in.FromFolder, Matches: topics.Matches,
	}
	r.input.Documents, r.input.Local = changeset.SplitLocal(in.Documents, parsed, in.Local)
	after, err := r.plan(snap)
	if err != nil {
		return nil, err
	}
	return r, r.describeCode(after)
}

// compile compiles only the packages that are copied, so that retained code needs no role and no engine.
func (r *mergeRun) compile(copied []odb.Package) (err error) {
	if r.promotion.Snap == nil { // a later plan that copies others has another digest
		for _, p := range copied {
			r.copied = append(r.copied, r.code.Named(p.Name))
		}
		if err := deployment.MayRun(r.c, r.copied.ChangedSources()...); err != nil {
			return err
		}
		r.checked, err = r.a.cfg.Changes.Code.Compile(r.c, r.copied)
	}
	for i, p := range copied {
		copied[i].Services = r.code.Named(p.Name).Services
	}
	return err
}

// plan merges into a configuration, and returns the resulting one.
func (r *mergeRun) plan(snap *odb.Snapshot) (*odb.Snapshot, error) {
	journal, err := project.ReadJournal(r.c.Context(), r.a.cfg.Origins)
	if err := cmp.Or(err, changeset.CheckPlanned(snap, r.in.Revision)); err != nil {
		return nil, err
	}
	r.input.Target = snap
	if !r.in.Untracked {
		r.input.Origins = journal.At(snap.Revision())
	} else if r.input.Renamed, err = project.History(r.a.cfg.Store.History).Renamed(r.c.Context(), snap.Revision()); err != nil {
		return nil, err
	}
	result, err := merge.Merge(r.input)
	if err != nil {
		return nil, err
	}
	if r.in.Untracked {
		result.Origins = nil
	}
	out, resolved, err := r.a.review(r.c, snap, journal, result, false)
	if r.promotion.Snap != nil { // describeCode has completed the first plan
		out.Packages, out.MissingVariables = r.out.Packages, r.out.MissingVariables
	}
	r.out = out
	r.promotion = changeset.Promotion{
		Snap: snap, Journal: journal, Changes: odb.Changes(resolved.Planned), Origins: result.Origins, Source: &r.in.Source, Request: r.request,
	}
	return resolved.After, err
}

// describeCode adds the source diffs of the packages that have an item, and the variables that copied code lacks.
func (r *mergeRun) describeCode(after *odb.Snapshot) error {
	var differ promote.Differ
	waiting := r.a.cfg.Changes.Backlog.Sample(r.c.Context(), r.copied.ChangedNames()...)
	for _, item := range r.out.Items {
		if item.Kind != merge.KindPackage || item.Op == odb.Delete {
			continue
		}
		p := r.code.Named(item.Name)
		for _, s := range r.checked[p.Name].Services {
			for _, u := range s.Uses {
				if deployment.MissingVariable(after, u) != "" {
					r.out.MissingVariables = append(r.out.MissingVariables, u.Name)
				}
			}
		}
		active, err := r.a.cfg.Changes.Code.ActiveFiles(r.c, p.Current)
		if err != nil {
			return err
		}
		r.out.Packages = append(r.out.Packages, api.PlannedPackage{
			Package: p.Name, Hash: p.Hash, Current: p.Current, Changed: item.Action == api.MergeCopy, Services: append([]string{}, p.Services...),
			Files:    differ.Files(active, p.Source.Files),
			Warnings: deployment.MessagesOf(p.Name, slices.Concat(p.Warnings, r.a.cfg.Changes.Code.Warnings(after, r.checked[p.Name].Services, waiting))),
		})
	}
	slices.Sort(r.out.MissingVariables)
	r.out.MissingVariables = slices.Compact(r.out.MissingVariables)
	return nil
}

func (a *API) planMerge(c *endpoint.Call) (any, error) {
	r, err := a.newMergeRun(c)
	if err != nil {
		return nil, err
	}
	return r.out, nil
}

// replay reports whether the same request created the source's latest promotion, and sets its
// result if so. A client whose response was lost needs that revision to verify or revert it.
func (r *mergeRun) replay() (repeated bool, err error) {
	latest := r.input.Origins.Latest(r.in.Source.ID)
	pending := r.out.Digest == r.in.Digest && len(r.out.Changes) > 0
	if r.request == "" || latest.Request != r.request || latest.Applied.Revision == 0 || pending {
		return false, nil
	}
	rev, err := r.a.loggedRevision(r.c, latest.Applied.Revision)
	r.out = api.Merge{
		Revision: rev.Revision, Applied: true, Digest: r.in.Digest, Items: []api.MergeItem{},
		Running: r.a.cfg.Changes.Runs(rev.Revision), Problems: r.a.cfg.Changes.ProblemsOf(changeset.ChangedBy(rev)...),
	}
	for _, e := range rev.Changes {
		r.out.Changes = append(r.out.Changes, changeset.ChangeOf(e))
	}
	return true, err
}

// applyMerge commits a merge after every node has compiled its code.
func (a *API) applyMerge(c *endpoint.Call) (any, error) {
	r, err := a.newMergeRun(c)
	if err != nil {
		return nil, err
	}
	if repeated, err := r.replay(); repeated {
		return r.out, err
	}
	reason, err := c.Reason(r.in.Reason)
	if err := cmp.Or(err, rejectPlan(r.out, r.in.Digest)); err != nil {
		return nil, err
	}
	digest := r.out.Digest
	commit := func() error {
		return a.cfg.Changes.OnNewest(c, func(snap *odb.Snapshot, _ bool) error {
			if _, err := r.plan(snap); err != nil {
				return err
			}
			if repeated, err := r.replay(); repeated {
				return err
			}
			if err := rejectPlan(r.out, digest); err != nil {
				return err
			}
			return a.commitPlan(c, reason, r.promotion, &r.out)
		})
	}
	if len(r.copied) == 0 {
		err = commit()
		return r.out, err
	}
	_, err = a.cfg.Deployer.Deploy(c.Context(), deploy.Request{
		Sources: r.copied.ChangedSources(), Actor: c.Actor(), Force: r.in.Force, Accept: func([]odb.Package) error { return nil }, Commit: commit,
	})
	if err != nil {
		return nil, deployment.Problem(c, err)
	}
	a.cfg.Events.Publish(api.Event{Type: events.Deploy, Revision: r.out.Revision, Actor: c.Caller.Account, Text: endpoint.Shorten(r.copied.ChangedNames())})
	return r.out, nil
}

// drift compares the configuration with its origins.
func (a *API) drift(c *endpoint.Call) (any, error) {
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	journal, err := project.ReadJournal(c.Context(), a.cfg.Origins)
	if err != nil {
		return nil, err
	}
	out := merge.Drift(snap, journal.At(snap.Revision()))
	project.History(a.cfg.Store.History).AttributeDrift(c.Context(), journal, out.Items)
	return out, nil
}
