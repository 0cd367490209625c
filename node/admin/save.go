package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/odb"
)

// settle is how long a write waits for the node to run it.
const settle = 15 * time.Second

// createDefinition makes a definition that must not exist.
func (a *API) createDefinition(c *endpoint.Call) (any, error) {
	in, err := decode[api.CreateDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	c.About(c.Param("kind"), in.Name)
	return a.save(c, target{c.Param("kind"), odb.CleanName(in.Name), condition{create: true}, reason, "/name"}, in.Spec)
}

// putDefinition replaces a definition, or creates one with If-None-Match: *.
func (a *API) putDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	in, err := decode[api.UpdateDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	return a.save(c, target{c.Param("kind"), odb.CleanName(c.Param("name")), cond, reason, ""}, in.Spec)
}

// target is the definition that a write means.
type target struct {
	kind, name string
	cond       condition
	reason     string
	namePlace  string // pointer to the name in the body; empty when it is in the path
}

// save writes one spec: decoded, sealed, compared, applied.
func (a *API) save(c *endpoint.Call, t target, spec json.RawMessage) (any, error) {
	if _, ok := odb.KindNamed(t.kind); !ok {
		return nil, odb.UnknownKind(t.kind)
	}
	if err := a.mayChangeKind(c, t.kind); err != nil { // before the comparison, which would confirm a guessed secret
		return nil, err
	}
	if err := odb.CheckName(t.name); err != nil {
		return nil, odb.Faults{{Pointer: t.namePlace, Message: err.Error()}}.Err("save", t.kind)
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, err
	}
	def, exists := snap.Get(t.kind, t.name)
	if err := t.cond.holds(t.kind, t.name, def, exists); err != nil {
		return nil, err
	}
	after, err := a.canonical(c, snap, t.kind, t.name, spec)
	if err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	ignored := warningTexts(ignoredWarnings(t.kind, t.name, spec))
	if exists && bytes.Equal(def.Spec, after) {
		warnings := slices.Concat(ignored, a.specWarnings(def.Kind, def.Name, def.Spec, configurationOf(snap)))
		c.Writer.Header().Set("ETag", etag(def.Version))
		return api.Written{Definition: def.Public(), Running: a.runs(def.Revision), Problems: a.problemsOf(def), Warnings: warnings}, nil
	}
	if err := checkWSDL(t.kind, t.name, after); err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	change := odb.Change{Op: odb.Create, Kind: t.kind, Name: t.name, Spec: after}
	if exists {
		change.Op, change.Base = odb.Update, def.Version
	}
	if err := a.checkKeyPairs(snap, []odb.Change{change}); err != nil {
		return nil, endpoint.SpecFaults(err)
	}
	return a.written(c, t.reason, change, ignored...)
}

// canonical decodes a spec, seals its secrets and encodes it as it is stored.
func (a *API) canonical(c *endpoint.Call, snap *odb.Snapshot, kind, name string, raw json.RawMessage) (json.RawMessage, error) {
	spec, err := odb.Resolve(kind, raw, snap.Variable)
	if err != nil {
		return nil, err
	}
	current, _ := odb.Find[odb.Spec](snap, kind, name)
	if err := a.sealFor(c)(kind, name, spec, current); err != nil {
		return nil, err
	}
	return odb.Encode(spec)
}

// renameDefinition gives a definition another name; what refers to it follows.
func (a *API) renameDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	in, err := decode[api.RenameDefinition](c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason(in.Reason)
	if err != nil {
		return nil, err
	}
	kind, name, to := c.Param("kind"), odb.CleanName(c.Param("name")), odb.CleanName(in.Name)
	if k, ok := odb.KindNamed(kind); ok && k.Fixed {
		return nil, odb.Errorf(odb.Invalid, "rename", kind+"/"+name, "the name of a %s is set in its code; rename it there and redeploy", kind)
	}
	if err := odb.CheckName(to); err != nil {
		return nil, odb.Faults{{Pointer: "/name", Message: err.Error()}}.Err("rename", kind+"/"+name)
	}
	snap, def, err := a.basis(c, kind, name, cond)
	if err != nil {
		return nil, err
	}
	if other, taken := snap.Get(kind, to); taken {
		return nil, conflict(other, "%s %q already exists", kind, to)
	}
	spec, err := odb.Decode(kind, def.Spec)
	if err != nil {
		return nil, err
	}
	if err := a.cfg.Sealer.Reseal(kind, name, to, spec); err != nil {
		return nil, err
	}
	after, err := odb.Encode(spec)
	if err != nil {
		return nil, err
	}
	return a.written(c, reason, odb.Change{Op: odb.Rename, Kind: kind, Name: name, NewName: to, Spec: after, Base: def.Version})
}

// basis returns the newest state of a definition when it is what cond says.
func (a *API) basis(c *endpoint.Call, kind, name string, cond condition) (*odb.Snapshot, odb.Definition, error) {
	if _, ok := odb.KindNamed(kind); !ok {
		return nil, odb.Definition{}, odb.UnknownKind(kind)
	}
	if cond.create {
		return nil, odb.Definition{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "If-None-Match does not apply here; use If-Match")
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return nil, odb.Definition{}, err
	}
	def, exists := snap.Get(kind, name)
	return snap, def, cond.holds(kind, name, def, exists)
}

// deleteDefinition deletes a definition that nothing refers to.
func (a *API) deleteDefinition(c *endpoint.Call) (any, error) {
	cond, err := conditionOf(c)
	if err != nil {
		return nil, err
	}
	reason, err := c.Reason("")
	if err != nil {
		return nil, err
	}
	kind, name := c.Param("kind"), odb.CleanName(c.Param("name"))
	_, def, err := a.basis(c, kind, name, cond)
	if err != nil {
		return nil, err
	}
	return a.apply(c, reason, []odb.Change{{Op: odb.Delete, Kind: kind, Name: name, Base: def.Version}})
}

// written applies one change and answers with the definition after it.
func (a *API) written(c *endpoint.Call, reason string, change odb.Change, warnings ...string) (any, error) {
	rev, err := a.commit(c, reason, []odb.Change{change}, nil)
	name := change.Name
	switch {
	case change.Op == odb.Rename:
		name = change.NewName
	case err != nil:
		err = endpoint.SpecFaults(err)
	}
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(rev.Changes, func(e odb.LogEntry) bool { return e.Kind == change.Kind && e.Name == name })
	if i < 0 {
		return nil, errors.New("the committed revision " + strconv.FormatInt(rev.Revision, 10) + " does not contain its own change")
	}
	e := rev.Changes[i]
	def := odb.Definition{ID: e.ID, Kind: e.Kind, Name: e.Name, Version: e.Version, Revision: rev.Revision, Spec: e.After, Updated: rev.At}
	running := a.force(c, rev.Revision)
	c.Writer.Header().Set("ETag", etag(def.Version))
	if change.Op == odb.Create {
		c.Status = http.StatusCreated
		c.Writer.Header().Set("Location", api.Prefix+"/definitions/"+url.PathEscape(def.Kind)+"/"+url.PathEscape(def.Name))
	}
	warnings = slices.Concat(warnings, a.specWarnings(def.Kind, def.Name, def.Spec, configurationOf(a.cfg.Snapshot())), a.committedOrphans(c.Context(), rev))
	return api.Written{Definition: def.Public(), Changed: true, Running: running, Problems: a.problemsOf(changedBy(rev)...), Warnings: warnings}, nil
}

// apply applies changes and answers with what became of them.
func (a *API) apply(c *endpoint.Call, reason string, changes []odb.Change) (api.Applied, error) {
	return a.applyJournaled(c, reason, changes, nil)
}

// applyJournaled is apply with a write to the record of promotions, which may be nil.
func (a *API) applyJournaled(c *endpoint.Call, reason string, changes []odb.Change, write *odb.JournalWrite) (api.Applied, error) {
	rev, err := a.commit(c, reason, changes, write)
	if err != nil {
		return api.Applied{}, err
	}
	out := api.Applied{Revision: rev.Revision, Running: a.force(c, rev.Revision)}
	var warnings []api.FieldWarning
	for _, e := range rev.Changes {
		out.Changes = append(out.Changes, changeOf(e))
		warnings = append(warnings, a.fieldWarnings(e.Kind, e.Name, e.After, configurationOf(a.cfg.Snapshot()))...)
	}
	out.Warnings = append(warningTexts(warnings), a.committedOrphans(c.Context(), rev)...)
	out.Problems = a.problemsOf(changedBy(rev)...)
	return out, nil
}

// changedBy returns the kinds and names of the definitions that a revision changed.
func changedBy(rev odb.Revision) []odb.Definition {
	defs := make([]odb.Definition, len(rev.Changes))
	for i, e := range rev.Changes {
		defs[i] = odb.Definition{Kind: e.Kind, Name: e.Name}
	}
	return defs
}

// changeOf shows a logged change field by field.
func changeOf(e odb.LogEntry) api.Change {
	out := api.Change{Op: e.Op, Kind: e.Kind, Name: e.Name, Diff: diff(e.Before, e.After)}
	if e.Op == odb.Rename {
		out.Name, out.NewName = e.OldName, e.Name
	}
	return out
}

func diff(before, after json.RawMessage) []odb.FieldDiff {
	if d := odb.Diff(before, after); d != nil {
		return d
	}
	return []odb.FieldDiff{}
}

// commit writes a change set. A conflict carries the current state of the first
// definition that it is about.
func (a *API) commit(c *endpoint.Call, reason string, changes []odb.Change, write *odb.JournalWrite) (odb.Revision, error) {
	if err := a.mayCommit(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if err := a.mayChangeProtected(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if err := a.mayGrantSecrets(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if slices.ContainsFunc(changes, func(ch odb.Change) bool { return ch.Op == odb.Create }) {
		snap, err := a.env.Newest(c.Context())
		if err == nil {
			err = odb.CheckGrowth(snap, changes)
		}
		if err != nil {
			return odb.Revision{}, err
		}
	}
	rev, err := a.store(c, odb.ChangeSet{Actor: c.Actor(), Reason: reason, Changes: changes}, write)
	if odb.KindOf(err) == odb.Conflict {
		p := problemOf(err)
		if snap, loadErr := a.env.Newest(c.Context()); loadErr == nil {
			p.Current = currentOf(snap, changes)
		}
		return rev, p
	}
	if err != nil {
		return rev, err
	}
	if auditSubject(c) == "" {
		c.Notes.Subject = rev.Changes[0].Kind + "/" + rev.Changes[0].Name
	}
	c.Audit(api.TextConfigChanged, "revision", rev.Revision, api.TextChangeCount, len(rev.Changes), "first", rev.Changes[0].Kind+"/"+rev.Changes[0].Name, "reason", reason)
	a.cfg.Events.Publish(api.Event{Type: events.Revision, Revision: rev.Revision, Actor: c.Caller.Account, Text: reason})
	return rev, nil
}

// currentOf returns the state of the first change whose base has moved, else of
// the first that exists.
func currentOf(snap *odb.Snapshot, changes []odb.Change) json.RawMessage {
	var found json.RawMessage
	for _, ch := range changes {
		def, ok := snap.Get(ch.Kind, ch.Name)
		if !ok {
			continue
		}
		text, err := endpoint.Marshal(def.Public())
		if err != nil {
			return nil
		}
		if def.Version != ch.Base {
			return text
		}
		if found == nil {
			found = text
		}
	}
	return found
}

// force waits until the node runs a revision and reports whether it does.
func (a *API) force(c *endpoint.Call, revision int64) bool {
	ctx, cancel := context.WithTimeout(c.Context(), settle)
	defer cancel()
	if err := a.cfg.Changed(ctx, revision); err != nil {
		a.cfg.Log.WarnContext(c.Context(), "revision stored but not applied", "cid", c.CID(), "revision", revision, "error", err.Error())
		return false
	}
	return true
}

// runs reports whether the node is at a revision or beyond it.
func (a *API) runs(revision int64) bool {
	snap := a.cfg.Snapshot()
	return snap != nil && snap.Revision() >= revision
}

// problemsOf returns the node's problems with some definitions.
func (a *API) problemsOf(defs ...odb.Definition) []odb.Problem {
	about := make(map[string]bool, len(defs))
	for _, d := range defs {
		about[d.Key()] = true
	}
	var out []odb.Problem
	for _, p := range a.cfg.Problems() {
		if about[p.Kind+"/"+p.Name] {
			out = append(out, p)
		}
	}
	return out
}
