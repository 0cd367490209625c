package sdktest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// SentMail is a mail that a service sent. [Kit.Bytes] reads the blobs of its attachments.
type SentMail struct {
	Connection string `json:"connection"`
	sdk.OutgoingMail
}

// Outbox records the mail that services send, and accepts every recipient. The zero value is
// ready to use.
type Outbox struct {
	mu   sync.Mutex
	sent []SentMail
}

// Fakes returns the fake of [sdk.Ctx.MailSend].
func (o *Outbox) Fakes() Fakes { return Fakes{"mail.send": o.send} }

// Sent returns the mails in their order.
func (o *Outbox) Sent() []SentMail {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.sent)
}

func (o *Outbox) send(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var m SentMail
	if err := service.DecodeArgs("mail.send", args, &m); err != nil {
		return nil, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sent = append(o.sent, m)
	return sdk.MailSent{MessageID: cmp.Or(m.MessageID, fmt.Sprintf("mail-%d@example.com", len(o.sent)))}, nil
}
