package smtp

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
)

const sendOp = "mail.send"

type sent struct {
	MessageID string      `json:"message_id" help:"The Message-ID header, without angle brackets."`
	Rejected  []rejection `json:"rejected" help:"Recipients that the server rejected permanently. The others were accepted."`
}

type rejection struct {
	Address string `json:"address"`
	Code    int    `json:"code" help:"SMTP reply code."`
	Message string `json:"message"`
}

func send(ctx context.Context, l *link, c *service.Call, a *sendArgs) (sent, error) {
	m, err := l.prepare(c, a)
	if err == nil {
		err = m.resume(ctx, c, l.describe(a, m))
	}
	if err != nil {
		return sent{}, err
	}
	if len(m.pending) > 0 {
		err = l.submitPaced(ctx, c, a, m)
	}
	if m.unconfirmed || m.accepted > 0 {
		c.NoteEffect()
	}
	if err == nil {
		return m.sent, nil
	}
	if m.record != nil {
		m.record.Fail()
	}
	return sent{}, m.failure(ctx, l.host.Name(), err)
}

func (l *link) describe(a *sendArgs, m *submission) mailoutcome.Mail {
	return mailoutcome.Mail{
		Connection: l.host.Name(), Key: a.OutcomeKey, Subject: a.Subject, Recipients: slices.Clone(m.pending),
		Digest: m.digest,
	}
}

// resume omits the recipients that have the mail from an earlier attempt.
func (m *submission) resume(ctx context.Context, c *service.Call, described mailoutcome.Mail) (err error) {
	tracker, ok := c.Tracker().(mailoutcome.Tracker)
	if !ok {
		return nil
	}
	if m.record, err = tracker.RecordMail(ctx, c, described); m.record != nil {
		m.pending = slices.DeleteFunc(m.pending, m.record.Has)
		m.accepted = len(described.Recipients) - len(m.pending)
	}
	return err
}

// submitPaced submits a mail when the connection's limits allow it. A reply about the account starts a hold. A job's
// run waits for its end here, and any other call fails, so that its message waits without a VM. A failed
// login starts a hold only for a job, because a message then waits for the connection.
func (l *link) submitPaced(ctx context.Context, c *service.Call, a *sendArgs, m *submission) error {
	pacer := connector.PacerOf(ctx)
	if pacer == nil {
		return l.submit(ctx, m)
	}
	var failedLogin error // explains the end of a wait better than the hold does
	for {
		if err := pacer.Wait(ctx); err != nil {
			return cmp.Or[error](failedLogin, err)
		}
		before := m.accepted
		err := l.submit(ctx, m)
		failedLogin = nil
		if err == nil {
			if m.accepted > before { // a retry for rejected recipients uploads nothing, and so does not test a quota
				l.refused.Store(nil)
				pacer.Accepted(ctx)
			}
			return nil
		}
		if c.Job != nil && ctx.Err() == nil && connector.StepOf(err) == connector.StepLogin {
			if pacer.Throttled(ctx, loginPause(err), false) != nil {
				return err
			}
			l.reportWait(c, connector.Unavailable(l.host.Name(), false, err))
			failedLogin = err
			continue
		}
		r, ok := errors.AsType[*refusal](err)
		if ok && r.cause == base.CauseMailSender && a.From != "" { // other mails have other senders
			r.cause = ""
		}
		if !ok || r.cause == "" {
			return err
		}
		l.remember(r)
		if pacer.Throttled(ctx, 0, c.Job == nil) != nil {
			return err
		}
		l.reportWait(c, r.seen(l.host.Name()))
	}
}

// submit uses one session.
func (l *link) submit(ctx context.Context, m *submission) error {
	select {
	case l.sessions <- struct{}{}:
		defer func() { <-l.sessions }()
	case <-ctx.Done():
		return ctx.Err()
	}
	s, err := l.connect(ctx)
	if err != nil {
		return err
	}
	defer s.quit()
	return m.submit(ctx, s, l.spec)
}

// prepare composes the message and measures it. It is not held in memory.
func (l *link) prepare(c *service.Call, a *sendArgs) (*submission, error) {
	sender := cmp.Or(a.From, l.spec.SMTP.From)
	from, err := parseAddress("from", sender)
	if sender == "" {
		err = errors.New("from is required, because the connection has no smtp.from")
	}
	if err != nil {
		return nil, connector.WrongArgs(sendOp, a.Connection, err)
	}
	contents, err := a.open(c.Blobs)
	if err != nil {
		return nil, err
	}
	m := &submission{from: envelope(from), sent: sent{MessageID: a.MessageID, Rejected: []rejection{}}}
	for _, to := range slices.Concat(a.to, a.cc, a.bcc) {
		if address := envelope(to); !slices.Contains(m.pending, address) {
			m.pending = append(m.pending, address)
		}
	}
	limit := l.spec.SMTP.MaxMessage
	m.digest = sync.OnceValue(func() string {
		h := sha256.New()
		a.hashContent(h, sender, contents, int64(limit))
		return fmt.Sprintf("%x", h.Sum(nil))
	})
	if m.MessageID == "" {
		m.MessageID = a.fingerprint(c, sender, contents, int64(limit)) + from.Address[strings.LastIndex(from.Address, "@"):]
	}
	m.message = a.compose(from, m.MessageID, contents)
	meter := &meter{limit: int64(limit)}
	err = m.message.write(meter)
	if meter.size > meter.limit {
		return nil, tooLarge(a.Connection, "the connection's smtp.max_message of "+limit.String())
	}
	m.size = meter.size
	return m, err
}

func tooLarge(connection, limit string) *service.Error {
	e := service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "%s: the encoded mail exceeds %s", connection, limit)
	e.Details = map[string]any{"connection": connection, "sent": false}
	return e
}

// fingerprint is equal for the same mail from another attempt at the same message or job run, so
// that recipients can recognize a duplicate. Otherwise it is unique.
func (a *sendArgs) fingerprint(c *service.Call, sender string, contents []*io.SectionReader, limit int64) string {
	h := sha256.New()
	switch {
	case c.Message != nil && c.Message.Batch != nil:
		fmt.Fprintf(h, "%q%q%d", c.Message.Source, c.Message.ID, c.Message.Batch.Index)
	case c.Message != nil:
		fmt.Fprintf(h, "%q%q", c.Message.Source, c.Message.ID)
	case c.Job != nil:
		fmt.Fprintf(h, "%q%q", c.Job.Name, c.Job.Run)
	default:
		return strings.ToLower(rand.Text())
	}
	a.hashContent(h, sender, contents, limit)
	return fmt.Sprintf("%x", h.Sum(nil)[:16])
}

func (a *sendArgs) hashContent(h hash.Hash, sender string, contents []*io.SectionReader, limit int64) {
	fmt.Fprintf(h, "%q%q%q%q%q%q%q%q%q", sender, a.To, a.CC, a.BCC, a.ReplyTo, a.Subject, a.Text, a.HTML, a.Headers)
	for i, content := range contents {
		fmt.Fprintf(h, "%q%d", a.Attachments[i].Name, content.Size())
		n, _ := io.Copy(h, io.NewSectionReader(content, 0, limit)) // measuring reports an unreadable or oversized one
		limit -= n
	}
}

// meter counts bytes, and fails beyond its limit.
type meter struct{ size, limit int64 }

func (m *meter) Write(p []byte) (int, error) {
	if m.size += int64(len(p)); m.size > m.limit {
		return 0, io.ErrShortWrite
	}
	return len(p), nil
}
