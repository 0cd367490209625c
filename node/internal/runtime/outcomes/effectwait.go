package outcomes

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/odb"
)

// Run describes the run of an integration.
type Run struct {
	ID      string
	Started time.Time
	Resumed bool                  // an earlier attempt has stored the run
	Record  RejectedRecord        // the input, if a rejected record is resent
	Prepare func(context.Context) // stores the run, so that a retry has the same keys
}

// RejectedRecord identifies a rejected record in the list of messages.
type RejectedRecord struct{ CID, Service string }

func (r RejectedRecord) ref() messageRef {
	return messageRef{Identity: digest(r.CID), CID: r.CID, Service: r.Service, Resend: true}
}

// trackedEffects is what a tree of calls knows about its effects.
type trackedEffects struct {
	run       *Run
	unknown   map[string]bool // the keys whose outcome the call has left or found unknown
	corrected int             // counts the intents of a correction
	ownMark   *odb.Once       // set if the call has created the mark of its correction
}

// Attempt says what a tree of calls is processing.
type Attempt struct {
	Identity string   // of the message; the same in all attempts and resends
	CID      string   // of a resend: that of the original
	Batch    []string // its position in a file, if any
	Repeats  bool     // an earlier call may have processed the message
	Retry    bool     // an earlier attempt at the message or job run has failed
	Step     bool     // it is a step of a workflow
	Run      *Run     // nil unless it runs an integration
}

// Attempt describes the call.
func (t *Tracker) Attempt() Attempt {
	t.mu.Lock()
	defer t.mu.Unlock()
	m := t.message
	return Attempt{Identity: m.Identity, CID: m.CID, Batch: t.batch(), Repeats: t.repeats, Retry: t.isRetry(), Step: m.Run != "", Run: t.effects.run}
}

func (t *Tracker) isRetry() bool {
	message, job := t.root.Message, t.root.Job
	return t.resent || message != nil && message.Attempt > 1 || job != nil && job.Attempt > 1
}

// BeginRun declares that the call runs an integration.
func (t *Tracker) BeginRun(run Run) { t.update(func() { t.effects.run = &run }) }

// waiter returns what a decision about one of the call's effects resends.
func (t *Tracker) waiter() messageRef {
	if run := t.Attempt().Run; run != nil && run.Record.CID != "" {
		return run.Record.ref()
	}
	return t.message
}

// Await lists an open effect as an unknown outcome, whose decision resends the call's message. The caller must then
// fail. The error means that the record has changed.
func (e *Effect) Await(ctx context.Context) error {
	previous := e.stored.Holder
	if e.stored.State == odb.OnceBegun { // a new holder fences a node that has lost its lease
		r := e.tracker.store.describe(e.stored)
		e.stored.Holder = holder(r.Node, odb.NewID(), r.Service, r.CID)
	}
	e.details.addMessage(e.tracker.waiter())
	e.stored.State, e.stored.Left, e.stored.Answer = odb.OnceLost, Forever, e.details.encode()
	if !e.tracker.store.put(ctx, odb.OnceChange{To: e.stored, Holders: []string{previous}}, false) {
		return errChanged()
	}
	e.noteUnknown()
	return nil
}

// PassTo makes a rejected record wait for the effect instead of the call's message, which does not fail. It fails if
// the effect was decided during the call, because nothing would resend the record.
func (e *Effect) PassTo(ctx context.Context, record RejectedRecord) error {
	if e.IsReported() && e.IsClosed() {
		return errChanged()
	}
	e.details.Messages = []messageRef{record.ref()}
	if !e.store(ctx, e.stored.State, e.stored.Left, "") {
		return errChanged()
	}
	return nil
}

// IsAwaitedBy reports whether matches accepts a message that waits for the effect; see [Attempt].
func (e *Effect) IsAwaitedBy(matches func(identity, cid string) bool) bool {
	return slices.ContainsFunc(e.details.Messages, func(m messageRef) bool { return matches(m.Identity, m.CID) })
}

// IsReported reports whether this call has left or found the outcome unknown.
func (e *Effect) IsReported() (reported bool) {
	e.tracker.update(func() { reported = e.tracker.effects.unknown[e.Key] })
	return reported
}

func (e *Effect) noteUnknown() { e.tracker.update(func() { e.tracker.effects.unknown[e.Key] = true }) }

// reportUnknownEffects informs an operator's resend that its call has left or found an unknown outcome.
func (t *Tracker) reportUnknownEffects(ctx context.Context) {
	if run := resumable.Of(ctx, t.root); run != nil && run.Resend != nil && len(t.effects.unknown) > 0 {
		run.Resend.Unconfirmed.Store(true)
	}
}
