package consumer

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// isRejection reports whether an error is a final verdict on a message's content, such as an HL7 AE.
func isRejection(e *service.Error) bool {
	return e != nil && e.HTTPStatus() == http.StatusUnprocessableEntity && !e.Unconfirmed()
}

func (b *batchCalls) skipsRejections() bool {
	return b.channel.S.File.BadRecords == "reject" && b.channel.S.File.Batch == 1
}

// skipRejected records the HL7 message of a failed call as a bad record, if the channel permits that. It
// reports whether the sequence can advance.
func skipRejected(ctx context.Context, sequence callSequence, callErr *service.Error) bool {
	b := batchesOf(sequence)
	if b == nil || b.loadErr != nil || !b.skipsRejections() || !isRejection(callErr) {
		return false
	}
	s := b.current
	if s == nil || s.Only == nil {
		return false
	}
	const maxReason = 1000
	s.Only.Error, s.Valid = textlimit.Bytes(callErr.Message, maxReason), 0
	s.info.Rejected++
	for _, next := range b.ahead {
		if next.early == nil {
			next.info.Rejected++
		} else {
			next.late++
		}
	}
	err := b.recordRejects([]payload.Reject{*s.Only})
	if err == nil {
		err = b.finishFile(ctx, s)
	}
	if err != nil {
		b.log.Warn("cannot skip a rejected message", "message", b.delivery.ID, "error", err)
		b.close() // the next attempt continues from the journal
	}
	return err == nil
}

// skipRejected also clears the failure of the attempt, which the rejects file reports instead.
func (p *processor) skipRejected(ctx context.Context) bool {
	if !skipRejected(ctx, p.sequence, p.callErr) {
		return false
	}
	if p.callErr = nil; p.lastTrace != nil {
		p.lastTrace.Fault, p.lastTrace.Status = trace.Fault{}, http.StatusOK
	}
	return true
}
