package messagelog

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"sync"
	"time"
	"unique"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/messageapi"
)

// failureIndex holds this node's failures that may be unresolved, so that they can be counted without
// reading the log. Writes add to it. [Log.refreshFailures] loads older failures and removes resolved
// ones.
type failureIndex struct {
	mu         sync.Mutex
	byIdentity map[string]*failure

	refreshing sync.Mutex
	loadedTo   int64 // last local ID loaded, or MaxInt64 when done; guarded by refreshing
}

// failure is the last unsuccessful delivery of a message on this node.
type failure struct {
	id        int64
	last      lastAttempt
	origin    unique.Handle[origin]
	linked    *attemptLink // finds the message's other attempts; if nil, only a resend or discard can resolve it
	isResend  bool         // a resend whose original is on another node or has expired
	uncounted bool         // it is still being retried, or the message's other attempts are not checked yet
	nextCheck int64        // when its state is next checked, as a local ID (see firstIDAt)
	version   int          // incremented on each change, to detect one during a check
}

// lastAttempt identifies a message's newest unsuccessful attempt: the failed delivery, or a later
// resend that also failed. Its cause determines the message's failure group.
type lastAttempt struct {
	id    int64
	cause failureGroupID
}

// origin is the transport, channel and service through which a failed message arrived.
type origin struct{ transport, channel, service string }

// attemptLink holds the correlation ID and source ID by which a message's other attempts are found.
type attemptLink struct{ cid, source string }

const (
	// minRecheckInterval is the shortest time between two checks of whether a failure was resolved on another
	// node. The interval grows with the failure's age.
	minRecheckInterval = 2 * time.Second
	// maxRecheckInterval is the longest time between two checks of whether a failure was resolved.
	maxRecheckInterval = 30 * time.Second

	// maxRefreshTime limits how long one request spends updating the failure index. The next request continues
	// the update.
	maxRefreshTime = time.Second
	// maxRecheckTime is the part of maxRefreshTime that may be spent on routine checks of whether failures were
	// resolved.
	maxRecheckTime = 50 * time.Millisecond

	failureBatchSize = 5000
)

// observe updates the index with a stored attempt. localTag is this node's [nodeTag]. Attempts may be
// observed twice and in any order.
func (idx *failureIndex) observe(r *record, localTag string) {
	s := &r.summary
	if s.Transport == TransportWorkflow || s.OnlyReplies {
		return
	}
	shared := s.messageKey()
	needsNoResend := s.Resent != "" || isSendersToRetry(s.Transport, s.Service, s.Status)
	if !r.important || r.forwarded || shared == "" && needsNoResend {
		return
	}
	identity := cmp.Or(shared, formatID(r.id, localTag))
	needsAction := (r.outcome == outcomeFailed || r.outcome == outcomeRefused && !RepliesToSender(s.Transport)) && !s.Retrying && s.DeadLetterKey == ""
	var last lastAttempt
	if needsAction || r.outcome != outcomeDone && s.Resent != "" {
		last = lastAttempt{r.id, r.groupID()}
	}
	var next *failure
	if needsAction {
		next = &failure{id: r.id, origin: unique.Make(origin{s.Transport, s.Channel, s.Service}), isResend: s.Resent != "", uncounted: shared != ""}
	}
	idx.mu.Lock()
	defer idx.mu.Unlock()
	f := idx.byIdentity[identity]
	switch {
	case f == nil && next == nil:
		return
	case f == nil:
		f, idx.byIdentity[identity] = next, next
	case next != nil && !next.isResend && (f.isResend || next.id > f.id):
		next.linked, next.last = f.linked, f.last
		f, idx.byIdentity[identity] = next, next
	}
	if last.id > f.last.id {
		f.last = last
	}
	if f.linked == nil && shared != "" {
		f.linked = &attemptLink{r.cid, s.Source}
	}
	f.nextCheck, f.version = 0, f.version+1
}

// recheck makes the next [Log.refreshFailures] check the state of the message with the given identity.
func (idx *failureIndex) recheck(identity string) {
	idx.mu.Lock()
	defer idx.mu.Unlock()
	if f := idx.byIdentity[identity]; f != nil {
		f.nextCheck, f.version = 0, f.version+1
	}
}

// each calls visit for every unresolved failure in the index. visit must not retain f.
func (idx *failureIndex) each(visit func(f *failure)) {
	idx.mu.Lock()
	defer idx.mu.Unlock()
	for _, f := range idx.byIdentity {
		if !f.uncounted {
			visit(f)
		}
	}
}

// failureSnapshot is a copy of an entry of the failure index, so that the index need not be locked while the
// failure's state is checked.
type failureSnapshot struct {
	failure
	identity string
}

// failuresDueForCheck returns the failures whose state is due to be checked, changed failures first. It
// also drops the failures that are no longer stored or whose ID is below minID. nowID is the current
// time as a local ID (see [firstIDAt]).
func (idx *failureIndex) failuresDueForCheck(s *store, minID, nowID int64) (due []failureSnapshot) {
	idx.mu.Lock()
	oldest := max(minID, s.oldestFailedOrSlowID()) // under the lock, so that it covers every observed failure
	maps.DeleteFunc(idx.byIdentity, func(identity string, f *failure) bool {
		if f.id >= oldest && f.nextCheck <= nowID {
			due = append(due, failureSnapshot{*f, identity})
		}
		return f.id < oldest
	})
	idx.mu.Unlock()
	slices.SortFunc(due, func(a, b failureSnapshot) int {
		return cmp.Or(cmp.Compare(a.nextCheck, b.nextCheck), cmp.Compare(b.id, a.id))
	})
	return due
}

