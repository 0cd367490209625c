package outcomes

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// isDecision reports whether the record is an operator's decision that no attempt has applied yet.
func (d *details) isDecision() bool { return d.Held != "" || d.Send }

// pending returns the executed writes of earlier attempts that this one has not reached, in order.
func (j *journal) pending() []*write {
	all := j.filter(func(w *write) bool { return w.unmatched() && !w.details.Omitted && !w.details.isDecision() })
	slices.SortFunc(all, func(v, w *write) int {
		a, b := &v.details, &w.details
		return cmp.Or(b.Run-a.Run, cmp.Or(a.Position, math.MaxInt)-cmp.Or(b.Position, math.MaxInt), a.At.Compare(b.At))
	})
	return all
}

func (j *journal) decisions() []*write {
	return j.filter(func(w *write) bool { return w.unmatched() && w.details.isDecision() && !w.details.AtEnd })
}

func (w *write) equal(earlier *write) bool { return earlier.details.sameWrite(&w.details) }

func (d *details) samePlace(now *details) bool {
	return d.Position == now.Position && (d.State == now.State || d.Stable)
}

// decides reports whether a decision can only refer to now.
func (d *details) decides(now *details) bool {
	samePlace := d.samePlace(now)
	if d.sameWrite(now) {
		return samePlace || !d.Repeated
	}
	if d.Held != "" {
		return d.decidedAnyValue(now)
	}
	return samePlace && d.sameAddress(now)
}

// certain reports whether w can only be the first of the pending writes.
func (j *journal) certain(w *write, pending []*write) bool {
	next := &pending[0].details
	switch {
	case !w.equal(pending[0]) && !next.decidedAnyValue(&w.details):
		return false
	case !next.Confirmed && slices.ContainsFunc(pending, func(p *write) bool { return p.details.AfterUnknown }):
		return false // an error handler may have reversed it
	case next.State == w.details.State:
		return true
	}
	// The service has read other data, so it may have started further on, but not past the write that was held.
	return slices.ContainsFunc(j.decisions(), func(held *write) bool {
		d := &held.details
		precedes := d.Held != "" && d.Run == next.Run && next.Position == w.details.Position
		return precedes && (d.Stable || !w.equal(held))
	})
}

func (d *details) decidedAnyValue(now *details) bool {
	return d.AnyValue && d.Position == now.Position && d.Code == now.Code && d.sameAddress(now)
}

// replay compares w with the earlier attempts, and reports whether it must be sent. In doubt, an operator decides.
func (t *Tracker) replay(ctx context.Context, j *journal, w *write) (send bool, err error) {
	j.reach(w)
	for _, decided := range j.decisions() {
		if decided.details.decides(&w.details) {
			return t.apply(ctx, j, w, decided), nil
		}
	}
	pending := j.pending()
	if len(pending) > 0 && j.certain(w, pending) {
		t.skip(ctx, pending[0], &w.details)
		return false, nil
	}
	omitted := j.filter(func(e *write) bool { return e.unmatched() && e.details.Omitted && w.equal(e) })
	if open := slices.Concat(pending, omitted, t.bypassed(j)); len(open) > 0 {
		return false, t.holdBack(ctx, j, w, open)
	}
	if i := slices.IndexFunc(j.decisions(), w.equal); i >= 0 { // no executed write is left that it could be
		return t.apply(ctx, j, w, j.decisions()[i]), nil
	}
	return true, nil
}

// reach adds w to the writes of this attempt.
func (j *journal) reach(w *write) {
	if j.run == 0 {
		j.run = 1
		for _, e := range j.writes {
			j.run = max(j.run, e.details.Run+1)
		}
	}
	w.details.Run, w.details.Repeated = j.run, slices.ContainsFunc(j.reached, w.equal)
	j.reached = append(j.reached, w)
}

// apply executes a decision about w, and reports whether w must be sent.
func (t *Tracker) apply(ctx context.Context, j *journal, w, decided *write) (send bool) {
	d := &decided.details
	for _, p := range j.pending() {
		if p.details.Run == d.Run && p.details.Position < d.Position {
			t.omit(ctx, p)
		}
	}
	// A service that stores its progress before it writes may have passed the decided write.
	d.Doubtful = d.Doubtful || j.changedFirst && d.State != w.details.State
	w.details.Doubtful = d.Doubtful
	if d.Send {
		w.details.Confirmed, w.details.AnyValue = true, d.AnyValue
		t.advance(ctx, j, w)
		t.drop(ctx, j, decided)
		return true
	}
	// The decision replaces the first record that it can refer to.
	pending := j.pending()
	open := slices.Concat(pending, j.filter(func(e *write) bool { return e.unmatched() && e.details.Omitted }), t.bypassed(j))
	i := slices.IndexFunc(open, func(e *write) bool { return w.equal(e) && !e.details.Send })
	d.Held, d.Confirmed = "", true
	t.skip(ctx, decided, &w.details)
	if i < 0 && len(pending) > 0 && pending[0].details.Target == d.Target {
		i = 0
	}
	if i >= 0 {
		t.drop(ctx, j, open[i])
	}
	if i > 0 && i < len(pending) {
		t.omit(ctx, pending[:i]...)
	}
	return false
}

