package smtp

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/textproto"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/service"
)

const sendOp = "mail.send"

// Reply codes that concern the connection and not the message.
const (
	codeClosing      = 421
	codeAuthRequired = 530
)

type sent struct {
	MessageID string      `json:"message_id" help:"The Message-ID header, without angle brackets."`
	Rejected  []rejection `json:"rejected" help:"Recipients that the server rejected permanently. The others were accepted."`
}

type rejection struct {
	Address string `json:"address"`
	Code    int    `json:"code" help:"SMTP reply code."`
	Message string `json:"message"`
}

// submission is a message on its way to the server.
type submission struct {
	sent
	from       string
	recipients []string
	message    entity
	size       int64
	complete   bool // the server may have received the final dot
}

func send(caller context.Context, l *link, c *service.Call, a *sendArgs) (sent, error) {
	m, err := l.prepare(c, a)
	if err != nil {
		return sent{}, err
	}
	if pacer := connector.PacerOf(caller); pacer != nil {
		if err := pacer.Wait(caller); err != nil {
			return sent{}, err
		}
	}
	select {
	case l.sessions <- struct{}{}:
		defer func() { <-l.sessions }()
	case <-caller.Done():
		return sent{}, m.failure(caller, l.host.Name(), caller.Err())
	}
	ctx, cancel := context.WithTimeout(caller, l.spec.Timeout.Std())
	defer cancel()
	s, err := l.connect(ctx)
	if err == nil {
		err = m.submit(s)
	}
	if m.complete {
		c.NoteEffect()
	}
	if err != nil {
		return sent{}, m.failure(caller, l.host.Name(), err)
	}
	return m.sent, nil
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
		if address := envelope(to); !slices.Contains(m.recipients, address) {
			m.recipients = append(m.recipients, address)
		}
	}
	limit := l.spec.SMTP.MaxMessage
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
	fmt.Fprintf(h, "%q%q%q%q%q%q%q%q%q", sender, a.To, a.CC, a.BCC, a.ReplyTo, a.Subject, a.Text, a.HTML, a.Headers)
	for i, content := range contents {
		fmt.Fprintf(h, "%q%d", a.Attachments[i].Name, content.Size())
		n, _ := io.Copy(h, io.NewSectionReader(content, 0, limit)) // measuring reports an unreadable or oversized one
		limit -= n
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:16])
}

// meter counts bytes, and fails beyond its limit.
type meter struct{ size, limit int64 }

func (m *meter) Write(p []byte) (int, error) {
	if m.size += int64(len(p)); m.size > m.limit {
		return 0, io.ErrShortWrite
	}
	return len(p), nil
}

// refusal is a response of the server after which the message is certainly not sent.
type refusal struct {
	of   string
	code int
	text string
}

func (r *refusal) Error() string {
	return fmt.Sprintf("the server rejected %s: %d %s", r.of, r.code, r.text)
}

// refused attributes an error response to a part of the submission. Other errors pass unchanged.
func refused(of string, err error) error {
	if response, ok := errors.AsType[*textproto.Error](err); ok {
		return &refusal{of, response.Code, connector.Redactor{}.Clean(response.Msg)}
	}
	return err
}

// serverLimitError is the size limit that a server has announced.
type serverLimitError int64

func (e serverLimitError) Error() string {
	return fmt.Sprintf("the server's limit of %d bytes", int64(e))
}

// submit sends the message and ends the session.
func (m *submission) submit(s *session) error {
	if err := m.address(s); err != nil {
		s.quit()
		return err
	}
	data, err := s.Data()
	if err == nil {
		err = m.message.write(data)
	}
	if err == nil {
		err = s.Text.W.Flush()
	}
	if err != nil {
		s.abort() // without the final dot, the server discards the message
		return refused("the mail", err)
	}
	defer s.quit()
	err = refused("the mail", data.Close())
	m.complete = !errors.As(err, new(*refusal))
	return err
}

var errNoSMTPUTF8 = errors.New("the mail was not sent: an address has non-ASCII characters before the @, and the server does not offer SMTPUTF8")

// address sends the envelope. It fails if a recipient is rejected temporarily, so that a retry
// reaches every recipient exactly once.
func (m *submission) address(s *session) error {
	_, announced := s.Extension("SIZE")
	if limit, _ := strconv.ParseInt(announced, 10, 64); limit > 0 && m.size > limit {
		return serverLimitError(limit)
	}
	if international, _ := s.Extension("SMTPUTF8"); !international && !isASCII(m.from+strings.Join(m.recipients, "")) {
		return errNoSMTPUTF8
	}
	if err := s.Mail(m.from); err != nil {
		return refused("the sender "+m.from, err)
	}
	for _, to := range m.recipients {
		err := refused("the recipient "+to, s.Rcpt(to))
		if err == nil {
			continue
		}
		r, ok := errors.AsType[*refusal](err)
		if !ok {
			return err
		}
		m.Rejected = append(m.Rejected, rejection{to, r.code, r.text})
		if r.code < 500 || r.code == codeAuthRequired || len(m.Rejected) == len(m.recipients) {
			return err
		}
	}
	return nil
}

// failure converts the error of a submission for the service.
func (m *submission) failure(caller context.Context, connection string, err error) error {
	if limit, ok := errors.AsType[serverLimitError](err); ok {
		return tooLarge(connection, limit.Error())
	}
	details := map[string]any{"sent": m.complete, "message_id": m.MessageID}
	r, responded := errors.AsType[*refusal](err)
	if responded {
		details["smtp_code"], details["rejected"] = r.code, m.Rejected
	}
	var seen *connector.Seen
	switch {
	case responded:
		seen = connector.Rejected(connection, err)
		seen.Down = r.code == codeClosing
	case errors.Is(err, errNoSMTPUTF8):
		seen = connector.Rejected(connection, err)
	case caller.Err() != nil:
		return withDetails(connector.Stopped(caller, connection), details)
	case errors.As(err, new(*connector.StepError)):
		seen = connector.Unavailable(connection, false, err)
	case errors.As(err, new(*service.Error)): // a blob could not be read
		return err
	case m.complete:
		seen = connector.Unavailable(connection, true, fmt.Errorf("the mail may have been sent, but was not confirmed: %w", mail.Explain(err)))
	default:
		seen = connector.Unavailable(connection, false, fmt.Errorf("the mail was not sent: %w", mail.Explain(err)))
	}
	seen.Err = withDetails(seen.Err, details)
	return seen
}

func withDetails(e *service.Error, more map[string]any) *service.Error {
	if details, ok := e.Details.(map[string]any); ok {
		maps.Copy(details, more)
	}
	return e
}
