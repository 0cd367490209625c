package ledger

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb/message"
)

var laterInterrupted = message.Template{
	Code: "later_input_interrupted",
	Text: "later input was interrupted, so the keys that it has written are not known yet; try again when it has continued, or in five minutes",
}

// A file or job logs the keys of a batch after it has written them. If its node fails in between, the log lacks those
// keys until that input continues, so older input waits for that.

// continuationWait limits that wait. The interrupted input may have been discarded.
const continuationWait = 5 * time.Minute

// unloggedBatch describes the file or job that is running or was interrupted while the integration had a watch.
type unloggedBatch struct {
	Age     int64     `json:"age"`
	Awaited time.Time `json:"awaited,omitzero"` // since when older input has waited for it
}

// awaitInterrupted fails if an attempt could overwrite the batch of an interrupted input. The attempt has its turn.
func (t *tenure) awaitInterrupted(ctx context.Context, a *attempt) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	batch, now := t.stored.Unlogged, t.ledger.cfg.Now()
	isSentAnyway := a.control.Resend != nil && !a.control.Resend.SkipOutdated
	switch {
	case batch.Age <= a.read.UnixMicro(), a.Done, isSentAnyway:
		return nil
	case batch.Awaited.IsZero():
		if err := t.storeUnlogged(ctx, unloggedBatch{Age: batch.Age, Awaited: now}); err != nil {
			return err
		}
	case now.Sub(batch.Awaited) > continuationWait:
		return t.replaceUnlogged(ctx, unloggedBatch{})
	}
	return service.ErrorWith(http.StatusServiceUnavailable, service.CodeBusy, laterInterrupted.New())
}

// beginBatches precedes the writes of an attempt that has its turn.
func (t *tenure) beginBatches(ctx context.Context, a *attempt) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	age := a.read.UnixMicro()
	a.continuesBatch = t.stored.Unlogged.Age == age && a.claim == nil
	if a.continuesBatch || !a.watched || !a.Bulk || a.claim != nil {
		return nil
	}
	return t.replaceUnlogged(ctx, unloggedBatch{Age: age})
}

// endBatches follows the last commit of an attempt. One that has failed without progress may not have reached the interrupted batch.
func (t *tenure) endBatches(ctx context.Context, a *attempt) {
	t.mu.Lock()
	defer t.mu.Unlock()
	isOwn := a.hasTurn && a.claim == nil && t.stored.Unlogged.Age == a.read.UnixMicro()
	hasLoggedAll := a.ended && (a.Done || !a.continuesBatch || a.control.HasProgress())
	if isOwn && hasLoggedAll && t.ledger.flushWritesOf(ctx, t.integration) == nil {
		_ = t.storeUnlogged(ctx, unloggedBatch{}) // otherwise it counts as interrupted
	}
}

// replaceUnlogged gives up on the interrupted input, if there is one. Older input is then possibly outdated. It requires t.mu.
func (t *tenure) replaceUnlogged(ctx context.Context, next unloggedBatch) error {
	if lost := t.stored.Unlogged.Age; lost != 0 {
		t.ledger.writes.buffer(t.integration, writes{unknownKey: {micros: lost}})
		if err := t.ledger.flushWritesOf(ctx, t.integration); err != nil {
			return unavailable(err)
		}
	}
	return t.storeUnlogged(ctx, next)
}

// storeUnlogged requires t.mu.
func (t *tenure) storeUnlogged(ctx context.Context, batch unloggedBatch) error {
	next := t.stored
	next.Unlogged = batch
	if err := t.store(ctx, next); err != nil {
		return unavailable(err)
	}
	return nil
}
