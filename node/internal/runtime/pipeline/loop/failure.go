package loop

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// fail stores the end of a failed attempt, and returns its error.
func (a *attempt) fail(cause error, input any) error {
	err := a.storeFailure(cause, input)
	// A final error must not hide that progress was lost, because only a retry can store it.
	if err != nil && reject.Is(cause) {
		return err
	}
	return cause
}

func (a *attempt) storeFailure(cause error, input any) error {
	final := reject.As(cause)
	if err := a.abandon(final != nil); err != nil {
		return err
	}
	end := &store.End{Failed: true, Error: a.run.Sentence(cause), Rejection: rejectionIn(a.run, cause)}
	end.Untouched = !a.progress.any && !a.begun.Resumed && !a.writeLog.anyUnconfirmed && !mayHaveArrived(cause)
	if final == nil {
		if failed := pipeline.Failure(cause); failed != nil {
			end.Diagnosis = failed.Diagnosis
		}
		return a.account.commit(store.Commit{End: end})
	}
	end.Records, end.Final = a.account.unlisted, final.Kind == reject.Unrecoverable
	end.Missing = final.Fields
	if final.Kind != reject.ShapeChanged {
		end.Missing = nil
		for _, record := range end.Records {
			end.Missing = union(end.Missing, record.Missing)
		}
	}
	return a.account.commit(store.Commit{End: end, Rejected: a.rejectAgain(input)})
}

// abandon accounts for the records that are unfinished. isFinal means that no retry follows.
func (a *attempt) abandon(isFinal bool) error {
	if a.mapper != nil && a.mapper.comparison != nil {
		if err := a.mapper.comparison.Abandon(); err != nil {
			return err
		}
	}
	if err := a.writeLog.endBatch(true, nil); err != nil {
		return err
	}
	open := a.open
	if !a.overlap.hasFailed() { // a batch that was read during a failed write counts as unread
		open, a.ahead = slices.Concat(open, a.backlog.take(), a.ahead), nil
	}
	for _, item := range open {
		if !isFinal || a.delivery.waits(item) {
			item.Problem = nil // the next attempt decides
		}
	}
	if err := a.account.abandon(open); err != nil {
		return err
	}
	if err := a.account.settleCollected(false); err != nil || len(a.in.Keys) == 0 || a.nextBatch == nil {
		return err
	}
	// These only record business keys, and the first error is the one to report.
	_ = a.delivery.abandon(a.abandonDeferred) //nolint:errcheck // see above
	if isFinal && !a.run.IsJob {
		_ = a.abandonUnread() //nolint:errcheck // see above
	}
	return nil
}

func (a *attempt) abandonDeferred(items []*pipeline.Item) error {
	if err := a.account.abandon(items); err != nil {
		return err
	}
	return a.account.commit(store.Commit{})
}

// abandonUnread reads the rest of a failed message, so that a search finds its business keys.
func (a *attempt) abandonUnread() error {
	if len(a.ahead) > 0 {
		a.mapper.read -= len(a.ahead)
		if err := a.abandonRecords(mapped(a.ahead, func(item *pipeline.Item) any { return item.Source })); err != nil {
			return err
		}
	}
	for batch, err, ok := a.nextBatch(); ok; batch, err, ok = a.nextBatch() {
		if err == nil {
			err = a.abandonRecords(batch.Records)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *attempt) abandonRecords(records []any) error {
	if err := a.account.commit(store.Commit{}); err != nil {
		return err
	}
	items, err := a.mapper.itemsOf(&pipeline.Batch{Records: records, IDs: []string{}}, nil)
	if err != nil {
		return err
	}
	return a.account.abandon(items)
}

// rejectAgain returns the rejection that replaces that of a resent record, if any.
func (a *attempt) rejectAgain(record any) []store.Rejection {
	resent := a.begun.Resend
	if resent == nil || len(a.account.unlisted) == 0 {
		return nil
	}
	again, state := a.account.unlisted[0], resent.State
	if again.State.Leftovers != nil {
		state.Leftovers = merged(state.Leftovers, again.State.Leftovers)
	}
	state.Unconfirmed = state.Unconfirmed || again.State.Unconfirmed
	// A corrected group may have become several, whose progress differs. Their marks record it.
	if again.Count != a.mapper.read {
		again.Overwrites = nil
	}
	if again.Count != a.mapper.read || len(again.Delivered) == 0 {
		again.Delivered = resent.Delivered
	}
	again.ID, again.Record, again.Count = resent.ID, record, a.mapper.read
	again.Delivered, again.State = withLeftovers(again.Delivered, state), state
	return []store.Rejection{again}
}
