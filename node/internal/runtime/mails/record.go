package mails

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// record implements [mailoutcome.Record].
type record struct {
	effect  *outcomes.Effect
	tracker *Tracker
	service string
	mail    mailoutcome.Mail
	run     *outcomes.Run // nil for the mail of a service
	origin  origin        // of a service's mail
	blocked error         // why the call must not send it
}

// RecordMail implements [mailoutcome.Tracker].
func (t *Tracker) RecordMail(ctx context.Context, c *service.Call, m mailoutcome.Mail) (mailoutcome.Record, error) {
	var run *outcomes.Run
	if m.Key != "" {
		run = t.Attempt().Run
	}
	if m.Key != "" && run == nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "only the target of a running integration can pass an outcome key")
	}
	if m.HL7 {
		if err := t.requireDecidedOriginal(ctx, m.Connection); err != nil {
			return nil, err
		}
	}
	hasOwnRecord := t.Attempt().Step || t.InOnce()
	if run == nil && hasOwnRecord {
		return nil, nil
	}
	var r *record
	if run == nil {
		r = t.takeFailed(m)
	}
	if r == nil {
		r = &record{tracker: t, service: c.Service, mail: m, run: run}
		r.blocked = r.load(ctx)
	}
	if err := r.blocked; err != nil {
		r.Fail()
		return nil, err
	}
	r.mail = m // it can use another connection
	return r, nil
}

// takeFailed returns the record of an identical mail that has failed in this call, or nil.
func (t *Tracker) takeFailed(m mailoutcome.Mail) (r *record) {
	content := m.Digest()
	t.update(func() {
		r = t.failed[content]
		delete(t.failed, content)
	})
	return r
}

// Fail implements [mailoutcome.Record].
func (r *record) Fail() {
	if r.run != nil { // its key leads to the same record
		return
	}
	t, content := r.tracker, r.mail.Digest()
	t.update(func() {
		if other := t.failed[content]; other == nil || other.blocked == nil {
			t.failed[content] = r
		}
	})
}

// load reads what earlier attempts have stored. It fails if the mail must not be sent.
func (r *record) load(ctx context.Context) error {
	t := r.tracker
	e, err := t.read(ctx, r.key(), r.run)
	if err != nil {
		return err
	}
	if interrupted := t.InterruptedCorrection(ctx); interrupted != nil {
		return await(ctx, interrupted)
	}
	if r.run == nil && !e.Exists() && t.usesGroup() {
		r.origin = t.originOf(r.mail)
		if e, err = r.findInGroup(ctx, t.group()+e.Key); err != nil {
			return err
		}
	}
	switch {
	case r.run == nil && !t.Attempt().Repeats && e.Exists(): // another message has the same ID
		e = t.NewEffect(outcomes.Digest(odb.NewID()))
	case e.IsOpen():
		return await(ctx, e)
	case r.run == nil && !e.Exists():
		if err := t.requireNoChangedMail(ctx, r.mail); err != nil {
			return err
		}
	}
	if hasForgotten(r.run, e) {
		e.Reset()
	}
	r.effect = e
	if r.run == nil {
		t.update(func() { t.ofServices = append(t.ofServices, e.Key) })
	}
	return nil
}

// key identifies a service's mail by its content, because a retry may omit the mails that preceded it. It must be
// called once for each mail.
func (r *record) key() string {
	if r.run != nil {
		return integrationKey(r.mail.Key)
	}
	own := r.tracker.Attempt()
	content := outcomes.Digest(own.Identity, strings.Join(own.Batch, " "), r.mail.Digest())
	return outcomes.Digest(content, strconv.Itoa(r.tracker.count(content)))
}

// read returns the record of a mail. Without the ODB, only a first attempt continues. run can be nil.
func (t *Tracker) read(ctx context.Context, key string, run *outcomes.Run) (*outcomes.Effect, error) {
	repeats := t.Attempt().Retry || run != nil && run.Resumed
	if !repeats {
		return t.dropSucceeded(ctx, t.LookUp(ctx, key)), nil
	}
	e, err := t.Read(ctx, key)
	if err != nil {
		return nil, errUnchecked(err)
	}
	return t.dropSucceeded(ctx, e), nil
}

func errUnchecked(err error) error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether an earlier attempt has sent the mail: %v", err)
}

// await adds the call's message to a mail whose outcome is unknown, and returns the error for the call.
func await(ctx context.Context, e *outcomes.Effect) error {
	if err := e.Await(ctx); err != nil {
		return err
	}
	if e.HL7 {
		return mailoutcome.UnknownHL7(e.Connection())
	}
	return mailoutcome.Unknown(e.Connection())
}

// Has implements [mailoutcome.Record].
func (r *record) Has(recipient string) bool { return r.effect.Has(recipient) }

// Begin implements [mailoutcome.Record].
func (r *record) Begin(ctx context.Context, to mailoutcome.Transaction) (func(service.WriteOutcome), error) {
	if err := r.tracker.announce(ctx); err != nil {
		return nil, err
	}
	if r.run != nil {
		r.run.Prepare(ctx)
	}
	if err := r.effect.Begin(ctx, r.describe(to.Recipients), to.Wait); err != nil {
		r.blocked = err
		return nil, err
	}
	return func(o service.WriteOutcome) { r.finish(ctx, o) }, nil
}

// describe sets the mail's own fields in its record, and returns the intent of a transaction.
func (r *record) describe(recipients []string) outcomes.Intent {
	e := r.effect
	e.HL7, e.Origin, e.Succeeded = r.mail.HL7, r.origin.encode(), ""
	if r.run != nil {
		e.Run, e.Started = r.run.ID, r.run.Started
	}
	in := outcomes.Intent{
		Service: r.service, Connection: r.mail.Connection, Parts: recipients, AllParts: r.mail.Recipients,
		OmitKeys: r.run != nil, Subject: r.mail.Subject,
	}
	if !r.mail.HL7 {
		in.Recipients = strings.Join(recipients, ", ")
	}
	return in
}

func (r *record) finish(ctx context.Context, o service.WriteOutcome) {
	if o == service.WriteUnknown {
		t := r.tracker
		t.log.WarnContext(ctx, "mail outcome is unknown", "key", r.effect.StoredKey(), "connection", r.mail.Connection, "cid", t.root.CID)
		r.blocked = mailoutcome.Unknown(r.mail.Connection)
	}
	r.effect.End(ctx, o)
}

// announce informs an operator's resend that a crash would now leave an unknown outcome.
func (t *Tracker) announce(ctx context.Context) (err error) {
	if run := resumable.Of(ctx, t.root); run != nil && run.Resend != nil && run.Resend.BeforeSend != nil {
		t.update(func() { err = run.Resend.BeforeSend(ctx) }) // so that none overlaps another, or follows the call's end
	}
	return err
}
