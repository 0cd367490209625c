package outcomes

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// maxMailText is the length in bytes at which the recipients and the subject of a mail are truncated.
const maxMailText = 500

// mailProgress is the part of the details that says who has a mail. Recipients are digests.
type mailProgress struct {
	Accepted []string `json:"accepted,omitempty"`
	Sending  []string `json:"sending,omitempty"`  // those of the transaction without a confirmation
	Complete bool     `json:"complete,omitempty"` // both lists together are all recipients
	HL7      bool     `json:"hl7,omitempty"`      // it is an HL7 message

	Question *Question `json:"question,omitempty"` // set if it is an [Effect]

	Corrected string `json:"corrected,omitempty"` // the identity of the message whose correction is unconfirmed

	Origin  mailOrigin `json:"origin,omitzero"`   // of a service's mail
	Settled bool       `json:"settled,omitempty"` // only an operator has confirmed it
	Asked   bool       `json:"asked,omitempty"`   // see [mailRecord.askAgain]

	Succeeded string `json:"succeeded,omitempty"` // the queue entry whose call has succeeded; see [Tracker.endMails]

	Run     string    `json:"run,omitempty"` // see [MailRun]
	Started time.Time `json:"started,omitzero"`
}

// resolve ends the open transaction.
func (d *details) resolve(accepted bool) {
	if accepted {
		d.Mail.Accepted = append(d.Mail.Accepted, d.Mail.Sending...)
	}
	d.Mail.Sending, d.Mail.Complete = nil, d.Mail.Complete && accepted
	d.Mail.Corrected = ""
	d.confidential, d.Encrypted = confidential{}, nil
}

// mailDetailsOf is [detailsOf] with a Mail that is not nil.
func mailDetailsOf(o odb.Once) details {
	d := detailsOf(o)
	if d.Mail == nil {
		d.Mail = &mailProgress{}
	}
	return d
}

// mailRecord implements [mailoutcome.Record].
type mailRecord struct {
	odb.Once // State is empty until it is stored
	details  details
	tracker  *Tracker
	service  string
	mail     mailoutcome.Mail
	run      *MailRun   // nil for the mail of a service
	origin   mailOrigin // of a service's mail
	blocked  error      // why the call must not send it
}

// RecordMail implements [mailoutcome.Tracker].
func (t *Tracker) RecordMail(ctx context.Context, c *service.Call, m mailoutcome.Mail) (mailoutcome.Record, error) {
	var run *MailRun
	if m.Key != "" {
		run = t.currentRun()
	}
	if m.Key != "" && run == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "only the target of a running integration can pass an outcome key")
	}
	if m.HL7 {
		if err := t.requireDecidedOriginal(ctx, m.Connection); err != nil {
			return nil, err
		}
	}
	hasOwnRecord := t.message.Run != "" || t.InOnce()
	if run == nil && hasOwnRecord {
		return nil, nil
	}
	var r *mailRecord
	if run == nil {
		r = t.takeFailedMail(m)
	}
	if r == nil {
		r = &mailRecord{tracker: t, service: c.Service, mail: m, run: run}
		r.blocked = r.load(ctx)
	}
	if err := r.blocked; err != nil {
		r.Fail()
		return nil, err
	}
	r.mail = m // it can use another connection
	return r, nil
}

// takeFailedMail returns the record of an identical mail that has failed in this call, or nil.
func (t *Tracker) takeFailedMail(m mailoutcome.Mail) (r *mailRecord) {
	content := m.Digest()
	t.update(func() {
		r = t.mails.failed[content]
		delete(t.mails.failed, content)
	})
	return r
}

// Fail implements [mailoutcome.Record].
func (r *mailRecord) Fail() {
	if r.run != nil { // its key leads to the same record
		return
	}
	t, content := r.tracker, r.mail.Digest()
	t.update(func() {
		if other := t.mails.failed[content]; other == nil || other.blocked == nil {
			t.mails.failed[content] = r
		}
	})
}

