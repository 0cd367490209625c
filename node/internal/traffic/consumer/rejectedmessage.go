package consumer

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textfile"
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
	reason := textlimit.Bytes(strings.TrimPrefix(callErr.Message, s.location()+": "), maxReason)
	s.Only.Error, s.Valid = fmt.Sprintf("message %d: %s", s.FirstMessage, reason), 0
	s.Only.Message.Outgoing = detailOf(callErr, "connection").Str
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
	p.callErr = nil
	if p.lastTrace != nil {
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

// storeLeadingRejects saves a checkpoint for the rejected HL7 messages before the first valid record of s, and
// stores them, because s may fail.
func (b *batchCalls) storeLeadingRejects(ctx context.Context, s *readyBatch) error {
	if !b.completed.Unstored {
		return nil
	}
	b.m.records.WithLabelValues(b.channel.Name, "rejected").Add(float64(s.info.Rejected - b.completed.Rejected))
	b.completed.Position, b.completed.Rejected = s.End, s.info.Rejected
	if err := b.journal.save(b.completed); err != nil {
		return journalError(err)
	}
	return b.storeRejectedMessages(ctx)
}

// storeRejectedMessages turns the journal's new rejected HL7 messages into dead messages. A checkpoint must
// cover them, so that the file does not repeat them when it continues.
func (b *batchCalls) storeRejectedMessages(ctx context.Context) error {
	if !b.completed.Unstored {
		return nil
	}
	return b.storeRejectedFrom(ctx, b.completed.StoredTo)
}

// recoverRejectedMessages is storeRejectedMessages for a reopened journal. After an interruption, it also reports
// the stored messages that are still dead, because a crash loses the newest entries of the message log.
func (b *batchCalls) recoverRejectedMessages(ctx context.Context) error {
	if b.delivery.Stream.Interrupted && b.completed.StoredTo > 0 {
		return b.storeRejectedFrom(ctx, 0)
	}
	return b.storeRejectedMessages(ctx)
}

func (b *batchCalls) storeRejectedFrom(ctx context.Context, offset int64) error {
	err := b.journal.forEachLine(offset, func(line journalLine, end int64) error {
		if line.Reject == nil || line.Reject.Message == nil {
			return nil
		}
		stored := end <= b.completed.StoredTo
		if err := b.storeRejectedMessage(ctx, line.Reject, stored); err != nil || stored {
			return err
		}
		b.completed.StoredTo = end
		return b.journal.save(b.completed)
	})
	if err != nil {
		return service.Errorf(http.StatusInternalServerError, "file_failed", "cannot store the rejected messages: %v; check the free space and permissions of the failed folder", err)
	}
	b.completed.Unstored = false
	_ = b.journal.save(b.completed) // without it, an interruption only repeats this step
	return nil
}

// checkRestart fails a file that would start again while messages that it has skipped are still dead, because
// both could deliver them. Discarding them instead would lose those that an edit has removed from the file.
func (b *batchCalls) checkRestart(ctx context.Context) error {
	var dead []string
	err := b.journal.forEachLine(0, func(line journalLine, _ int64) error {
		if line.Reject == nil || line.Reject.Message == nil {
			return nil
		}
		return b.delivery.Stream.FailPart(ctx, rejectedPart(line.Reject, true), func(*connector.Delivery) []byte {
			dead = append(dead, fmt.Sprint(line.Reject.Message.Number))
			return nil
		})
	})
	if err != nil || len(dead) == 0 {
		return journalError(err)
	}
	const maxList = 200
	return service.Errorf(http.StatusBadRequest, "file_failed", "the file must start again because it or its channel has changed, "+
		"but its skipped messages (%s) are unresolved and could be delivered twice; "+
		"discard those that the file still contains, resolve the others, and resend the file", textlimit.Bytes(strings.Join(dead, ", "), maxList))
}

func rejectedPart(r *payload.Reject, stored bool) connector.Part {
	return connector.Part{Document: r.File, Number: r.Message.Number, Content: r.Message.File, Stored: stored}
}

// rejectionError returns the error of a rejected message that has a file of its own.
func rejectionError(r *payload.Reject) *service.Error {
	advice := ""
	if r.Message != nil && bytes.HasPrefix(textfile.TrimMark(r.Message.File), []byte{0x0b}) {
		advice = "; complete the message in the failed folder, and remove the leading byte 0B with which Signalbox has marked it"
	}
	return service.Errorf(http.StatusUnprocessableEntity, service.CodeInvalid, "%s%s", r, advice)
}

func (b *batchCalls) storeRejectedMessage(ctx context.Context, r *payload.Reject, stored bool) error {
	callErr := rejectionError(r)
	c := &service.Call{CID: trace.NewCID(), Service: b.channel.S.Service, Channel: b.channel.S.Transport}
	err := b.delivery.Stream.FailPart(ctx, rejectedPart(r, stored), func(d *connector.Delivery) []byte {
		c.Message = &service.Message{ID: d.ID, Source: b.channel.Name, Time: b.m.cfg.Now(), Meta: d.Meta, Attempt: 1, Batch: &service.Batch{Last: true}}
		return b.reportDead(b.newFailure(d, c.CID, callErr, 1), callErr)
	})
	if err != nil || c.Message == nil {
		return err
	}
	if e := b.m.cfg.Tracer.Begin(c.CID, time.Now()); e != nil {
		e.Transport, e.Channel, e.Source, e.Attempt, e.In = c.Channel, b.channel.Name, c.Message.ID, 1, int64(len(r.Message.File))
		e.Call, e.Service, e.Fault, e.Status = c, c.Service, callErr.Fault(), callErr.HTTPStatus()
		if r.Message.Outgoing != "" {
			e.End(e.Begin(trace.Root, trace.Outgoing, r.Message.Outgoing), e.Fault)
		}
		b.endTrace(e, false, false)
	}
	return nil
}
