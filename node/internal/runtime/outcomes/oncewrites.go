package outcomes

import (
	"context"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// partialWarning describes a ctx.once operation that was interrupted after a device write.
const partialWarning = "its function was interrupted after a device write. Releasing runs it again and skips only its recorded writes; settling omits its remaining writes"

// BeginOnce records the following device writes under a key of ctx.once, so that whichever message runs the
// function next skips them. With again, they are not recorded.
func (t *Tracker) BeginOnce(ctx context.Context, key string, again bool) {
	t.markBeforeWrite(ctx)
	t.update(func() {
		j := onceJournal(key)
		j.unrecorded, j.state = again, t.journal.state
		t.running, t.onces = append(t.running, j), append(t.onces, j)
	})
}

// EndOnce ends what BeginOnce has started. It returns an error if a write was held back, in which case the
// function has not completed.
func (t *Tracker) EndOnce(ctx context.Context, key string, succeeded, otherEffects bool) (err error) {
	t.update(func() {
		i := slices.IndexFunc(t.running, func(j *journal) bool { return j.once == key })
		if i < 0 {
			return
		}
		j := t.running[i]
		t.running, err = slices.Delete(t.running, i, i+1), j.blocked
		if j.shared {
			err = t.blocked
		}
		if succeeded && t.blocked == nil && !j.unrecorded {
			err = t.checkComplete(ctx, j)
		}
		p := progress{Shared: j.shared, Partial: slices.ContainsFunc(j.writes, func(w *write) bool { return w.State != "" })}
		if unknown := j.filter((*write).unknown); len(unknown) == 1 && !otherEffects && !j.shared {
			p.Write = unknown[0].Key
		}
		t.progress[key] = p
	})
	return err
}

// Completed deletes the confirmed writes of an operation whose result is stored.
func (t *Tracker) Completed(ctx context.Context, key string) {
	t.update(func() {
		for _, j := range t.onces {
			if j.once != key {
				continue
			}
			for _, w := range j.writes {
				w.details.Once, w.details.Journal = "", closedJournal
				if w.State == odb.OnceDone {
					t.store.put(ctx, w.change(""), false)
				}
			}
		}
	})
}

// progress says how far an interrupted function of ctx.once has got.
type progress struct {
	Partial bool `json:"partial,omitempty"` // it has recorded device writes
	Shared  bool `json:"shared,omitempty"`  // see [journal.shared]
	// Write is the key of its one unknown write, if it had no effects except device writes. That record
	// is listed and decided instead.
	Write string `json:"write,omitempty"`
}

// resumeOnce adds to a decision about a write the release of its operation, if that repeats nothing.
func (s *Store) resumeOnce(ctx context.Context, out *Decision, key string) ([]odb.OnceChange, error) {
	if key == "" {
		return nil, nil
	}
	o, err := s.get(ctx, key)
	d, to := detailsOf(o), o
	switch {
	case err != nil, o.State == "", o.State == odb.OnceDone:
		return nil, err
	case d.Write == out.key:
		out.waiting, out.inOnce, to = slices.Concat(out.waiting, d.Messages), true, s.decided(o)
	default:
		key := s.describe(o).Key
		out.waiting = nil
		out.note = notice(base.NewCause(base.CausePartOfOnce, "key", key), "the write is part of %s, which may have had other effects; decide that operation too", key)
		d.Partial = true
		to.Answer = d.encode()
	}
	return []odb.OnceChange{{From: &o, To: to}}, nil
}

// writesOf returns the deletions of an operation's writes. The error is Conflict if one needs a decision.
func (s *Store) writesOf(ctx context.Context, op, key string) (deletions []odb.OnceChange, err error) {
	unknown := ""
	err = s.scan(ctx, writePrefix, "", func(o odb.Once) bool {
		if detailsOf(o).Once == key {
			deletions = append(deletions, deletion(o))
			if o.State != odb.OnceDone {
				unknown = o.Key
			}
		}
		return unknown == ""
	})
	if unknown != "" {
		err = odb.Errorf(odb.Conflict, op, key, "one of its device writes has an unknown outcome; decide %s first", unknown)
	}
	return deletions, err
}

// abandonWrites returns the changes with which settling o ends its device writes.
func (s *Store) abandonWrites(ctx context.Context, in outcomeapi.OnceDecision, o odb.Once) ([]odb.OnceChange, error) {
	deletions, err := s.writesOf(ctx, "settle", o.Key)
	d, to := detailsOf(o), o
	if warning := s.describe(o).Warning; err == nil && !in.Force && warning != "" {
		return nil, odb.Errorf(odb.Conflict, "settle", o.Key, "%s, and requires --force", warning)
	}
	if err != nil || in.Force || len(deletions) == 0 {
		return deletions, err
	}
	d.Partial = true // a crashed node has not stored that
	to.Answer = d.encode()
	if err := s.change(ctx, odb.OnceChange{From: &o, To: to}); err != nil {
		return nil, err
	}
	return nil, odb.Errorf(odb.Conflict, "settle", o.Key, "%s, and requires --force", partialWarning)
}

// decideWrite stores a decision about a device write.
func (s *Store) decideWrite(ctx context.Context, op string, in outcomeapi.OnceDecision, o odb.Once, happened bool) (Decision, error) {
	d, to := detailsOf(o), s.decided(o)
	out := Decision{Record: s.describe(o), store: s, key: o.Key, waiting: d.Messages}
	d.At, d.Send = s.cfg.Now(), !happened
	to.Left, to.Answer = Forever, d.encode()
	unordered := d.Run == 0 && d.Held == "" // an earlier release has stored it
	if unused := len(d.Messages) == 0 && d.Once == ""; unused || d.Send && (d.AtEnd || unordered) {
		to.State = ""
	}
	changes, err := s.resumeOnce(ctx, &out, d.Once)
	if err != nil {
		return Decision{}, err
	}
	if d.Send && d.Held == "" && to.State != "" { // under its own key, an earlier release would skip the write
		released := to
		released.Key, to.State = writePrefix+digest(to.Holder), ""
		changes = append(changes, odb.OnceChange{To: released})
	}
	return out, s.commit(ctx, op, in, o, append(changes, odb.OnceChange{From: &o, To: to}))
}