// load sets the key, and reads what earlier attempts have stored. It fails if the mail must not be sent.
func (r *mailRecord) load(ctx context.Context) error {
	t := r.tracker
	r.Key = t.mailKey(r)
	earlier, err := t.readMail(ctx, r.Key, r.run)
	if err != nil {
		return err
	}
	if err := t.requireNoInterruptedCorrection(ctx); err != nil {
		return err
	}
	if r.run == nil && earlier.State == "" && t.usesMailGroup() {
		r.origin = t.originOf(r.mail)
		if earlier, err = t.findServiceMail(ctx, r); err != nil {
			return err
		}
	}
	switch {
	case r.run == nil && !t.repeats && earlier.State != "": // another message has the same ID
		r.Key = mailPrefix + digest(odb.NewID())
		earlier = odb.Once{}
	case earlier.State == odb.OnceBegun, earlier.State == odb.OnceLost:
		return t.awaitMail(ctx, earlier)
	case r.run == nil && earlier.State == "":
		if err := t.requireNoChangedMail(ctx, r); err != nil {
			return err
		}
	}
	r.Holder, r.State, r.details = earlier.Holder, earlier.State, mailDetailsOf(earlier)
	if r.run.hasForgotten(r.details.Mail) {
		r.details = mailDetailsOf(odb.Once{})
	}
	if r.run == nil {
		t.update(func() { t.mails.ofServices = append(t.mails.ofServices, r.Key) })
	}
	return nil
}

// mailKey identifies a service's mail by its content, because a retry may omit the mails that preceded it.
func (t *Tracker) mailKey(r *mailRecord) string {
	if r.run != nil {
		return integrationMailKey(r.mail.Key)
	}
	content := digest(t.message.Identity, strings.Join(t.batch(), " "), r.mail.Digest())
	equal := 0
	t.update(func() {
		equal = t.mails.equal[content]
		t.mails.equal[content]++
	})
	return mailPrefix + digest(content, strconv.Itoa(equal))
}

// readMail returns the record of a mail. Without the ODB, only a first attempt continues.
func (t *Tracker) readMail(ctx context.Context, key string, run *MailRun) (o odb.Once, err error) {
	l := t.ledger
	repeats := t.isRetry() || run != nil && run.Resumed
	if l.bypassODB.Load() && !repeats {
		return t.dropSucceeded(ctx, l.lookUp(ctx, key)), nil
	}
	err = l.briefly(ctx, func(ctx context.Context) error {
		if err := l.admitMailGroups(ctx); err != nil {
			return err
		}
		var err error
		o, err = l.read(ctx, key)
		return err
	})
	if err != nil && repeats {
		return o, errMailUnchecked(err)
	}
	if err != nil {
		o, _ = l.outbox.get(key)
	}
	return t.dropSucceeded(ctx, o), nil
}

func (l *Ledger) admitMailGroups(ctx context.Context) error {
	if l.cfg.AdmitMailGroups == nil {
		return nil
	}
	_, err := admitOnce(ctx, &l.groupsMails, l.cfg.AdmitMailGroups)
	return err
}

// awaitMail adds the call's message to a mail whose outcome is unknown, and returns the error for the call.
func (t *Tracker) awaitMail(ctx context.Context, o odb.Once) error {
	d, to := detailsOf(o), o
	if o.State == odb.OnceBegun { // a new holder fences a node that has lost its lease
		r := t.ledger.describe(o)
		to.Holder = holder(r.Node, odb.NewID(), r.Service, r.CID)
	}
	d.addMessage(t.mailMessage())
	to.State, to.Left, to.Answer = odb.OnceLost, forever, d.encode()
	if !t.ledger.put(ctx, odb.OnceChange{To: to, Holders: []string{o.Holder}}, false) {
		return errMailChanged()
	}
	t.update(func() { t.mails.unknown[o.Key] = true })
	if q := d.question(); q != nil {
		return errUndecided(d.Connection, *q)
	}
	if d.Mail != nil && d.Mail.HL7 {
		return mailoutcome.UnknownHL7(d.Connection)
	}
	return mailoutcome.Unknown(d.Connection)
}

// errMailChanged makes a message start again without using an attempt.
func errMailChanged() error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "an operator or another attempt has just changed the outcome of a mail or write")
}

func recipientDigest(key, recipient string) string {
	return digest(key, strings.ToLower(recipient))[:16]
}

