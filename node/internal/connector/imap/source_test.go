package imap_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	goimap "github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/odb"
)

func TestSource(t *testing.T) {
	t.Parallel()
	server := testservers.Dovecot(t, nil)
	for name, test := range map[string]func(*testing.T, *testservers.IMAPServer){
		"move": move, "delete": remove, "flag": flag, "keep": keep, "renumbered": renumbered, "clusterClock": clusterClock, "idle": idle,
		"vanished": vanished, "oversized": oversized, "frozen": frozen, "unsettled": unsettled,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, server)
		})
	}
}

func move(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	settings := spec{"done": `Aufträge "fertig"`}
	f.add("INBOX", "a", "b", "c")
	s := f.open(settings)
	a, b, c := s.next("a"), s.next("b"), s.next("c")
	f.holds(0, "INBOX", goimap.FlagSeen)
	s.settle(a, connector.Done)
	s.settle(b, connector.Dead)
	s.settle(c, connector.Returned)
	s.next("c")
	s.close()
	f.holds(1, `Aufträge "fertig"`)
	f.holds(1, "Failed")
	if again := f.open(settings).next("c"); again.ID != c.ID || a.ID == c.ID {
		t.Errorf("the IDs are %s, %s and, redelivered, %s", a.ID, c.ID, again.ID)
	}
	_, err := f.tryOpen(spec{"folder": "Missing"})
	wantError(t, err, `permission failed: cannot open the folder "Missing"`)
}

func remove(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", "marked by a person", "a", "b")
	f.change(1, goimap.FlagDeleted, false)
	s := f.open(spec{"after": "delete"})
	s.consume("a")
	s.settle(s.next("b"), connector.Dead)
	f.holds(1, "INBOX")
	f.holds(1, "Failed")
}

func flag(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", "read by a person", "a")
	f.change(1, goimap.FlagSeen, false)
	s := f.open(spec{"after": "flag"})
	s.consume("read by a person")
	s.settle(s.next("a"), connector.Dead)
	f.add("INBOX", "b")
	s.consume("b")
	f.holds(3, "INBOX", odb.DefaultIMAPFlag)
	f.holds(1, "INBOX", goimap.FlagSeen)
}

func keep(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	settings := spec{"after": "keep", "start": "new"}
	f.add("INBOX", "old")
	f.open(settings).close()
	f.add("INBOX", "a", "b", "c")
	s := f.open(settings)
	a, _, c := s.next("a"), s.next("b"), s.next("c")
	s.settle(c, connector.Done)
	s.settle(a, connector.Dead)
	s.close()

	s = f.open(settings)
	s.consume("b", "c")
	s.close()
	s = f.open(settings)
	f.add("INBOX", "d")
	s.consume("d")
	f.holds(5, "INBOX")
	f.holds(0, "INBOX", goimap.FlagSeen)
}

func renumbered(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	settings := spec{"after": "keep", "folder": "Orders"}
	f.must(f.mailbox.Do(func(c *imapclient.Client) error { return c.Create("Orders", nil).Wait() }))
	f.add("Orders", "a")
	s := f.open(settings)
	a := s.next("a")
	s.settle(a, connector.Done)
	s.close()
	f.must(f.mailbox.Do(func(c *imapclient.Client) error {
		c.Delete("Orders")
		return c.Create("Orders", nil).Wait()
	}))
	f.add("Orders", "b")
	if b := f.open(settings).next("b"); b.ID == a.ID {
		t.Errorf("both mails have the ID %s", a.ID)
	}
	f.state.WantGap(t, "renumbered or recreated folder Orders")
}

// After a renumbering, start=new separates old mail from new by the cluster's time at the start.
func clusterClock(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.now = func() time.Time { return time.Date(2001, 2, 3, 0, 0, 0, 0, time.UTC) }
	f.open(spec{"after": "keep", "start": "new"})
	entries, err := f.Load(t.Context())
	if got := string(entries["imap_position"]); err != nil || !strings.Contains(got, `"started":"2001-02-03`) {
		t.Errorf("the position is %s, %v", got, err)
	}
}

// New mail arrives without polling, also after a probe and a canceled wait.
func idle(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", "a")
	s := f.open(nil)
	a := s.next("a")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := s.Next(canceled)
	wantError(t, err, "canceled")
	s.settle(a, connector.Done)
	f.must(s.Source.(connector.Prober).Probe(t.Context()))
	f.add("INBOX", "b")
	s.consume("b")
}

func vanished(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", "a", "b", "c")
	s := f.open(nil)
	a := s.next("a")
	f.change(1, goimap.FlagDeleted, true)
	f.change(2, goimap.FlagDeleted, true)
	s.consume("c")
	s.settle(a, connector.Done)
}

func oversized(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", strings.Repeat("x", 5<<20), "a")
	s := f.open(spec{"max_size": "1MiB"})
	d, err := s.tryNext()
	f.must(err)
	if d.Body != nil || d.Fault == nil || d.Fault.Status != http.StatusRequestEntityTooLarge || !strings.Contains(string(f.encode(d.Meta)), `"size":5242897`) {
		t.Errorf("%d bytes, %v, %v", len(d.Body), d.Fault, d.Meta)
	}
	s.settle(d, connector.Dead)
	s.consume("a")
	f.holds(1, "Failed")
}

