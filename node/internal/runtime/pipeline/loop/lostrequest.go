package loop

import (
	"slices"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
)

// lostRequest is a request that may have arrived, although it got no response.
type lostRequest struct {
	id     string // empty if one confirmation cannot cover it
	target string
	line   int
}

// requestID identifies the lost request of a record or of a result, by the ID of that.
func requestID(o *outlet, id string) string { return identify.Hash(o.identity.ID + " " + id)[:16] }

// noteLost follows a request for one result that got no response. The last request of a record gets the ID of that
// record, like its mark, because the next attempt may map other values.
func (d *delivery) noteLost(item *pipeline.Item, o *outlet, resultID string) {
	lost := lostRequest{target: o.Name, line: item.Line}
	switch {
	case o.HasKey(), o.Writer.Request.Batch != nil: // the former is safe to repeat; only a response shows what the latter has accepted
	case len(dueFor(o, []*pipeline.Item{item}).resultIDs) == 1:
		lost.id = requestID(o, item.ID)
	default:
		lost.id = requestID(o, resultID)
	}
	d.lost = append(d.lost, lost)
}

// withLostRequest names the request of a failure in its diagnosis, if it is the only one that may have arrived.
func (a *attempt) withLostRequest(err error) error {
	if !a.begun.MayConfirm || a.delivery == nil || !mayHaveArrived(err) {
		return err
	}
	lost := a.delivery.lost
	if len(lost) != 1 || lost[0].id == "" {
		return err
	}
	named := *pipeline.Failure(err)
	named.Diagnosis = named.Diagnosis.With("target", lost[0].target, "line", strconv.Itoa(lost[0].line), "request", lost[0].id)
	return &named
}

// markArrived marks the requests of a batch that an operator has confirmed. They get no response.
func (d *delivery) markArrived(items []*pipeline.Item, o *outlet) error {
	arrived := d.progress.begun.Arrived
	if len(arrived) == 0 {
		return nil
	}
	isOpen := func(id string) bool { return !slices.Contains(arrived, requestID(o, id)) }
	for _, item := range items {
		pending := dueFor(o, []*pipeline.Item{item}).resultIDs
		confirmed := pending
		if len(pending) != 1 || isOpen(item.ID) {
			confirmed = slices.DeleteFunc(slices.Clone(pending), isOpen)
		}
		for i, id := range confirmed {
			if err := d.markReceived(item, o, id, i == len(pending)-1); err != nil {
				return err
			}
		}
	}
	return nil
}
