package cli_test

import (
	"strconv"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
)

// The mail of the first example is delivered to the mailbox that the second one reads.
func TestMailGuide(t *testing.T) {
	mailbox := mailtest.Mailbox{Server: testservers.Dovecot(t, nil), User: "orders"}
	t.Parallel()
	server := mailtest.NewSMTP(t, mailtest.SMTPOptions{Deliver: func(m mailtest.Received) error {
		if m.To[0] != "orders@example.org" {
			return nil
		}
		return mailbox.Append("INBOX", m.Raw)
	}})
	followConnectionGuide(t, "../reference/connections/mail.md", "2525", strconv.Itoa(server.Port), "1143", strconv.Itoa(mailbox.Server.Port), "change-me", mailbox.Server.Password)
	testkit.Eventually(t, "the mail has moved to Done", func() bool { n, _ := mailbox.Count("Done"); return n == 1 })

	raw := server.Received()[1].Raw
	reply, err := mail.Parse(raw, "utf-8", 1<<20)
	if err != nil || reply.Subject != "Re: Bestellung für Köln" || reply.Text != "We received 2 items in Aufträge.csv." ||
		len(reply.Attachments) != 1 || string(reply.Attachments[0].Content) != "sku,quantity\nlamp,2\ndesk,1\n" {
		t.Errorf("the reply is %+v (%v):\n%s", reply, err, raw)
	}
}