func frozen(t *testing.T, server *testservers.IMAPServer) {
	proxy := sourcetest.NewProxy(t, server.Address())
	f := newFixture(t, server, spec{"port": proxy.Port, "timeout": "2s"})
	f.add("INBOX", "a")
	s := f.open(spec{"every": "100ms"})
	s.consume("a")
	proxy.Freeze()
	_, err := s.tryNext()
	wantError(t, err, "did not respond in time")
	s.close()
	_, err = f.tryOpen(nil)
	wantError(t, err, "did not respond in time")
	proxy.Thaw()
	f.add("INBOX", "b")
	f.open(nil).consume("b")
}

// A mail that was processed but could not be moved is not processed again.
func unsettled(t *testing.T, server *testservers.IMAPServer) {
	f := newFixture(t, server, nil)
	f.add("INBOX", "a", "b")
	s := f.open(nil)
	a := s.next("a")
	f.must(os.RemoveAll(filepath.Join(server.Root, f.mailbox.User, "Maildir", ".Done")))
	wantError(t, a.Settle(t.Context(), connector.Done, nil), `cannot move the mail to "Done"`)
	s.close()
	f.open(nil).consume("b")
	f.holds(2, "Done")
}

// The server has neither IDLE, MOVE, UIDPLUS nor SASL-IR.
func TestMinimalServer(t *testing.T) {
	t.Parallel()
	f := newFixture(t, testservers.Dovecot(t, nil, "imap_capability = IMAP4rev1"), nil)
	f.add("INBOX", "a")
	s := f.open(spec{"every": "100ms"})
	s.consume("a")
	f.add("INBOX", "b")
	s.consume("b")
	f.holds(2, "Done")
	f.holds(2, "INBOX", goimap.FlagDeleted)

	f.add("INBOX", "c")
	c := s.next("c")
	f.must(os.RemoveAll(filepath.Join(f.mailbox.Server.Root, f.mailbox.User, "Maildir", ".Done")))
	wantError(t, c.Settle(t.Context(), connector.Done, nil), "cannot move")
	f.holds(2, "INBOX", goimap.FlagDeleted)
}

func TestReadOnlyFolder(t *testing.T) {
	t.Parallel()
	server := testservers.Dovecot(t, map[string]string{"acl": "INBOX owner lri\nINBOX user=locked lr\n"}, "mail_plugins = acl", "plugin {\n acl = vfile:DIR/acl\n}")
	f := newFixture(t, server, nil)
	f.add("INBOX", "a")
	f.open(spec{"after": "keep"}).consume("a")
	seen := spec{"after": "flag", "flag": `\Seen`}
	wantError(t, f.open(seen).next("a").Settle(t.Context(), connector.Done, nil), `did not set the flag \Seen`)
	_, err := f.open(seen).tryNext()
	wantError(t, err, `did not set the flag \Seen`)
	_, err = newFixture(t, server, spec{"username": "locked"}).tryOpen(spec{"after": "flag"})
	wantError(t, err, "is read-only")
}

func TestConnecting(t *testing.T) {
	t.Parallel()
	testkit.Needs(t, testkit.Integration)
	cert, tlsPort := testkit.Issue(t, nil, testkit.Wanted{Subject: "mail", Hosts: []string{"127.0.0.1"}}), testkit.Port(t)
	server := testservers.Dovecot(t, map[string]string{"cert.pem": cert.Cert, "key.pem": cert.PKCS}, "ssl = yes", "ssl_cert = <DIR/cert.pem", "ssl_key = <DIR/key.pem",
		fmt.Sprintf("service imap-login {\n inet_listener imaps {\n port = %d\n }\n}", tlsPort))
	start, wrong := spec{"mode": "starttls", "ca": cert.Cert}, spec{"ref": "env:WRONG"}
	for name, c := range map[string]struct {
		settings spec
		want     string
	}{
		"TLS":             {spec{"port": tlsPort, "tls": spec{"ca": cert.Cert}}, ""},
		"STARTTLS":        {spec{"tls": start, "imap": spec{"auth": "login"}}, ""},
		"renewed token":   {spec{"tls": start, "password": nil, "security": "token"}, ""},
		"revoked token":   {spec{"password": nil, "security": "revoked"}, "permissions of the OAuth 2 client"},
		"wrong password":  {spec{"password": wrong}, "login failed: the server responded with NO"},
		"wrong LOGIN":     {spec{"password": wrong, "imap": spec{"auth": "login"}}, "check username and password"},
		"unknown CA":      {spec{"tls": spec{"mode": "starttls"}}, "check tls.ca"},
		"no implicit TLS": {spec{"tls": spec{"ca": cert.Cert}}, "TLS failed"},
		"silent":          {spec{"port": tlsPort, "timeout": "200ms"}, "did not respond in time; check the port and tls.mode"},
		"not allowed":     {spec{"allow": []string{}}, "TCP failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, server, c.settings)
			h, _ := f.Ping(t.Context(), "mailbox")
			if (h.State == outgoing.Up) != (c.want == "") || !strings.Contains(h.LastError, c.want) || strings.Contains(h.LastError+f.Log.String(), "open-") {
				t.Fatalf("the health is %+v, want %q and no secret", h, c.want)
			}
			if c.want == "" {
				f.add("INBOX", "a")
				f.open(nil).consume("a")
			}
		})
	}
}
