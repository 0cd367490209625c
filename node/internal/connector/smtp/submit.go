package smtp

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// submission is a message on its way to the server.
type submission struct {
	sent
	from    string
	message entity
	size    int64
	digest  func() string      // of the content
	record  mailoutcome.Record // can be nil

	pending     []string    // the recipients that the server has neither accepted nor rejected permanently
	accepted    int         // recipients, including those of earlier attempts
	failedWith  []rejection // in the transaction that has failed
	unconfirmed bool        // the server may have received the last final dot
	listed      bool        // that transaction has a record
}

// serverLimitError is the size limit that a server has announced.
type serverLimitError int64

func (e serverLimitError) Error() string {
	return fmt.Sprintf("the server's limit of %d bytes", int64(e))
}

var errNoSMTPUTF8 = errors.New("the mail was not sent: an address has non-ASCII characters before the @, and the server does not offer SMTPUTF8")

// submit sends the message to the pending recipients, in as many transactions as the server requires.
func (m *submission) submit(ctx context.Context, s *session, spec *odb.OutgoingSpec) error {
	_, announced := s.Extension("SIZE")
	if limit, _ := strconv.ParseInt(announced, 10, 64); limit > 0 && m.size > limit {
		return serverLimitError(limit)
	}
	if international, _ := s.Extension("SMTPUTF8"); !international && !isASCII(m.from+strings.Join(m.pending, "")) {
		return errNoSMTPUTF8
	}
	for len(m.pending) > 0 {
		e, err := m.address(s)
		if err == nil && len(e.accepted) > 0 {
			wait := spec.SMTP.ConfirmTimeout.Std()
			err = m.transfer(ctx, s, mailoutcome.Transaction{Recipients: e.accepted, Wait: wait})
		}
		if err != nil {
			m.failedWith = e.rejected
			return err
		}
		m.pending, m.accepted = e.postponed, m.accepted+len(e.accepted)
		m.Rejected = append(m.Rejected, e.rejected...)
	}
	return nil
}

// addressees are the pending recipients by the server's reply in one transaction.
type addressees struct {
	accepted, postponed []string
	rejected            []rejection
}

// address sends the envelope. It fails if a recipient is rejected temporarily, so that a retry reaches every
// recipient exactly once, and if the mail can reach no recipient.
func (m *submission) address(s *session) (e addressees, err error) {
	if err := s.Mail(m.from); err != nil {
		return e, refused(atSender, "the sender "+m.from, err)
	}
	var last *refusal
	for i, to := range m.pending {
		err := refused(atRecipient, "the recipient "+to, s.Rcpt(to))
		if err == nil {
			e.accepted = append(e.accepted, to)
			continue
		}
		if !errors.As(err, &last) {
			return e, err
		}
		if len(e.accepted) > 0 && last.endsRecipients() {
			e.postponed = m.pending[i:]
			break
		}
		if last.says(aboutCount) { // so the limit is not that of one transaction
			last.cause = base.CauseMailQuota
		}
		if last.cause != "" {
			return e, last
		}
		e.rejected = append(e.rejected, rejection{to, last.code, last.text})
		if last.code < 500 {
			return e, last
		}
	}
	if len(e.accepted)+m.accepted > 0 {
		return e, nil
	}
	if last.says(aboutRelay) {
		last.cause = base.CauseMailAccount
	}
	return e, last
}

// transfer sends the content, and waits for the confirmation.
func (m *submission) transfer(ctx context.Context, s *session, t mailoutcome.Transaction) error {
	data, err := s.Data()
	if err != nil {
		return refused(atContent, "the mail", err)
	}
	s.expect(s.limits.block)
	if err = m.message.write(data); err == nil {
		err = s.Text.W.Flush()
	}
	var end func(service.WriteOutcome)
	if err == nil && m.record != nil {
		end, err = m.record.Begin(ctx, t)
	}
	if err == nil && ctx.Err() != nil {
		err = ctx.Err()
	}
	outcome := service.WriteNotExecuted
	if err != nil {
		s.abort() // without the final dot, the server discards the message
	} else {
		s.expect(s.limits.confirmation)
		err = refused(atContent, "the mail", data.Close())
		s.expect(s.limits.command)
		outcome = outcomeOf(err)
	}
	m.unconfirmed, m.listed = outcome == service.WriteUnknown, end != nil
	if end != nil {
		end(outcome)
	}
	return err
}

// outcomeOf interprets the result of the final dot.
func outcomeOf(err error) service.WriteOutcome {
	switch {
	case err == nil:
		return service.WriteExecuted
	case errors.As(err, new(*refusal)):
		return service.WriteNotExecuted
	}
	return service.WriteUnknown
}
