package topics

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	// forwardedBatchTTL is how long after its creation a writer may start to store a batch.
	forwardedBatchTTL = time.Minute
	// repeatWindow is how long the ODB remembers each ID of a forwarded batch at least. It far exceeds
	// forwardedBatchTTL, so that a late commit finds the IDs of the repetition.
	repeatWindow = 10 * time.Minute
)

// forwardedBatch is the request to a topic's writer. Storing it twice has the effect of storing it once.
type forwardedBatch struct {
	// Publications all have an ID. The last one is the receipt: it has no queues, so its only effect is that
	// the ODB remembers whether and when the batch was committed.
	Publications []odb.Publication `json:"publications"`
	Expires      time.Time         `json:"expires"` // by the cluster's clock
}

// newForwardedBatch returns the batch for requests of publishers. A message without a deduplication ID gets a
// random one, which is not the message's ID and therefore matches no other publication.
func newForwardedBatch(requests []*writeRequest, now time.Time) forwardedBatch {
	publications := append(publicationsOf(requests), odb.Publication{})
	for i := range publications {
		if p := &publications[i]; p.ID == "" {
			p.ID, p.Remember = odb.NewID(), repeatWindow
		}
	}
	return forwardedBatch{publications, now.Add(forwardedBatchTTL)}
}

// forwardResult says what a writer did with a batch.
type forwardResult string

const (
	resultCommitted forwardResult = "committed"
	resultDeclined  forwardResult = "declined" // not stored, because of the batch
	resultFailed    forwardResult = "failed"   // not stored, because of the writer
	resultUnknown   forwardResult = "unknown"
)

// forwardReply is the writer's response.
type forwardReply struct {
	Result   forwardResult  `json:"result"`
	Outcomes []odb.Enqueued `json:"outcomes,omitempty"` // one per publication, if they were committed
}

var errDeclined = errors.New("the forwarded batch has expired or repeats an ID")

// receive stores a batch in one transaction with those of other nodes. It never forwards it again.
func (f *forwarder) receive(ctx context.Context, batch forwardedBatch) forwardReply {
	outcomes, err := f.shared.write(ctx, &writeRequest{publications: batch.Publications, expires: batch.Expires})
	switch {
	case err == nil:
		return forwardReply{resultCommitted, outcomes}
	case errors.Is(err, errDeclined):
		return forwardReply{Result: resultDeclined}
	case service.AsError(err).Code == CodeOutcomeUnknown:
		return forwardReply{Result: resultUnknown}
	default:
		return forwardReply{Result: resultFailed}
	}
}

// admit selects the batches for the writer's next transaction. It declines one that has expired, and one with
// an ID that the transaction already has, because [forwarder.restoreOutcomes] could not tell which was first.
func (f *forwarder) admit(batches []*writeRequest) []batchPart {
	admitted := batchPart{store: f.m.storeLocally}
	declined := batchPart{store: decline}
	now, seen := f.m.cfg.Now(), idSet{}
	for _, r := range batches {
		if now.Before(r.expires) && seen.addAll(r.publications) {
			admitted.requests = append(admitted.requests, r)
		} else {
			declined.requests = append(declined.requests, r)
		}
	}
	return slices.DeleteFunc([]batchPart{admitted, declined}, func(p batchPart) bool { return len(p.requests) == 0 })
}

func decline(batches []*writeRequest) { setError(batches, errDeclined) }

// idSet holds deduplication IDs with their topics.
type idSet map[[2]string]bool

// addAll adds the IDs of publications, and reports whether all were new.
func (s idSet) addAll(publications []odb.Publication) bool {
	before := len(s)
	for _, p := range publications {
		s[[2]string{p.Topic, p.ID}] = true
	}
	return len(s) == before+len(publications)
}
