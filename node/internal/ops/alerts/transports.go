package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Secrets decrypts the secrets of definitions.
type Secrets interface {
	Open(kind, name, pointer string, s odb.Secret) (string, error)
}

// Invoker calls services.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Transports is the [Sender] for all types of notifiers. All fields are required.
type Transports struct {
	Mail    service.Operation // the host operation mail.send
	Invoker Invoker
	Secrets Secrets
	Now     func() time.Time // for the validity of certificates
}

// Send implements [Sender].
func (t Transports) Send(ctx context.Context, to notifier, n Notification) (err error) {
	switch {
	case n.proceed == nil:
	case to.S.Type == odb.NotifierMail || to.S.Type == odb.NotifierWebhook:
		var cancel context.CancelFunc
		ctx, cancel = afterConnect(ctx, n.proceed)
		defer cancel()
	case !n.proceed(ctx): // a running service may already have had an effect, so it is not interrupted
		return errPostponed
	}
	switch to.S.Type {
	case odb.NotifierMail:
		err = t.mail(ctx, to, n)
	case odb.NotifierWebhook:
		err = t.webhook(ctx, to, n)
	default:
		err = t.call(ctx, to, n)
	}
	if err != nil && !isIncomplete(err) && errors.Is(context.Cause(ctx), errPostponed) {
		return errPostponed
	}
	if err != nil && !isIncomplete(err) && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		text := fmt.Sprintf("no response within %s; check the receiver, or raise the notifier's timeout", to.S.Timeout)
		return failure.New(text, base.NewCause(base.CauseNoResponse))
	}
	return err
}

// mail threads a new cause and a recovery under the mail that announced its incident.
func (t Transports) mail(ctx context.Context, to notifier, n Notification) error {
	messageID := func(status string) string {
		return fmt.Sprintf("<%s.%s.%s@signalbox.invalid>", n.Incident, status, to.ID)
	}
	headers := map[string]string{"Auto-Submitted": "auto-generated", "X-Signalbox-Incident": n.Incident}
	if n.Status == StatusResolved || n.NewCause {
		headers["In-Reply-To"], headers["References"] = messageID(StatusFiring), messageID(StatusFiring)
	}
	args, err := json.Marshal(map[string]any{
		"connection": to.S.Connection, "from": to.S.From, "to": to.S.To,
		"subject": n.title(), "text": n.text(), "headers": headers, "message_id": messageID(n.step()),
	})
	if err != nil {
		return err
	}
	result, err := t.Mail(ctx, &service.Call{CID: odb.NewID()}, args)
	if err != nil {
		return mailError(to.S.Connection, err)
	}
	return rejectedRecipients(result)
}

// incompleteError is the error of a notification that has reached some recipients, or may have. It is not sent again.
type incompleteError struct{ error }

func (e incompleteError) Unwrap() error { return e.error }

func isIncomplete(err error) bool { return errors.As(err, new(incompleteError)) }

func mailError(connection string, err error) error {
	e := service.AsError(err)
	details, _ := e.Details.(map[string]any)
	switch {
	case details["sent"] != true:
		return failure.New("send mail: "+e.Message, causeOfConnection(connection, err))
	case details["accepted"] != nil:
		return incompleteError{failure.New("send mail: "+e.Message+", so it is not sent again", causeOfConnection(connection, err))}
	}
	const text = "send mail: the server did not confirm the mail, so it may have been sent, and is not sent again; raise the notifier's timeout"
	return incompleteError{failure.New(text, base.NewCause(base.CauseMailUnconfirmed, "connection", connection))}
}

// rejectedRecipients returns an error if the result of mail.send lists any.
func rejectedRecipients(result any) error {
	var sent struct {
		Rejected []struct {
			Address, Message string
			Code             int
		}
	}
	text, err := json.Marshal(result)
	if err != nil || json.Unmarshal(text, &sent) != nil || len(sent.Rejected) == 0 {
		return nil //nolint:nilerr // the mail was sent
	}
	var addresses []string
	for _, r := range sent.Rejected {
		addresses = append(addresses, r.Address)
	}
	list, first := strings.Join(addresses, ", "), sent.Rejected[0]
	reason := fmt.Sprintf("send mail: the server rejected %s (%d %s); the other recipients have it; correct the notifier's recipients", list, first.Code, first.Message)
	return incompleteError{failure.New(reason, base.NewCause(base.CauseRecipientRejected, "recipients", list))}
}

// causeOfConnection adds the connection's name to the cause of its error, because the remedy is there.
func causeOfConnection(name string, err error) *base.Cause {
	cause := connector.Classify(err)
	if cause == nil {
		return nil
	}
	return base.NewCause(cause.Code, "connection", name, "address", cause.Params["address"])
}

func (t Transports) call(ctx context.Context, to notifier, n Notification) error {
	input, err := json.Marshal(n)
	if err != nil {
		return err
	}
	call := &service.Call{CID: odb.NewID(), Service: to.S.Service, Channel: "alert", Input: input, RepeatID: to.ID + " " + n.Incident + " " + n.step()}
	call.Identity.ID = call.RepeatID // a resend has another RepeatID
	if _, err := t.Invoker.Invoke(ctx, call); err != nil {
		return fmt.Errorf("call service %s: %s", to.S.Service, service.AsError(err).Message)
	}
	return nil
}