// advance deletes the records that precede a released write. Nothing is known to precede it if the code has
// changed, or the service has continued after an unknown outcome.
func (t *Tracker) advance(ctx context.Context, j *journal, w *write) {
	for _, other := range t.bypassed(j) {
		if other.details.Send && w.equal(other) {
			t.drop(ctx, j, other)
		}
	}
	pending := j.pending()
	if n := len(pending); n > 0 && !w.equal(pending[n-1]) {
		return
	}
	left := j.filter(func(e *write) bool { return e.unmatched() && !e.details.isDecision() })
	if !slices.ContainsFunc(left, func(e *write) bool {
		return e.details.AfterUnknown || e.details.Doubtful || e.details.Code != w.details.Code
	}) {
		t.drop(ctx, j, left...)
	} else if len(pending) == 1 {
		t.omit(ctx, pending...)
	}
}

func (t *Tracker) omit(ctx context.Context, writes ...*write) {
	for _, w := range writes {
		w.details.Omitted = true
		t.store.put(ctx, w.change(odb.OnceDone), false)
	}
}

func (t *Tracker) drop(ctx context.Context, j *journal, writes ...*write) {
	for _, w := range writes {
		t.store.put(ctx, w.change(""), false)
		for _, same := range slices.Concat(t.allWrites(), j.others, t.journal.others) {
			if same.Key == w.Key {
				same.State = ""
			}
		}
	}
}

func (t *Tracker) skip(ctx context.Context, w *write, now *details) {
	d := &w.details
	w.matched, d.Run, d.Position, d.State = true, now.Run, now.Position, now.State
	d.addMessage(t.message) // a redelivery can have new IDs
	t.store.put(ctx, w.change(odb.OnceDone), false)
}

// holdBack lists a write that may be one of the open records, for an operator to decide.
func (t *Tracker) holdBack(ctx context.Context, j *journal, w *write, open []*write) error {
	if i := slices.IndexFunc(t.allWrites(), func(e *write) bool { return e.lost }); i >= 0 { // that decision comes first
		return t.blockOnUnknown(j, t.allWrites()[i])
	}
	d := &w.details
	d.Held = fmt.Sprintf("the resumed call stopped before its write %d, which may repeat an earlier one. Recorded and not yet matched: %s. "+
		"Settle it if the device already has this write; release it to send it now, after those", d.Position, listWrites(open))
	for _, decided := range j.decisions() {
		e := &decided.details
		samePlace := e.Held != "" && e.samePlace(d) && e.sameAddress(d)
		d.AnyValue = d.AnyValue || samePlace && e.Code == d.Code
		if samePlace || w.equal(decided) {
			t.drop(ctx, j, decided) // the new decision replaces it
		}
	}
	if d.AnyValue {
		d.Held += ". Its value changes with each attempt, so the decision applies to any value"
	}
	return t.ask(ctx, j, w, "stopped before a write")
}

func (t *Tracker) ask(ctx context.Context, j *journal, w *write, what string) error {
	w.Key = writePrefix + digest(w.Holder)
	j.writes = append(j.writes, w)
	t.store.put(ctx, w.change(odb.OnceLost), true)
	// With this wording, the invoker appends no advice of its own.
	return t.block(j, w, "the resumed call "+what+"; an earlier attempt may have executed the write, so check the device, then settle or release the unknown outcome "+w.Key)
}

// checkComplete returns an error if a successful attempt has not reached every recorded or released write.
func (t *Tracker) checkComplete(ctx context.Context, j *journal) error {
	if j.position == 0 && t.resent && t.store.hasDevices.Load() {
		t.load(ctx, j, true)
	}
	if unknown := j.filter(func(e *write) bool { return e.earlier && e.unknown() }); len(unknown) > 0 {
		return t.awaitDecision(ctx, j, unknown)
	}
	open := append(slices.DeleteFunc(j.decisions(), func(w *write) bool { return !w.details.Send }), j.pending()...)
	open = append(open, j.filter(func(w *write) bool { return w.details.Doubtful && w.State != "" && !slices.Contains(open, w) })...)
	if len(open) == 0 || slices.ContainsFunc(j.writes, func(w *write) bool { return w.details.AtEnd }) {
		return nil
	}
	w := &write{Once: odb.Once{Holder: Holder(t.store.cfg.Node, t.root)}, details: open[0].details}
	d := &w.details
	d.At, d.AtEnd, d.Send = t.store.cfg.Now(), true, false
	d.addMessage(t.message)
	d.Held = "the resumed call ended, but may have omitted: " + listWrites(open) + ". Settle it if the device needs no more writes; release it to run the service again"
	return t.ask(ctx, j, w, "may have omitted a write")
}

func listWrites(writes []*write) string {
	var texts []string
	for _, w := range writes[max(len(writes)-maxListed, 0):] {
		d := &w.details
		text := d.Connection + " " + d.Target + " = " + cmp.Or(d.Text, "?")
		if d.Send {
			text += " (not sent)"
		}
		texts = append(texts, text)
	}
	if len(writes) > maxListed {
		texts[0] = "…"
	}
	return strings.Join(texts, "; ")
}
