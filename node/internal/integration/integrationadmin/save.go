package integrationadmin

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/editor"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/ops/rehearsal"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// integrationSave is one request that saves an integration.
type integrationSave struct {
	h      Handlers
	c      *endpoint.Call
	in     integrationapi.SaveRequest
	stored editor.Stored
	change editor.Change
	code   deployplan.Code
	out    integrationapi.Saved

	proposal rehearsal.Proposal // the result of prepare

	memoryEffect string   // see [editor.MemoryEffect]
	undo         *undoing // nil for an ordinary save
}

func (h Handlers) saveIntegration(c *endpoint.Call, request wire.Body[integrationapi.SaveRequest]) (integrationapi.Saved, error) {
	in := request.Body
	var err error
	if in.Reason, err = c.Reason(in.Reason); err != nil {
		return integrationapi.Saved{}, err
	}
	in.Model.Name = odb.CleanName(in.Model.Name)
	c.About("package", in.Model.Name)
	if in.Abandon {
		h.Changes = h.Changes.Abandoning()
	}
	s := &integrationSave{h: h, c: c, in: in}
	if err := s.prepare(); err != nil || in.DryRun {
		return s.out, err
	}
	if err := s.deploy(); err != nil {
		return s.out, err
	}
	s.forget()
	return s.out, nil
}

// Propose plans the saving of an integration for a rehearsal, with the checks of a dry run.
func (h Handlers) Propose(c *endpoint.Call, in integrationapi.SaveRequest) (rehearsal.Proposal, error) {
	in.Model.Name, in.DryRun = odb.CleanName(in.Model.Name), true
	s := &integrationSave{h: h, c: c, in: in}
	err := s.prepare()
	return s.proposal, err
}

// prepare makes every check that needs no write, and computes the difference.
func (s *integrationSave) prepare() error {
	h, c, name := s.h, s.c, s.in.Model.Name
	snap, stored, err := h.storedIntegration(c, name)
	if err = cmp.Or(err, stored.CheckBase(s.in.Base)); err != nil {
		return err
	}
	s.stored = stored
	warnings := editor.Editor{Snapshot: snap, Trials: h.Trials}.CheckTables(c.Context(), &s.in.Model)
	if s.change, err = stored.Change(s.in, warnings); err != nil {
		return err
	}
	if s.undo != nil {
		s.undo.Adapt(&s.change)
	}
	if s.code, err = h.Changes.Code.Read(c, snap, []api.Package{api.NewPackage(name, s.change.Files)}, false); err != nil {
		return err
	}
	s.proposal = rehearsal.Proposal{Before: snap, Sources: s.code.ChangedSources()}
	if s.proposal.Checked, err = h.Changes.Code.Compile(c, s.code); err != nil {
		return err
	}
	s.out = integrationapi.Saved{
		Base: s.in.Base, Service: s.change.Service, Edited: s.change.Edited, Inactive: []string{},
		Files:       append([]projectapi.FileChange{}, new(promote.Differ).Files(stored.Files, s.change.Files)...),
		Integration: stored.CompareChange(s.change),
	}
	s.noteMemory(snap)
	s.proposal.Planned, err = s.plan(snap)
	return err
}

// plan returns the changes to a configuration. Unless this is a dry run, it requires consent to what they discard.
func (s *integrationSave) plan(snap *odb.Snapshot) ([]odb.PlannedChange, error) {
	deleted, err := s.change.Check(snap)
	if err != nil {
		return nil, err
	}
	remaining := snap
	if len(deleted) > 0 { // they can refer to services that the new code lacks
		remaining = promote.After(snap, deleted)
	}
	p, err := s.h.Changes.PlanWithCode(s.c, remaining, projectapi.PlanRequest{Documents: s.change.Documents}, s.code)
	if err != nil {
		return nil, err
	}
	planned, err := s.change.Rename(snap, slices.Concat(p.Planned, deleted))
	if err != nil {
		return nil, err
	}
	after := promote.After(snap, planned)
	if err := cmp.Or(promote.CheckLinks(snap, after), editor.CheckConnections(after, s.in.Model)); err != nil {
		return nil, err
	}
	out := &s.out
	out.Revision, out.Changes = snap.Revision(), changeset.ChangesOf(planned)
	out.Warnings = append([]string{}, slices.Concat(s.change.Warnings, p.Warnings, p.Harms)...)
	out.Notices, out.Problems = specwarnings.Notices(p.Fields), s.change.Problems
	if err := s.review(snap, planned, deleted); err != nil {
		return nil, err
	}
	switch {
	case s.in.DryRun:
	case len(out.Edited) > 0 && !s.in.Overwrite:
		err = endpoint.Reject(http.StatusConflict, api.CodeConflict, "saving would replace manual changes to %s; review them with dry_run, then set overwrite", strings.Join(out.Edited, ", "))
	case len(out.Backlog) > 0 && !s.in.Abandon:
		err = endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s; wait until the messages are processed, or set abandon", strings.Join(out.Backlog, "; "))
	}
	return planned, err
}

// deploy commits the revision after every node has compiled the package.
func (s *integrationSave) deploy() error {
	h, c := s.h, s.c
	commit := func() error { return h.Changes.OnNewest(c, s.commit) }
	if !s.code[0].Changed {
		return commit()
	}
	request := deploy.Request{Sources: s.code.ChangedSources(), Actor: c.Actor(), Accept: func([]odb.Package) error { return nil }, Commit: commit}
	if _, err := h.Changes.Code.Deployer.Deploy(c.Context(), request); err != nil {
		return deployplan.Problem(c, err)
	}
	h.Changes.Events.Publish(statusapi.Event{Type: events.Deploy, Revision: s.out.Revision, Actor: c.Caller.Account, Text: s.stored.Name})
	return nil
}

// commit plans again, because compiling takes time.
func (s *integrationSave) commit(snap *odb.Snapshot, isLastAttempt bool) error {
	planned, err := s.plan(snap)
	if err != nil || len(planned) == 0 {
		return err
	}
	applied, err := s.apply(snap, odb.Changes(planned), isLastAttempt)
	if err != nil {
		return err
	}
	s.out.Revision, s.out.Base = applied.Revision, editor.Find(promote.After(snap, planned), s.stored.Name).Base()
	s.forgetRemovedQueues()
	for _, p := range applied.Problems {
		s.out.Inactive = append(s.out.Inactive, p.Name+": "+p.Reason)
	}
	return nil
}
