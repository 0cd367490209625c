package topics

import (
	"context"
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
		again := &writeRequest{publications: withoutLimits(batch.Publications)}
		f.m.storeLocally([]*writeRequest{again})
		if again.err == nil {
			f.conclude(batch, requests, again.outcomes)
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
			mayStoreMore := unconfirmed > 0 && slices.ContainsFunc(response.Outcomes, isFull)
			if response.Result == resultCommitted && !mayStoreMore {
				f.conclude(batch, requests, response.Outcomes)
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

// withoutLimits returns publications that a full queue accepts. A repetition must not reject a message, because
// an unconfirmed transaction could still store it.
func withoutLimits(publications []odb.Publication) []odb.Publication {
	unlimited := slices.Clone(publications)
	for i, p := range publications {
		unlimited[i].Queues = make([]odb.QueueLimit, len(p.Queues))
		for j, limit := range p.Queues {
			unlimited[i].Queues[j].Queue = limit.Queue
		}
	}
	return unlimited
}

func isFull(outcome odb.Enqueued) bool { return outcome.Full != "" }

// conclude sets the results of a repeated batch from the outcomes of one transaction.
func (f *forwarder) conclude(batch forwardedBatch, requests []*writeRequest, outcomes []odb.Enqueued) {
	setOutcomes(requests, outcomes)
	if receipt := outcomes[len(requests)]; receipt.Duplicate {
		f.restoreOutcomes(batch, requests)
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
