package outcomes

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// writeTime is how long a write counts as running if its node reports nothing.
const writeTime = time.Minute

// write is the record of one device write.
type write struct {
	odb.Once
	details details
	earlier bool // it is that of an earlier attempt
	matched bool // this attempt has reached it
	lost    bool // this attempt has received no response to it
}

func (w *write) unknown() bool { return w.State == odb.OnceBegun || w.State == odb.OnceLost }

func (w *write) unmatched() bool { return w.earlier && !w.matched && w.State == odb.OnceDone }

func (w *write) change(state odb.OnceState, otherHolders ...string) odb.OnceChange {
	w.State, w.Left, w.Answer = state, Forever, w.details.encode()
	if state == odb.OnceBegun {
		w.Left = writeTime
	}
	return odb.OnceChange{To: w.Once, Holders: append(otherHolders, w.Holder)}
}

// currentJournal returns the journal of the running ctx.once, or else that of the message. If several are
// running, a write can belong to any of them, so it must outlast each.
func (t *Tracker) currentJournal(ctx context.Context) *journal {
	if n := len(t.running); n == 1 || n > 1 && !slices.ContainsFunc(t.running, func(j *journal) bool { return !j.unrecorded }) {
		return t.running[0]
	}
	for _, j := range t.running {
		j.shared = true
	}
	return t.messageJournal(ctx)
}

func (t *Tracker) messageJournal(ctx context.Context) *journal {
	if t.origin == "" {
		t.identify(ctx)
		t.journal.origin, t.journal.batch = t.origin, t.batch()
	}
	return &t.journal
}

func (t *Tracker) newWrite(j *journal, to service.DeviceWrite) *write {
	s := t.store
	j.position++
	w := &write{
		Once: odb.Once{Holder: holder(s.cfg.Node, odb.NewID(), to.Service, t.root.CID)},
		details: details{
			At: s.cfg.Now(), Connection: to.Connection, Target: textlimit.Bytes(to.Target, maxSource), Messages: []messageRef{t.message},
			Journal: j.id(), Once: j.once, Batch: t.batch(), Position: j.position, State: j.state,
			Device: s.deviceID(to.Connection), Address: digest(to.Target), Code: digest(t.root.Version()),
		},
	}
	w.details.Keys = t.businessKeys()
	t.setValue(&w.details, to)
	if t.content != "" && j.once == "" {
		w.details.Content, w.details.Origin = t.content, t.origin
	}
	return w
}

// RecordWrite implements [service.Tracker].
func (t *Tracker) RecordWrite(ctx context.Context, to service.DeviceWrite) (func(service.WriteOutcome), error) {
	t.markBeforeWrite(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		return func(service.WriteOutcome) {}, nil
	}
	j := t.currentJournal(ctx)
	if j.blocked = t.blocked; j.blocked != nil {
		return nil, j.blocked
	}
	if j.unrecorded {
		return func(service.WriteOutcome) {}, nil
	}
	w := t.newWrite(j, to)
	taken := t.findEarlier(ctx, j, w)
	if t.resent && !j.complete {
		return nil, t.block(j, w, "cannot read the writes of earlier attempts; resend the message when the ODB is available")
	}
	if unknown := j.filter(func(e *write) bool { return e.earlier && e.unknown() }); len(unknown) > 0 {
		return nil, t.awaitDecision(ctx, j, unknown)
	}
	if slices.ContainsFunc(j.writes, func(e *write) bool { return e.details.Encrypted != nil }) {
		return nil, t.block(j, w, "cannot decrypt the writes of earlier attempts; start a node that has their key and resend the message, or discard it")
	}
	if send, err := t.replay(ctx, j, w); !send {
		return nil, err
	}
	if !taken {
		_, taken = t.store.active.LoadOrStore(w.Key, true)
	}
	if taken { // by another message with the same ID, so no resend may find this record
		w.Key, w.details.Messages = writePrefix+digest(w.Holder), nil
	}
	t.noteOrder(ctx, w)
	j.progressed = true
	j.writes = append(j.writes, w)
	if !t.store.put(ctx, w.change(odb.OnceBegun), true) { // another node has just started it
		w.earlier = true
		t.store.active.Delete(w.Key)
		return nil, t.blockOnUnknown(j, w)
	}
	return func(o service.WriteOutcome) { t.update(func() { t.finishWrite(ctx, w, o) }) }, nil
}

