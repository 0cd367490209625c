package outcomes

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// CodeUnknown is the error code of a call that waits for the decision about an [Effect].
const CodeUnknown = "outcome_unknown"

// Effect is a write that must not be repeated, and whose caller has stored the intent with its own progress. Its record
// is that of a mail with one recipient.
type Effect struct {
	Key        string // unique, and the same in all attempts
	Service    string
	Connection string
	Target     string
	Value      string // content that helps to find it in the remote system
	At         time.Time
	Question   Question
}

// Question is what an operator sees of an [Effect]. It must not contain content.
type Question struct {
	Kind      string      `json:"kind"` // see [api.OnceRecord]
	Warning   base.Notice `json:"warning"`
	Unawaited base.Notice `json:"unawaited"`           // follows a release that has resent no message
	NoResend  bool        `json:"no_resend,omitempty"` // after a release, the unchanged message would fail again
}

// AnnounceEffect must precede an [Effect]. It writes to the ODB only for a corrected message.
func (t *Tracker) AnnounceEffect(ctx context.Context) {
	if t != nil {
		t.markBeforeWrite(ctx)
	}
}

// LeaveUnknown lists an effect as an unknown outcome, and returns the error for the call. It does not need the ODB.
func (t *Tracker) LeaveUnknown(ctx context.Context, e Effect) error {
	if t == nil {
		return errUndecided(e.Connection, e.Question)
	}
	r := &mailRecord{tracker: t, service: e.Service, details: mailDetailsOf(odb.Once{})}
	r.mail = mailoutcome.Mail{Connection: e.Connection, Recipients: []string{e.Connection}}
	r.Key, r.Holder = integrationMailKey(e.Key), holder(t.ledger.cfg.Node, odb.NewID(), e.Service, t.root.CID)
	r.describe(mailoutcome.Transaction{Recipients: r.mail.Recipients})
	d := &r.details
	d.At, d.Target, d.Recipients, d.Mail.Question = e.At, textlimit.Bytes(e.Target, maxSource), "", &e.Question
	if !d.Hidden {
		d.Text = textlimit.Bytes(t.ledger.cfg.Secrets.Mask(e.Value), maxMailText)
	}
	if !r.store(ctx, odb.OnceLost, forever, "") {
		return errMailChanged()
	}
	t.ledger.cfg.Log.WarnContext(ctx, "outcome is unknown", "kind", e.Question.Kind, "key", r.Key, "connection", e.Connection, "cid", t.root.CID)
	t.update(func() { t.mails.unknown[r.Key] = true })
	return errUndecided(e.Connection, e.Question)
}

// Happened returns an operator's decision about an effect that an earlier attempt has not confirmed. Until there is
// one, it lists the effect and fails, and the decision resends the call's message.
func (t *Tracker) Happened(ctx context.Context, e Effect) (bool, error) {
	if t == nil {
		return false, errUndecided(e.Connection, e.Question)
	}
	var o odb.Once
	err := t.ledger.briefly(ctx, func(ctx context.Context) (err error) {
		o, err = t.ledger.read(ctx, integrationMailKey(e.Key))
		return err
	})
	switch {
	case err != nil:
		return false, errEffectUnchecked(err)
	case o.State == "":
		return false, t.LeaveUnknown(ctx, e)
	case o.State != odb.OnceDone:
		return false, t.awaitMail(ctx, o)
	}
	return mailDetailsOf(o).Mail.Complete, nil
}

// RequireDecided fails while an effect of a service on a connection has an unknown outcome. The decision then also
// resends the call's message.
func (t *Tracker) RequireDecided(ctx context.Context, serviceName, connection string) error {
	if t == nil {
		return nil
	}
	var undecided odb.Once
	_, err := t.ledger.eachUnknown(ctx, func(writer string, o odb.Once, d *details) {
		if d.question() != nil && writer == serviceName && d.Connection == connection {
			undecided = o
		}
	})
	if err != nil {
		return errEffectUnchecked(err)
	}
	if undecided.Key == "" {
		return nil
	}
	return t.awaitMail(ctx, undecided)
}

// question returns nil unless the record is that of an [Effect].
func (d *details) question() *Question {
	if d.Mail == nil {
		return nil
	}
	return d.Mail.Question
}

func errUndecided(connection string, q Question) error {
	e := service.Errorf(http.StatusFailedDependency, CodeUnknown, "%s: %s, then settle or release the unknown outcome", connection, q.Warning.Text)
	e.Details = map[string]any{"connection": connection, "outcome": "unknown"}
	return e
}

func errEffectUnchecked(err error) error {
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "cannot check whether an earlier write has an unknown outcome: %v", err)
}
