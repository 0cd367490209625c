package sdk_test

import (
	"encoding/json"
	"io"
	"testing"

	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestMail(t *testing.T) {
	echo, err := sdk.Func("mail.echo", func(c *sdk.Ctx, m *sdk.Mail) (*string, error) {
		sent, err := c.MailSend("outbox", sdk.OutgoingMail{
			To: []string{m.From.Address}, Subject: c.IMAP().Folder + ": " + m.Subject,
			Attachments: []sdk.OutgoingAttachment{{Name: m.Attachments[0].Name, Blob: &m.Attachments[0].Blob}},
		})
		return &sent.MessageID, err
	})
	if err != nil {
		t.Fatal(err)
	}
	var outbox sdktest.Outbox
	kit := sdktest.New(t, outbox.Fakes(), echo).ByMessage(service.Message{Meta: map[string]any{"imap": sdk.IMAPInfo{Folder: "INBOX"}}})
	parsed, err := mail.Parse([]byte("From: ada@example.org\nSubject: Order\nContent-Type: text/csv; name=a.csv\n\n1,2"), "utf-8", 1000)
	if err != nil {
		t.Fatal(err)
	}
	parsed.Attachments[0].Blob = kit.Blob(parsed.Attachments[0].Content, "text/csv", "a.csv")
	var id json.RawMessage
	if err := kit.Invoke("mail.echo", parsed, &id); err != nil {
		t.Fatal(err)
	}
	got := outbox.Sent()[0]
	if string(id) != `"mail-1@example.com"` || got.To[0] != "ada@example.org" || got.Subject != "INBOX: Order" || string(kit.Bytes(*got.Attachments[0].Blob)) != "1,2" {
		t.Errorf("sent %+v as %s", got, id)
	}
}

func TestEMLParse(t *testing.T) {
	t.Parallel()
	callWithFakes(t, nil, func(c *sdk.Ctx) error {
		message, err := c.Blobs().Write("", "", func(w io.Writer) error {
			_, err := io.WriteString(w, "Subject: \xe1\nContent-Disposition: attachment; filename=a.csv\n\n1,2")
			return err
		})
		if err != nil {
			return err
		}
		m, err := c.EMLParse(message, "iso-8859-7")
		if m.Subject != "α" || len(m.Attachments) != 1 || m.Attachments[0].Blob.Size != 3 {
			t.Errorf("got %+v", m)
		}
		return err
	})
}
