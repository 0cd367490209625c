package topics

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// repeat stores a batch that its writer may have committed or may still commit, and sets the results of its
// requests. The IDs ensure that only the first transaction stores a message. It retries until the outcome is
// known or no publisher waits. late receives the writer's response, if that is still to come.
func (f *forwarder) repeat(batch forwardedBatch, requests []*writeRequest, late <-chan writerResponse) {
	unconfirmed := 1 // transactions that may have committed, or may still commit
	for {
		again := &writeRequest{publications: batch.Publications}
		f.m.storeLocally([]*writeRequest{again})
		if again.err == nil {
			f.conclude(batch, requests, again.outcomes, unconfirmed)
			return
		}
		if service.AsError(again.err).Code == CodeOutcomeUnknown {
			unconfirmed++
		}
		select {
		case response := <-late:
			if response.Result != resultUnknown {
				unconfirmed--
			}
			if response.Result == resultCommitted {
				f.conclude(batch, requests, response.Outcomes, unconfirmed)
				return
			}
		case <-time.After(retryPause):
		}
		if unconfirmed == 0 {
			setError(requests, again.err)
			return
		}
		if !slices.ContainsFunc(requests, (*writeRequest).isAwaited) {
			setError(requests, outcomeUnknownError(again.err))
			return
		}
	}
}

// conclude sets the results of a repeated batch from the outcomes of one transaction. unconfirmed is the number
// of its other transactions whose result is not known.
func (f *forwarder) conclude(batch forwardedBatch, requests []*writeRequest, outcomes []odb.Enqueued, unconfirmed int) {
	setOutcomes(requests, outcomes)
	if receipt := outcomes[len(requests)]; receipt.Duplicate {
		unconfirmed-- // one of them has committed
		f.restoreOutcomes(batch, requests)
	}
	for _, r := range requests {
		if unconfirmed > 0 && r.outcomes[0].Full != "" {
			r.err = outcomeUnknownError(errors.New("the backlog is full, but an earlier attempt may still store the message"))
		}
	}
}

// restoreOutcomes clears the duplicate flag of the messages that an unconfirmed transaction has stored.
// Their IDs were stored at the same instant as the receipt, and those of real duplicates were not.
func (f *forwarder) restoreOutcomes(batch forwardedBatch, requests []*writeRequest) {
	ctx, cancel := context.WithTimeout(context.Background(), f.m.cfg.ForwardWait)
	defer cancel()
	expiries, err := f.m.cfg.IDExpiries(ctx, batch.Publications)
	if err != nil {
		f.m.log.Warn("cannot read message IDs; new messages may be reported as duplicates", "error", err)
	}
	storedAt := func(i int) int64 { return expiries[i] - batch.Publications[i].Remember.Microseconds() }
	for i, r := range requests {
		generatedID := r.publications[0].ID == ""
		if generatedID || err == nil && storedAt(i) == storedAt(len(requests)) {
			r.outcomes[0].Duplicate = false
		}
	}
	f.m.wakeConsumers(batch.Publications) // the writer may have failed before it did
}