// findEarlier reads the records of earlier attempts, sets the key of w, and reports whether another
// message has that key.
func (t *Tracker) findEarlier(ctx context.Context, j *journal, w *write) (taken bool) {
	repeats := t.repeats || j.once != ""
	m := t.root.Message
	if repeats && j.position == 1 {
		t.load(ctx, j, t.resent || m != nil && m.Attempt > 1)
	}
	for {
		w.Key = j.freeKey(&w.details)
		before := t.store.lookUp(ctx, w.Key)
		if before.State == "" || !repeats {
			return before.State != ""
		}
		t.load(ctx, j, true)
		t.adopt(ctx, j, before, len(j.writes)+1)
		if j.has(w.Key) {
			continue
		}
		d := detailsOf(before) // without messages if the service has caught the error
		t.store.decrypt(ctx, &d)
		differs := d.Encrypted == nil && d.Value != w.details.Value
		if before.State != odb.OnceLost || !t.resent && differs {
			return true
		}
		j.writes = append(j.writes, &write{Once: before, details: d, earlier: true})
	}
}

// noteOrder warns on the unknown writes of this attempt that w follows them, as in a finally block.
func (t *Tracker) noteOrder(ctx context.Context, w *write) {
	for _, e := range t.allWrites() {
		w.details.AfterUnknown = w.details.AfterUnknown || e.lost
		if e.lost && e.details.Later == "" {
			e.details.Later = "the service continued after this write, starting with " + listWrites([]*write{w}) + ". Releasing sends it out of order"
			t.store.put(ctx, e.change(odb.OnceBegun), false)
		}
	}
}

// checkReturn returns why a call must fail although its service has succeeded.
func (t *Tracker) checkReturn(ctx context.Context) (err error) {
	t.update(func() {
		if err = t.blocked; err == nil && (t.resent || t.origin != "") {
			err = t.checkComplete(ctx, t.messageJournal(ctx))
		}
	})
	return err
}

// awaitDecision adds the message to the unknown writes of earlier attempts.
func (t *Tracker) awaitDecision(ctx context.Context, j *journal, unknown []*write) error {
	for _, w := range j.filter((*write).unmatched) {
		t.skip(ctx, w, &w.details)
	}
	for _, w := range unknown {
		// A new holder prevents a node that has lost its lease from deleting the record.
		r, previous := t.store.describe(w.Once), w.Holder
		w.Holder = holder(r.Node, odb.NewID(), r.Service, r.CID)
		w.details.addMessage(t.message)
		t.store.put(ctx, w.change(odb.OnceLost, previous), false)
	}
	return t.blockOnUnknown(j, unknown[0])
}

func (t *Tracker) blockOnUnknown(j *journal, w *write) error {
	return t.block(j, w, fmt.Sprintf("an earlier attempt to write to %s has an unknown outcome; see %s in signalbox once list --lost", w.details.Connection, w.Key))
}

// block rejects all further writes, and fails the call even if its service catches the error.
func (t *Tracker) block(j *journal, w *write, why string) error {
	err := service.Errorf(http.StatusFailedDependency, service.CodeOutgoing, "%s", why)
	err.Details = map[string]any{"connection": w.details.Connection, "sent": true}
	t.blocked, j.blocked = err, err
	t.root.BeginWrite(w.details.Connection) // never resolved, so the call is not retried
	return err
}

func (t *Tracker) finishWrite(ctx context.Context, w *write, o service.WriteOutcome) {
	switch o {
	case service.WriteExecuted:
		t.store.put(ctx, w.change(odb.OnceDone), false)
	case service.WriteNotExecuted:
		t.store.put(ctx, w.change(""), false)
	case service.WriteUnknown: // endWrites stores it, when the call's result is known
		w.lost = true
	}
}

// endWrites stores the unknown outcomes. Confirmed writes are retained only if the message waits for an
// operator or was resumed, or their ctx.once is incomplete; after any other failure, a retry writes again.
func (t *Tracker) endWrites(ctx context.Context, failed bool) {
	s := t.store
	writes := t.allWrites()
	t.markStable(ctx)
	waits := failed && (len(t.lost) > 0 || slices.ContainsFunc(writes, func(w *write) bool { return w.unknown() || w.earlier }))
	for _, w := range writes {
		switch {
		case w.State == odb.OnceBegun && !w.earlier:
			w.details.Keys = t.businessKeys()
			if !failed {
				w.details.Messages = nil
			}
			s.cfg.Log.WarnContext(ctx, "device write outcome is unknown", "key", w.Key, "connection", w.details.Connection, "cid", t.root.CID)
			s.put(ctx, w.change(odb.OnceLost), false)
		case w.State == odb.OnceDone && !waits && w.details.Once == "":
			s.put(ctx, deletion(w.Once), false)
		}
		if !w.earlier {
			s.active.Delete(w.Key)
		}
	}
	s.active.Delete(t.origin)
}