// Has implements [mailoutcome.Record].
func (r *mailRecord) Has(recipient string) bool {
	accepted := r.details.Mail.Accepted
	return len(accepted) > 0 && slices.Contains(accepted, recipientDigest(r.Key, recipient))
}

// Begin implements [mailoutcome.Record].
func (r *mailRecord) Begin(ctx context.Context, to mailoutcome.Transaction) (func(service.WriteOutcome), error) {
	t, previous := r.tracker, r.Holder
	if err := t.announceMail(ctx); err != nil {
		return nil, err
	}
	if r.run != nil {
		r.run.Prepare(ctx)
	}
	r.describe(to)
	t.markCorrection(ctx, r.Key)
	r.Holder = holder(t.ledger.cfg.Node, odb.NewID(), r.service, t.root.CID)
	if !r.store(ctx, odb.OnceBegun, to.Wait+writeTime, previous) {
		r.blocked = errMailChanged()
		return nil, r.blocked
	}
	return func(o service.WriteOutcome) { r.finish(ctx, o) }, nil
}

// describe sets the details for a transaction. It stores content only if the message's settings allow that.
func (r *mailRecord) describe(to mailoutcome.Transaction) {
	t, d := r.tracker, &r.details
	d.At, d.Connection = t.ledger.cfg.Now(), r.mail.Connection
	d.Mail.HL7, d.Mail.Origin, d.Mail.Succeeded = r.mail.HL7, r.origin, ""
	d.addMessage(t.mailMessage())
	for _, recipient := range to.Recipients {
		d.Mail.Sending = append(d.Mail.Sending, recipientDigest(r.Key, recipient))
	}
	d.Mail.Complete = !slices.ContainsFunc(r.mail.Recipients, func(one string) bool { return !r.Has(one) && !slices.Contains(to.Recipients, one) })
	if r.run != nil {
		d.Mail.Run, d.Mail.Started = r.run.ID, r.run.Started
	} else {
		d.Keys = t.businessKeys()
	}
	t.ledger.setContentRule(d, t.root)
	t.noteCorrection(d)
	if !d.Hidden {
		mask := t.ledger.cfg.Secrets.Mask
		if !r.mail.HL7 {
			d.Recipients = textlimit.Bytes(mask(strings.Join(to.Recipients, ", ")), maxMailText)
		}
		d.Subject = textlimit.Bytes(mask(r.mail.Subject), maxMailText)
	}
}

func (r *mailRecord) store(ctx context.Context, state odb.OnceState, left time.Duration, previous string) bool {
	r.State, r.Left, r.Answer = state, left, r.details.encode()
	holders := []string{r.Holder}
	if previous != "" {
		holders = append(holders, previous)
	}
	return r.tracker.ledger.put(ctx, odb.OnceChange{To: r.Once, Holders: holders}, false)
}

func (r *mailRecord) finish(ctx context.Context, o service.WriteOutcome) {
	t := r.tracker
	if o == service.WriteUnknown {
		t.ledger.cfg.Log.WarnContext(ctx, "mail outcome is unknown", "key", r.Key, "connection", r.mail.Connection, "cid", t.root.CID)
		t.update(func() { t.mails.unknown[r.Key] = true })
		r.store(ctx, odb.OnceLost, forever, "")
		r.blocked = mailoutcome.Unknown(r.mail.Connection)
		return
	}
	r.details.resolve(o == service.WriteExecuted)
	state := odb.OnceDone
	if len(r.details.Mail.Accepted) == 0 {
		state = ""
	}
	r.store(ctx, state, forever, "")
}

// announceMail informs an operator's resend that a crash would now leave an unknown outcome.
func (t *Tracker) announceMail(ctx context.Context) (err error) {
	if run := resumable.Of(ctx, t.root); run != nil && run.Resend != nil && run.Resend.BeforeSend != nil {
		t.update(func() { err = run.Resend.BeforeSend(ctx) }) // so that none overlaps another, or follows the call's end
	}
	return err
}

// reportUnknownMails informs an operator's resend that its call has left or found an unknown outcome.
func (t *Tracker) reportUnknownMails(ctx context.Context) {
	if run := resumable.Of(ctx, t.root); run != nil && run.Resend != nil && len(t.mails.unknown) > 0 {
		run.Resend.Unconfirmed.Store(true)
	}
}
