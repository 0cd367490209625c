package outcomes

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// MailRun describes the run of an integration, whose targets pass a key with each mail.
type MailRun struct {
	ID      string
	Started time.Time
	Resumed bool                  // an earlier attempt has stored the run
	Record  RejectedRecord        // the input, if a rejected record is resent
	Prepare func(context.Context) // stores the run, so that a retry has the same keys
}

// RejectedRecord identifies a rejected record in the list of messages.
type RejectedRecord struct{ CID, Service string }

func (r RejectedRecord) ref() messageRef {
	return messageRef{Identity: digest(r.CID), CID: r.CID, Service: r.Service, Resend: true}
}

// trackedMails is what a tree of calls knows about its mails.
type trackedMails struct {
	run        *MailRun
	equal      map[string]int         // counts the mails of services by their content, and by their envelope
	unknown    map[string]bool        // the keys whose outcome the call has left or found unknown
	ofServices []string               // keys
	failed     map[string]*mailRecord // of services, by the digest of their content
	corrected  int                    // counts the mails that a correction has started
	ownMark    *odb.Once              // set if the call has created the mark of its correction
}

// hasForgotten reports whether a complete mail belongs to an earlier run with the same ID, whose progress has
// expired. The message then counts as a new one. r can be nil.
func (r *MailRun) hasForgotten(m *mailProgress) bool {
	return r != nil && m.Complete && m.Run == r.ID && !m.Started.Equal(r.Started)
}

func integrationMailKey(messageID string) string { return mailPrefix + digest(messageID) }

// BeginRun declares that the call runs an integration.
func (t *Tracker) BeginRun(run MailRun) { t.update(func() { t.mails.run = &run }) }

// currentRun returns nil unless the call runs an integration.
func (t *Tracker) currentRun() *MailRun {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.mails.run
}

// mailMessage returns what a decision about one of the call's mails resends.
func (t *Tracker) mailMessage() messageRef {
	if run := t.currentRun(); run != nil && run.Record.CID != "" {
		return run.Record.ref()
	}
	return t.message
}

// Mailed reports whether all recipients have an integration's mail. It fails while that is unknown.
func (t *Tracker) Mailed(ctx context.Context, messageID string) (bool, error) {
	if t == nil {
		return false, nil
	}
	o, err := t.readMail(ctx, integrationMailKey(messageID), t.currentRun())
	if err != nil {
		return false, err
	}
	if o.State == odb.OnceBegun || o.State == odb.OnceLost {
		return false, t.awaitMail(ctx, o)
	}
	return mailDetailsOf(o).Mail.Complete, nil
}

// HasUnknownMail reports whether a mail of a service on a connection has an unknown outcome.
func (t *Tracker) HasUnknownMail(ctx context.Context, serviceName, connection string) (found bool, err error) {
	if t == nil {
		return false, nil
	}
	_, err = t.ledger.eachUnknown(ctx, func(sender string, o odb.Once, d *details) {
		found = found || isMail(o.Key) && sender == serviceName && d.Connection == connection
	})
	return found, err
}

// AddRejected makes a record wait for an integration's incomplete mail: a decision resends it, and the list of
// recipients outlasts it. It fails if the mail was decided during the call, because nothing would resend the record.
func (t *Tracker) AddRejected(ctx context.Context, messageID string, record RejectedRecord) error {
	if t == nil {
		return nil
	}
	key := integrationMailKey(messageID)
	o := t.ledger.lookUp(ctx, key)
	if o.State == "" {
		return nil
	}
	wasUnknown := false
	t.update(func() { wasUnknown = t.mails.unknown[key] })
	if wasUnknown && o.State == odb.OnceDone {
		return errMailChanged()
	}
	d := detailsOf(o)
	d.Messages = []messageRef{record.ref()} // instead of the message, which does not fail
	o.Answer = d.encode()
	if !t.ledger.put(ctx, odb.OnceChange{To: o, Holders: []string{o.Holder}}, false) {
		return errMailChanged()
	}
	return nil
}
