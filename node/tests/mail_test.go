package tests_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

const pythonForwarder = `
from signalbox import Context, ServiceError, service
from signalbox.mail import Mail
from signalbox.operations import MailAttachment

@service("scans.forward")
def forward(ctx: Context, mail: Mail) -> None:
    assert ctx.message and ctx.message.imap
    assert [(d.code, d.blob and d.blob.size) for d in mail.defects] == [("footer", 10)]
    if %s:
        raise ServiceError("scans.closed", "not now", 422)
    files = [MailAttachment(name=a.name, blob=a.blob) for a in mail.attachments] + [MailAttachment(name="b.bin", data=b"\xff")]
    ctx.conn.mail("outbox").send(from_="scans@example.com", to=[mail.from_.address], subject=ctx.message.imap.folder, attachments=files)
`

// The mail is larger than max_body and than one row of a dead letter.
func TestFailedMailIsResentWithItsAttachment(t *testing.T) {
	mailbox := mailtest.Mailbox{Server: testservers.Dovecot(t, nil), User: "scans"}
	t.Parallel()
	server := mailtest.NewSMTP(t, mailtest.SMTPOptions{})
	scan := bytes.Repeat([]byte{0, 1, 2, 255, 254}, 900_000)
	raw := "From: ada@example.org\r\nContent-Type: application/pdf; name*=iso-8859-1''%E4.pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n"
	if err := mailbox.Append("INBOX", append(base64.StdEncoding.AppendEncode([]byte(raw), scan), "\r\n\r\nNo viruses"...)); err != nil {
		t.Fatal(err)
	}
	n := startWithPython(t, "scans", fmt.Sprintf(pythonForwarder, "True"))
	n.Apply(fmt.Sprintf(`kind: outgoing
name: outbox
spec: {type: smtp, host: 127.0.0.1, port: %d, tls: {mode: none}, allow: [127.0.0.1]}
---
kind: outgoing
name: mailbox
spec: {type: imap, host: 127.0.0.1, port: %d, tls: {mode: none}, allow: [127.0.0.1], username: scans, password: %s}
---
kind: channel
name: scans
spec: {transport: imap, connection: mailbox, service: scans.forward}
`, server.Port, mailbox.Server.Port, mailbox.Server.Password))

	var failed messageapi.Message
	testkit.Succeeds(t, func() error {
		page, err := n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
		if moved, _ := mailbox.Count("Failed"); err != nil || len(page.Items) != 1 || moved != 1 {
			return fmt.Errorf("%d moved; unresolved: %+v; %w", moved, page.Items, err)
		}
		failed = page.Items[0]
		return nil
	})
	if failed.Status != http.StatusUnprocessableEntity {
		t.Fatalf("the failure is %+v", failed)
	}
	if err := deployPython(t.Context(), n.API, "scans", fmt.Sprintf(pythonForwarder, "False")); err != nil {
		t.Fatal(err)
	}
	result, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{failed.ID}, Key: "first"}))
	if err != nil || len(server.Received()) != 1 {
		t.Fatalf("the resend returned %+v, %v", result, err)
	}
	m, err := mail.Parse(server.Received()[0].Raw, "utf-8", 1<<20)
	if err != nil || len(m.Attachments) != 2 {
		t.Fatalf("%v:\n%.2000s", err, server.Received()[0].Raw)
	}
	if a := m.Attachments[0]; m.Subject != "INBOX" || a.Name != "ä.pdf" || !bytes.Equal(a.Content, scan) || string(m.Attachments[1].Content) != "\xff" {
		t.Errorf("the mail %q has %s with %d bytes", m.Subject, a.Name, a.Size)
	}
}
