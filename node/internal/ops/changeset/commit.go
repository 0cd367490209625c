package changeset

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/backlog"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/ops/specwarnings"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// ActivationTimeout is how long a write waits for the node to activate it.
const ActivationTimeout = 15 * time.Second

// Apply commits changes, waits for their activation and returns the result with its warnings.
func (w *Writer) Apply(c *endpoint.Call, reason string, changes []odb.Change) (revisionapi.Applied, error) {
	return w.applyJournaled(c, reason, changes, nil)
}

// applyJournaled is [Writer.Apply] with a write to the record of promotions, which may be nil.
func (w *Writer) applyJournaled(c *endpoint.Call, reason string, changes []odb.Change, write *odb.JournalWrite) (revisionapi.Applied, error) {
	rev, err := w.commitJournaled(c, reason, changes, write)
	if err != nil {
		return revisionapi.Applied{}, err
	}
	out := revisionapi.Applied{Revision: rev.Revision, Running: w.Await(c, rev.Revision)}
	var warnings []revisionapi.FieldWarning
	for _, e := range rev.Changes {
		out.Changes = append(out.Changes, ChangeOf(e))
		warnings = append(warnings, w.Warnings.Definition(e.Kind, e.Name, e.After, w.Env.Running())...)
	}
	out.Consequences, out.Notices = w.Backlog.CommittedOrphans(c.Context(), rev), specwarnings.Notices(warnings)
	out.Warnings = append(specwarnings.Texts(warnings), Texts(out.Consequences)...)
	out.Problems = w.ProblemsOf(ChangedBy(rev)...)
	return out, nil
}

// Commit checks the caller's role and writes changes as one revision, without waiting for its activation.
// A conflict carries the current state of the first definition that it is about.
func (w *Writer) Commit(c *endpoint.Call, reason string, changes []odb.Change) (odb.Revision, error) {
	return w.commitJournaled(c, reason, changes, nil)
}

func (w *Writer) commitJournaled(c *endpoint.Call, reason string, changes []odb.Change, write *odb.JournalWrite) (odb.Revision, error) {
	if err := deployplan.MayCommit(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if err := w.MayChangeProtected(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if err := w.mayGrantSecrets(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if slices.ContainsFunc(changes, func(ch odb.Change) bool { return ch.Op == odb.Create }) {
		snap, err := w.Env.Newest(c.Context())
		if err == nil {
			err = odb.CheckGrowth(snap, changes)
		}
		if err != nil {
			return odb.Revision{}, err
		}
	}
	if err := w.checkTools(c, changes); err != nil {
		return odb.Revision{}, err
	}
	if err := w.checkConsumers(c, changes); err != nil {
		return odb.Revision{}, err
	}
	changes, err := w.Adoption.Storable(c.Context(), changes)
	if err != nil {
		return odb.Revision{}, err
	}
	rev, err := w.store(c, odb.ChangeSet{Actor: c.Actor(), Reason: reason, Changes: changes}, write)
	if odb.KindOf(err) == odb.Conflict {
		p := c.Server.Problem(err)
		if snap, loadErr := w.Env.Newest(c.Context()); loadErr == nil {
			p.Current = currentOf(snap, changes)
		}
		return rev, p
	}
	if err != nil {
		return rev, err
	}
	if c.Subject() == "" {
		c.Notes.Subject = rev.Changes[0].Kind + "/" + rev.Changes[0].Name
	}
	c.Audit(api.TextConfigChanged, "revision", rev.Revision, api.TextChangeCount, len(rev.Changes), "first", rev.Changes[0].Kind+"/"+rev.Changes[0].Name, "reason", reason)
	w.Events.Publish(statusapi.Event{Type: events.Revision, Revision: rev.Revision, Actor: c.Caller.Account, Text: reason})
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

// Await waits until the node has activated a revision, and reports whether it has.
func (w *Writer) Await(c *endpoint.Call, revision int64) bool {
	ctx, cancel := context.WithTimeout(c.Context(), ActivationTimeout)
	defer cancel()
	if err := w.Changed(ctx, revision); err != nil {
		w.Env.Log.WarnContext(c.Context(), "revision stored but not applied", "cid", c.CID(), "revision", revision, "error", err.Error())
		return false
	}
	return true
}

// Runs reports whether the node is at a revision or beyond it.
func (w *Writer) Runs(revision int64) bool {
	snap := w.Env.Running()
	return snap != nil && snap.Revision() >= revision
}

// ProblemsOf returns the node's problems with some definitions.
func (w *Writer) ProblemsOf(defs ...odb.Definition) []odb.Problem {
	about := make(map[string]bool, len(defs))
	for _, d := range defs {
		about[d.Key()] = true
	}
	var out []odb.Problem
	for _, p := range w.Problems() {
		if about[p.Kind+"/"+p.Name] {
			out = append(out, p)
		}
	}
	return out
}

// Unchanged returns the response to a write that changes nothing.
func (w *Writer) Unchanged(snap *odb.Snapshot) revisionapi.Applied {
	return revisionapi.Applied{Revision: snap.Revision(), Changes: []revisionapi.Change{}, Running: w.Runs(snap.Revision())}
}

// checkConsumers rejects changes after which waiting messages have no consumer.
func (w *Writer) checkConsumers(c *endpoint.Call, changes []odb.Change) error {
	if w.abandons || !slices.ContainsFunc(changes, backlog.MayStopConsumer) {
		return nil
	}
	snap, err := w.Env.Newest(c.Context())
	if err != nil {
		return err
	}
	return w.Backlog.CheckConsumers(c.Context(), snap, changes)
}

// checkTools rejects changes after which a service cannot be the tool of an MCP channel.
func (w *Writer) checkTools(c *endpoint.Call, changes []odb.Change) error {
	if !w.Tools.Affects(changes) {
		return nil
	}
	snap, err := w.Env.Newest(c.Context())
	if err != nil {
		return err
	}
	return w.Tools.Check(c.Context(), snap, changes, nil)
}
