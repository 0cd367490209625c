package tcp

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
)

// outcomeRecord follows a message that must not be repeated without an acknowledgement. It is nil for other messages.
type outcomeRecord struct {
	record  mailoutcome.Record
	link    *link
	end     func(service.WriteOutcome) // nil until the record is stored
	outcome service.WriteOutcome
}

// receiver is the only recipient in the record of a message. Its digest is stored.
const receiver = "receiver"

// recordOf returns the record of a message that has a key. It fails while the outcome of an earlier attempt is unknown.
func (l *link) recordOf(ctx context.Context, c *service.Call, key string, m hl7.Message) (*outcomeRecord, error) {
	tracker, ok := c.Tracker().(mailoutcome.Tracker)
	if !ok || key == "" {
		return nil, nil
	}
	subject := strings.Trim(textAt(m, "MSH-9.1")+"^"+textAt(m, "MSH-9.2"), "^") + " " + textAt(m, "MSH-10")
	record, err := tracker.RecordMail(ctx, c, mailoutcome.Mail{Connection: l.host.Name(), Key: key, Subject: subject, Recipients: []string{receiver}, HL7: true})
	if record == nil {
		return nil, err
	}
	return &outcomeRecord{record: record, link: l, outcome: service.WriteNotExecuted}, nil
}

// isDelivered reports whether the receiver or an operator has confirmed the message in an earlier attempt.
func (r *outcomeRecord) isDelivered() bool { return r != nil && r.record.Has(receiver) }

// begin must precede the first byte, which must not be sent after an error.
func (r *outcomeRecord) begin(ctx context.Context) (err error) {
	if r != nil {
		r.end, err = r.record.Begin(ctx, mailoutcome.Transaction{Recipients: []string{receiver}, Wait: 2 * r.link.spec.Timeout.Std()})
	}
	return err
}

func (r *outcomeRecord) set(outcome service.WriteOutcome) {
	if r != nil {
		r.outcome = outcome
	}
}

// finish stores the outcome, and returns the error of the call.
func (r *outcomeRecord) finish(err error) error {
	if r == nil || r.end == nil {
		return err
	}
	if err == nil {
		r.outcome = service.WriteExecuted
	}
	r.end(r.outcome)
	if r.outcome != service.WriteUnknown {
		return err
	}
	unknown := mailoutcome.UnknownHL7(r.link.host.Name())
	unknown.Cause = err
	return &connector.Seen{Down: true, Err: unknown}
}
