package imap_test

import (
	"context"
	"encoding/json"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestMain(m *testing.M) { sourcetest.Main(m) }

func TestConformance(t *testing.T) {
	t.Parallel()
	for _, after := range []string{"move", "keep"} {
		t.Run(after, func(t *testing.T) {
			if after == "keep" {
				testkit.Needs(t, testkit.Chaos)
			}
			t.Parallel()
			server := testservers.Dovecot(t, nil, "mail_location = sdbox:~/mail") // Maildir rescans the folder after each change
			sourcetest.Run(t, sourcetest.Driver{
				Full: testkit.In(testkit.Chaos), Partners: true, Bulk: 100, Server: server, Order: sourcetest.FIFO, Single: true,
				Body: func(input []byte) ([]byte, error) {
					var m mail.Message
					err := json.Unmarshal(input, &m)
					return []byte(m.Text), err
				},
				NewQueue: func(t *testing.T, env sourcetest.Env) sourcetest.Queue {
					t.Helper()
					r := newRelay(t, server.Address())
					q := queue(mailtest.Mailbox{Server: server, User: env.Name}, env.Proxy(r.address), env.Timeout("3s"), after)
					q.StateSize, q.Throttle, q.RejectLogins = r.stateSize, r.throttle, r.rejectLogins
					return q
				},
			})
		})
	}
}

func queue(box mailtest.Mailbox, port int, timeout, after string) sourcetest.Queue {
	q := sourcetest.Queue{
		Connection: connection(box, spec{"port": port, "password": box.Server.Password, "timeout": timeout, "ping_every": "1s"}),
		Channel:    spec{"transport": "imap", "body": "auto", "imap": spec{"after": after, "every": "500ms"}},
		Publish: func(_ context.Context, messages []sourcetest.Message) error {
			var all [][]byte
			for _, m := range messages {
				kind := "text/plain; charset=utf-8"
				if m.Malformed {
					kind = "multipart/mixed; boundary=missing"
				}
				all = append(all, append([]byte("Content-Type: "+kind+"\r\n\r\n"), m.Body...))
			}
			return box.Append("INBOX", all...)
		},
	}
	if after != "keep" {
		q.Remaining = func(context.Context) (int, error) { return box.Count("INBOX") }
	}
	return q
}