// setState applies the result of a check: it removes a resolved failure and schedules the next check
// of any other. It does nothing if the failure has changed since checked was copied.
func (idx *failureIndex) setState(checked failureSnapshot, state string, nowID int64) {
	idx.mu.Lock()
	defer idx.mu.Unlock()
	f := idx.byIdentity[checked.identity]
	switch {
	case f == nil || f.id != checked.id || f.version != checked.version:
	case state != messageapi.MessageFailed && state != messageapi.MessageRetrying:
		delete(idx.byIdentity, checked.identity)
	case f.linked == nil:
		f.nextCheck = math.MaxInt64
	default:
		wait := min(max((nowID-f.id)/4, minRecheckInterval.Microseconds()*idsPerMicrosecond), maxRecheckInterval.Microseconds()*idsPerMicrosecond)
		f.uncounted, f.nextCheck = state == messageapi.MessageRetrying, nowID+wait
	}
}

// refreshFailures brings the failure index up to date. partial is true if a time limit was reached while the
// index was still incomplete.
func (l *Log) refreshFailures(ctx context.Context) (partial bool, err error) {
	select {
	case <-l.opened:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	if l.flushIsDue() { // health checks call this constantly, and need no deferred record
		l.awaitFlush(ctx)
	}
	until := time.Now().Add(maxRefreshTime)
	l.failures.refreshing.Lock()
	defer l.failures.refreshing.Unlock()
	if err := l.loadFailures(ctx, until); err != nil {
		return false, err
	}
	var retained listQuery
	l.setIDRange(&retained)
	nowID, spent := firstIDAt(l.cfg.Now()), time.Duration(0)
	for part := range slices.Chunk(l.failures.failuresDueForCheck(l.store, retained.From, nowID), failureBatchSize) {
		linked, err := l.checkActionResults(part, nowID)
		if err != nil {
			return false, err
		}
		for round := range slices.Chunk(linked, historyBatchSize) {
			changed, start := round[0].nextCheck == 0, time.Now()
			if start.After(until) || !changed && spent > maxRecheckTime {
				return changed || l.failures.loadedTo != math.MaxInt64, nil
			}
			l.checkAttempts(ctx, round, nowID)
			spent += time.Since(start)
		}
	}
	return l.failures.loadedTo != math.MaxInt64, nil
}

// loadFailures adds the failures that were stored before the node started to the failure index, oldest
// first. It stops at the deadline, and the next call resumes.
func (l *Log) loadFailures(ctx context.Context, deadline time.Time) error {
	for l.failures.loadedTo != math.MaxInt64 && time.Now().Before(deadline) {
		q := listQuery{MessageQuery: messageapi.MessageQuery{Unresolved: true, Limit: failureBatchSize}, Oldest: true, From: l.failures.loadedTo + 1, To: math.MaxInt64}
		more, at, err := l.store.list(ctx, q, &matcher{}, func(r *record) { l.failures.observe(r, l.tag) })
		if err != nil {
			return err
		}
		l.failures.loadedTo = at
		if !more {
			l.failures.loadedTo = math.MaxInt64
		}
	}
	return nil
}

// oldestFailedOrSlowID returns the lowest message ID that is still stored in the tier of failed and slow
// messages, or math.MaxInt64 if the tier is empty.
func (s *store) oldestFailedOrSlowID() int64 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	oldest := int64(math.MaxInt64)
	for _, f := range s.segments {
		if f.tier == tierImportant {
			oldest = min(oldest, f.firstID)
		}
	}
	return oldest
}

// checkActionResults looks up the stored resend and discard results of failures, and updates the state of those
// that the results resolve or that have no other attempts. It returns the rest, for [Log.checkAttempts].
func (l *Log) checkActionResults(failures []failureSnapshot, nowID int64) (remaining []failureSnapshot, err error) {
	ids := make([]int64, len(failures))
	for i, c := range failures {
		ids[i] = c.id
	}
	results, err := l.store.actionResultsOf(ids...)
	if err != nil {
		return nil, err
	}
	for _, c := range failures {
		switch {
		case results[c.id].resolution() != nil:
			l.failures.setState(c, messageapi.MessageResolved, nowID)
		case c.linked == nil:
			l.failures.setState(c, messageapi.MessageFailed, nowID)
		default:
			remaining = append(remaining, c)
		}
	}
	return remaining, nil
}

// checkAttempts updates the state of indexed failures from their attempts on all nodes, by the same
// rules as the message list.
func (l *Log) checkAttempts(ctx context.Context, failures []failureSnapshot, nowID int64) {
	ctx, cancel := context.WithTimeout(ctx, maxRefreshTime)
	defer cancel()
	rows := make([]messageapi.Message, len(failures))
	for i, c := range failures {
		o := c.origin.Value()
		rows[i] = messageapi.Message{
			ID: formatID(c.id, l.tag), Identity: c.identity, CID: c.linked.cid, Source: c.linked.source, Transport: o.transport, Channel: o.channel, Outcome: outcomes[outcomeFailed],
		}
	}
	histories := l.setLifecycles(ctx, rows, listQuery{}, &api.Coverage{})
	for i, m := range rows {
		if h := histories[m.Identity]; h.last().ID != formatID(failures[i].last.id, l.tag) || hasDeadLetter(m, h) {
			m.State = "" // an attempt on another node or a dead letter represents the message
		}
		l.failures.setState(failures[i], m.State, nowID)
	}
}
