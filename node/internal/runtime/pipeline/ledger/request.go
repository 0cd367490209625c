package ledger

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/lb/front"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	retryWindow    = 24 * time.Hour // in which an identical request is a retry
	lateEntry      = time.Second    // after the arrival of its request
	maxRequestKeys = 200            // of one entry

	statusClientGone = 499
)

// request connects the attempts at a synchronous request: the first, the sender's identical retries, and resends.
// The lock of its progress guards it.
type request struct {
	fingerprint string // constant
	fromSender  bool   // it is no resend
	hasOwnID    bool   // see [service.Identity.Repeatable]
	arrived     time.Time
	senderWaits func() bool
	writtenKeys func() []uint64 // nil if entry has them
	deactivate  func()
	isAnnounced func() bool // ends [Ledger.announceIfSlow], and reports whether it has stored the entry

	// wasMissed reports whether the entry was stored so late that a retry on another node may have missed it. Its first
	// call, which follows that write, decides.
	wasMissed func() bool

	entry      requestEntry
	claimed    bool           // it continues the run of an earlier attempt
	overtaken  bool           // later input has written keys of that run, so it starts again
	renewed    bool           // later input may have done so, so the run continues as the newest
	unanswered bool           // the sender has received no success
	others     []requestEntry // of identical requests that are unanswered too
}

// isRetry reports whether a sender repeats a request for which it has received no success.
func (r *request) isRetry() bool { return r != nil && r.fromSender && r.claimed }

// isIdentified reports whether a sender has given the request an ID, so that a repetition is never another order.
func (r *request) isIdentified() bool { return r != nil && r.fromSender && r.hasOwnID }

// isAnonymous reports whether only its fingerprint leads a sender's retry to the run.
func (r *request) isAnonymous() bool { return r != nil && r.fromSender && !r.hasOwnID }

// isNew reports whether a request has a generated ID, and is known to repeat no identical one.
func (r *request) isNew() bool { return r.isAnonymous() && !r.claimed && !r.entry.Unchecked }

// isAbandoned reports whether the sender has stopped waiting.
func (r *request) isAbandoned() bool { return r != nil && r.fromSender && !r.senderWaits() }

func (r *request) isOvertaken() bool { return r != nil && r.overtaken }

func (r *request) isRenewed() bool { return r != nil && r.renewed }

// joinRequest gives the attempt at a synchronous request the run of the identical one that it repeats, if any.
func (l *Ledger) joinRequest(ctx context.Context, a *attempt) error {
	c := a.call
	if !isSynchronousRequest(c) {
		return nil
	}
	now := l.cfg.Now()
	r := &request{fromSender: c.RepeatID == "", hasOwnID: c.Identity.Repeatable, arrived: time.Now(), deactivate: func() {}, isAnnounced: func() bool { return false }}
	r.entry = requestEntry{Key: a.key, Service: c.Service, RequestID: c.Identity.ID, Started: now, Sent: now, Call: newRunID(), Node: l.cfg.Node, Unchecked: true}
	r.senderWaits = func() bool { return r.fromSender && !front.ClientGone(ctx) }
	r.wasMissed = sync.OnceValue(func() bool { return time.Since(r.arrived) > lateEntry && r.isAbandoned() && !l.cfg.Alone() })
	if r.fromSender {
		r.fingerprint = fingerprintOf(c)
	} else {
		if _, err := l.saveEarlierAttempt(ctx, a); err != nil {
			return unavailable(err)
		}
		var h header
		if _, err := l.read(ctx, progressCursor(a.integration), headerID(a.key), &h); err != nil {
			return unavailable(err)
		}
		r.fingerprint, r.unanswered = h.Request, true
		if h.ID == "" {
			return l.checkUnrecorded(ctx, a)
		}
	}
	if r.fingerprint == "" {
		return nil
	}
	a.request = r
	err := l.claimRun(ctx, a)
	if errors.Is(err, errRedundant) {
		return service.Errorf(statusClientGone, service.CodeCanceled, "%v", err)
	}
	c.AtEnd(func() { l.endRequest(context.WithoutCancel(ctx), a) })
	switch {
	case isHeldBack(err):
		return err
	case err != nil:
		return unavailable(err)
	case r.isRetry():
		a.key, a.formerKey, a.control.Redelivered = r.entry.Key, "", true
		c.Identity.ID, c.Identity.Repeatable = r.entry.RequestID, true
		a.linkMessage()
	case !r.claimed:
		r.deactivate = l.activate(r.fingerprint, &activeRequest{a.key, r.senderWaits, r.arrived})
		r.writtenKeys, r.isAnnounced = a.announcedKeys, l.announceIfSlow(ctx, a)
	}
	return nil
}

