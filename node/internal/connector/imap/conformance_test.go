package imap_test

import (
	"context"
	"encoding/json"
	"testing"

	goimap "github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/mail"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/connector/sourcetest"
)

// queueFolder is not the inbox, which cannot be recreated.
const queueFolder = "Orders"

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
					box := mailtest.Mailbox{Server: server, User: env.Name}
					if err := box.Do(func(c *imapclient.Client) error { return c.Create(queueFolder, nil).Wait() }); err != nil {
						t.Fatal(err)
					}
					q := queue(box, env.Proxy(r.address), env.Timeout("3s"), after)
					q.StateSize, q.Throttle, q.RejectLogins = r.stateSize, r.throttle, r.rejectLogins
					q.Forget = func(context.Context) error { return renumber(box) }
					return q
				},
			})
		})
	}
}

func queue(box mailtest.Mailbox, port int, timeout, after string) sourcetest.Queue {
	q := sourcetest.Queue{
		Connection: connection(box, spec{"port": port, "password": box.Server.Password, "timeout": timeout, "ping_every": "1s"}),
		Channel:    spec{"transport": "imap", "body": "auto", "imap": spec{"folder": queueFolder, "after": after, "every": "500ms"}},
		Publish: func(_ context.Context, messages []sourcetest.Message) error {
			var all [][]byte
			for _, m := range messages {
				kind := "text/plain; charset=utf-8"
				if m.Malformed {
					kind = "multipart/mixed; boundary=missing"
				}
				all = append(all, append([]byte("Content-Type: "+kind+"\r\n\r\n"), m.Body...))
			}
			return box.Append(queueFolder, all...)
		},
	}
	if after != "keep" {
		q.Remaining = func(context.Context) (int, error) { return box.Count(queueFolder) }
	}
	return q
}

// renumber moves the mail to a new folder with the same name, as a migration of the server does.
func renumber(box mailtest.Mailbox) error {
	return box.Do(func(c *imapclient.Client) error {
		if err := c.Rename(queueFolder, "Former", nil).Wait(); err != nil {
			return err
		}
		if err := c.Create(queueFolder, nil).Wait(); err != nil {
			return err
		}
		if _, err := c.Select("Former", nil).Wait(); err != nil {
			return err
		}
		_, err := c.Move(goimap.UIDSet{{Start: 1}}, queueFolder).Wait()
		return err
	})
}
