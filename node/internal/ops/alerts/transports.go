package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	switch to.S.Type {
	case odb.NotifierMail:
		err = t.mail(ctx, to, n)
	case odb.NotifierWebhook:
		err = t.webhook(ctx, to, n)
	default:
		err = t.call(ctx, to, n)
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		text := fmt.Sprintf("no response within %s; check the receiver, or raise the notifier's timeout", to.S.Timeout)
		return failure.New(text, base.NewCause(base.CauseNoResponse))
	}
	return err
}

// mail threads a recovery under the mail that announced its incident.
func (t Transports) mail(ctx context.Context, to notifier, n Notification) error {
	messageID := func(status string) string {
		return fmt.Sprintf("<%s.%s.%s@signalbox.invalid>", n.Incident, status, to.ID)
	}
	headers := map[string]string{"Auto-Submitted": "auto-generated", "X-Signalbox-Incident": n.Incident}
	if n.Status == StatusResolved {
		headers["In-Reply-To"], headers["References"] = messageID(StatusFiring), messageID(StatusFiring)
	}
	args, err := json.Marshal(map[string]any{
		"connection": to.S.Connection, "from": to.S.From, "to": to.S.To,
		"subject": n.title(), "text": n.text(), "headers": headers, "message_id": messageID(n.Status),
	})
	if err == nil {
		_, err = t.Mail(ctx, &service.Call{CID: odb.NewID()}, args)
	}
	if err != nil {
		return failure.New("send mail: "+service.AsError(err).Message, causeOfConnection(to.S.Connection, err))
	}
	return nil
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
	call := &service.Call{CID: odb.NewID(), Service: to.S.Service, Channel: "alert", Input: input, RepeatID: to.ID + " " + n.Incident + " " + n.Status}
	call.Identity.ID = call.RepeatID // a resend has another RepeatID
	if _, err := t.Invoker.Invoke(ctx, call); err != nil {
		return fmt.Errorf("call service %s: %s", to.S.Service, service.AsError(err).Message)
	}
	return nil
}
