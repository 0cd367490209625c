package consumer

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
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

// skipRejected also clears the failure of the attempt, which the rejected message reports instead.
func (p *processor) skipRejected(ctx context.Context) bool {
	if !skipRejected(ctx, p.sequence, p.callErr) {
		return false
	}
	if p.callErr = nil; p.lastTrace != nil {
		p.lastTrace.Fault, p.lastTrace.Status = trace.Fault{}, http.StatusOK
	}
	return true
}

// rejectionAdvice returns the end of the error of a batch in which a message was rejected.
func (s *readyBatch) rejectionAdvice() string {
	const skip = "; to continue after such messages, set file.batch=1 and file.bad_records=reject"
	if s.FirstMessage == s.LastMessage {
		return skip + ", and resend the file"
	}
	return fmt.Sprintf("; a resend starts at message %d and repeats those of this batch that were accepted, "+
		"unless you first delete all accepted messages from the failed file%s", s.FirstMessage, skip)
}

// checkStorable fails the file at a message that was not read completely, because skipping would lose it.
func checkStorable(rejects []payload.Reject) error {
	for _, r := range rejects {
		if r.Message != nil && r.Message.File == nil {
			return service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%s, and resend the file", r)
		}
	}
	return nil
}

// storeRejectedMessages turns the rejected HL7 messages of a finished file into dead messages. It runs after
// the last checkpoint, so that no message can be resent both alone and with its file.
func (b *batchCalls) storeRejectedMessages(ctx context.Context) error {
	if !b.completed.Unstored {
		return nil
	}
	number := 0
	err := b.journal.forEachLine(func(line journalLine, _ int64) error {
		if line.Reject == nil || line.Reject.Message == nil {
			return nil
		}
		number++
		return b.storeRejectedMessage(ctx, number, line.Reject)
	})
	if err != nil {
		return service.Errorf(http.StatusInternalServerError, "file_failed", "cannot store the rejected messages: %v; check the free space and permissions of the failed folder", err)
	}
	b.completed.Unstored = false
	_ = b.journal.save(b.completed) // without it, an interruption only repeats this step
	return nil
}

func (b *batchCalls) storeRejectedMessage(ctx context.Context, number int, r *payload.Reject) error {
	callErr := service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, "%s", r)
	c := &service.Call{CID: trace.NewCID(), Service: b.channel.S.Service, Channel: b.channel.S.Transport}
	err := b.delivery.Stream.FailPart(ctx, number, r.Message.File, func(d *connector.Delivery) []byte {
		c.Message = &service.Message{ID: d.ID, Source: b.channel.Name, Time: b.m.cfg.Now(), Meta: d.Meta, Attempt: 1, Batch: &service.Batch{Last: true}}
		return b.reportDead(b.newFailure(d, c.CID, callErr, 1), callErr)
	})
	if err != nil {
		return err
	}
	if e := b.m.cfg.Tracer.Begin(c.CID, time.Now()); e != nil {
		e.Transport, e.Channel, e.Source, e.Attempt, e.In = c.Channel, b.channel.Name, c.Message.ID, 1, int64(len(r.Message.File))
		e.Call, e.Fault, e.Status = c, callErr.Fault(), callErr.HTTPStatus()
		b.endTrace(e, false, false)
	}
	return nil
}