// linkMessage makes the attempts at a request one message, which the first success resolves.
func (a *attempt) linkMessage() {
	if e := a.call.Exchange; e != nil {
		e.Identity, e.Redelivered = "request:"+a.key, a.request.claimed
	}
}

// announcedKeys returns all keys that an attempt writes, or nil if they are not known or too many.
func (a *attempt) announcedKeys() []uint64 {
	if a.turn == nil {
		return nil
	}
	a.turn.queue.mu.Lock()
	defer a.turn.queue.mu.Unlock()
	if len(a.turn.keys) > maxRequestKeys {
		return nil
	}
	return slices.Collect(maps.Keys(a.turn.keys))
}

// checkOvertaken decides whether a retry is newer input instead, because its keys have had other values since. The
// attempt must have taken its turn. A request with its own ID is always the same input.
func (l *Ledger) checkOvertaken(ctx context.Context, a *attempt) error {
	r := a.request
	if !r.isRetry() || r.hasOwnID {
		return nil
	}
	if err := l.awaitKeys(ctx, a, nil); err != nil {
		return err
	}
	err := l.withWrites(ctx, a.integration, func(log *loadedWrites) {
		isLater := func(key uint64) bool {
			return log.writes[key].micros > r.entry.Age && log.writes[key].micros != r.entry.LateAge
		}
		hasLaterInput := log.latest > r.entry.Age
		r.overtaken = r.entry.Age == 0 || a.remembers && hasLaterInput || slices.ContainsFunc(r.entry.Keys, isLater)
		r.renewed = !r.overtaken && (isLater(unknownKey) || len(r.entry.Keys) == 0 && hasLaterInput)
	})
	if err != nil {
		return unavailable(err)
	}
	return nil
}

// endRequest runs last when the call ends. Unless the sender receives a success, it stores the run before the response,
// so that any node finds it for the retry.
func (l *Ledger) endRequest(ctx context.Context, a *attempt) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r, hasFailed, hasBegun := a.request, a.call.Failure() != nil, a.control.Resumes()
	defer r.deactivate()
	isAnnounced := r.isAnnounced()
	deleteEntry := func() {
		_ = l.writeInGroup(ctx, progressCursor(a.integration), []odb.CursorEntry{requestDeletion(r.fingerprint, a.key)})
	}
	if !hasFailed {
		l.noteDelivered(ctx, a)
	}
	if !hasFailed && r.senderWaits() {
		if (r.claimed || isAnnounced) && !a.stored { // no commit has deleted the entry
			deleteEntry()
		}
		return
	}
	r.unanswered, r.entry.Node = true, ""
	isInvalid := a.ended && !a.Done && !a.dirty && !a.stored
	mayHaveHeader := r.claimed || r.hasOwnID || !r.fromSender
	switch {
	case !hasBegun && r.claimed:
		_ = l.writeRequest(ctx, a, r.entry) // otherwise the next attempt asks this node
		return
	case !hasBegun && mayHaveHeader, isInvalid:
		if isAnnounced {
			deleteEntry()
		}
		return
	}
	if r.fromSender && hasFailed {
		a.linkMessage()
	}
	l.saveUnanswered(ctx, a)
}

// saveUnanswered stores a run whose call has ended, or leaves that to the background. The caller holds a.mu.
func (l *Ledger) saveUnanswered(ctx context.Context, a *attempt) {
	a.dirty = true
	err := l.saveWith(ctx, a.progress, l.writeInGroup)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err == nil {
		delete(l.unsaved, a.key)
	} else if len(l.unsaved) < maxUnsaved {
		l.unsaved[a.key] = a.progress
	}
}

// noteDelivered makes resends hold back the identical requests that a successful attempt has not continued.
func (l *Ledger) noteDelivered(ctx context.Context, a *attempt) {
	for _, other := range a.request.others {
		if !other.Delivered.IsZero() {
			continue
		}
		next := other
		next.Delivered = l.cfg.Now()
		if _, err := l.replaceRequest(ctx, a, other, func() requestEntry { return next }); err != nil {
			l.cfg.Log.WarnContext(ctx, "cannot record that an identical request was delivered", "integration", a.integration, "error", err)
		}
	}
}
