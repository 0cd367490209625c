package channel

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	codeDeliveryRunning = "delivery_in_progress"      // 503
	codeNoDeduplication = "deduplication_unavailable" // 503

	claimPrefix = "webhook/"
	// claimTimeout limits the time to claim a delivery, and the time to record its outcome.
	claimTimeout = 10 * time.Second
	// deliveryRetryAfter is the Retry-After value for a delivery that cannot be claimed.
	deliveryRetryAfter = 5 * time.Second
)

// Deliveries is the part of the ODB that stores the claims on deliveries.
type Deliveries interface {
	odb.Onces
	// ListOnces returns the selected claims, including expired ones.
	ListOnces(ctx context.Context, q odb.OnceQuery) ([]odb.Once, error)
}

// invoke calls the service of a synchronous channel. If ok is false, it has already responded: the
// call failed, or the request repeats a signed delivery.
func (x *exchange) invoke(ctx context.Context) (out []byte, ok bool) {
	x.identify()
	var claim odb.Once
	if x.delivery.Key != "" {
		if claim, ok = x.claimDelivery(ctx); !ok {
			return nil, false
		}
	}
	out, err := x.m.invoker.Invoke(ctx, &x.call)
	if x.delivery.Key != "" {
		x.finishDelivery(ctx, claim, err == nil && x.call.Reply.Status < http.StatusBadRequest)
	}
	if err != nil {
		x.fail(x.serviceProblem(ctx, err))
	}
	return out, err == nil
}

// claimDelivery reserves the delivery for this request, or responds. The claim outlasts the call's
// deadline, so it needs no renewal.
func (x *exchange) claimDelivery(ctx context.Context) (odb.Once, bool) {
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), claimTimeout) // a disconnect must not orphan the claim
	defer cancel()
	holder := x.m.node + " " + odb.NewID()
	claim, err := x.m.deliveries.BeginOnce(limited, claimPrefix+x.delivery.Key, holder, x.e.timeout+claimTimeout, true)
	duplicate := claim.State == odb.OnceDone
	if err == nil && claim.Holder == holder {
		duplicate, err = x.m.backlog.HasDelivery(limited, x.e.id, x.delivery.Key) // the channel may have been asynchronous
		if err == nil && !duplicate {
			return claim, true
		}
		x.finishDelivery(ctx, claim, false)
	}
	x.skipDelivery(ctx, duplicate, err)
	return claim, false
}

// checkUnclaimed responds and returns false if the channel accepted the delivery while it was synchronous.
func (x *exchange) checkUnclaimed(ctx context.Context) bool {
	claims, err := x.m.deliveries.ListOnces(ctx, odb.OnceQuery{Key: claimPrefix + x.delivery.Key})
	if err == nil && (len(claims) == 0 || claims[0].Left <= 0) {
		return true
	}
	x.skipDelivery(ctx, err == nil && claims[0].State == odb.OnceDone, err)
	return false
}

// skipDelivery responds to a delivery that could not be checked, is a duplicate, or else is still running.
func (x *exchange) skipDelivery(ctx context.Context, duplicate bool, err error) {
	p := &problem.Doc{Status: http.StatusServiceUnavailable, RetryAfter: deliveryRetryAfter}
	switch {
	case err != nil:
		p.Code, p.Detail = codeNoDeduplication, "the delivery was not processed because duplicates cannot be detected now; try again later"
		x.traceError(p, err.Error())
		x.fail(p)
	case duplicate:
		x.acknowledgeDuplicate(ctx)
	default: // not acknowledged, because the running attempt may still fail
		p.Code, p.Detail = codeDeliveryRunning, "an earlier attempt of this delivery is still being processed; try again later"
		x.fail(p)
	}
}

func (x *exchange) acknowledgeDuplicate(ctx context.Context) {
	x.capture = nil
	out, _ := json.Marshal(topicapi.Published{ID: x.delivery.Key, Duplicate: true}) // a string and a boolean
	if x.noted != nil {
		x.noted.Output = out
	}
	reply := &x.call.Reply
	reply.Raw, reply.ContentType = out, jsonType[0] // regardless of Accept
	if x.e.spec.Async {
		reply.Status = http.StatusAccepted
	}
	if x.soap != nil {
		reply.Status, reply.Raw, reply.ContentType = http.StatusAccepted, []byte{}, x.soap.version.ContentType("")
	}
	x.answer(ctx, out)
}

// finishDelivery records a success, or releases the claim for the sender's next attempt. An ODB
// error does not change the response, because that would make the sender repeat a success.
func (x *exchange) finishDelivery(ctx context.Context, claim odb.Once, succeeded bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), claimTimeout)
	defer cancel()
	claim.Answer = []byte("null")
	for {
		var err error
		if succeeded {
			err = x.m.deliveries.EndOnce(ctx, claim, x.delivery.Window)
		} else {
			err = x.m.deliveries.DropOnce(ctx, claim)
		}
		if err == nil {
			return
		}
		if odb.KindOf(err) != odb.Unavailable || !backoff.Sleep(ctx, 200*time.Millisecond) {
			x.m.log.ErrorContext(ctx, "cannot record the outcome of a webhook; a repeated delivery will be processed",
				"channel", x.e.name, "cid", x.call.CID, "key", claim.Key, "succeeded", succeeded, "error", err)
			return
		}
	}
}
