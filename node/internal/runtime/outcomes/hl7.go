package outcomes

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// ExpectHL7 makes the call's HL7 messages use the record of a mail with this Message-ID. An empty ID ends that.
func (t *Tracker) ExpectHL7(messageID string) { t.update(func() { t.mails.hl7 = messageID }) }

// StartHL7Target marks the HL7 messages of the call's service as those of a target. Services that it invokes are unaffected.
func (t *Tracker) StartHL7Target(c *service.Call) {
	t.update(func() {
		if !slices.Contains(t.mails.hl7Targets, c.Service) {
			t.mails.hl7Targets = append(t.mails.hl7Targets, c.Service)
		}
	})
}

// IsHL7Target implements [mailoutcome.HL7Tracker].
func (t *Tracker) IsHL7Target(c *service.Call) (started bool) {
	t.update(func() { started = slices.Contains(t.mails.hl7Targets, c.Service) })
	return started
}

// RecordHL7 implements [mailoutcome.HL7Tracker].
func (t *Tracker) RecordHL7(ctx context.Context, c *service.Call, connection string, subject func() string) (mailoutcome.Record, error) {
	var id string
	t.update(func() { id = t.mails.hl7 })
	if id == "" {
		return nil, nil
	}
	if err := t.requireDecidedOriginal(ctx, connection); err != nil {
		return nil, err
	}
	return t.RecordMail(ctx, c, mailoutcome.Mail{Connection: connection, MessageID: id, Subject: subject(), Recipients: []string{mailoutcome.HL7Receiver}, HL7: true})
}

// requireDecidedOriginal fails a correction while the receiver may have the original, whose record has another ID.
func (t *Tracker) requireDecidedOriginal(ctx context.Context, connection string) error {
	if !t.isCorrection() {
		return nil
	}
	isOriginal := func(m messageRef) bool { return m.Identity == t.message.Identity || m.CID == t.message.CID }
	undecided := false
	_, err := t.ledger.eachUnknown(ctx, func(_ string, _ odb.Once, d *details) {
		isHL7 := d.Mail != nil && d.Mail.HL7 && d.Connection == connection
		undecided = undecided || isHL7 && slices.ContainsFunc(d.Messages, isOriginal)
	})
	if err != nil {
		return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether the receiver may have the original message: %v", err)
	}
	if undecided {
		return mailoutcome.UnknownHL7(connection)
	}
	return nil
}
