package imap_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	goimap "github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/imap"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

type spec = sourcetest.Spec

func connection(box mailtest.Mailbox, extra spec) spec {
	s := spec{
		"type": "imap", "host": "127.0.0.1", "port": box.Server.Port, "allow": "127.0.0.1", "tls": spec{"mode": "none"},
		"username": box.User, "password": spec{"ref": "env:RIGHT"},
	}
	maps.Copy(s, extra)
	return s
}

// fixture is a new mailbox, its connection, and the cursor of one channel.
type fixture struct {
	now    func() time.Time // the cluster's clock; can be nil
	before json.RawMessage  // the channel's spec before the upgrade
	*connectortest.Box
	t       *testing.T
	mailbox mailtest.Mailbox
	state   connectortest.ChannelState

	mu     sync.Mutex
	cursor map[string][]byte
	outage error // of the ODB
}

func newFixture(t *testing.T, server *testservers.IMAPServer, extra spec) *fixture {
	t.Helper()
	f := &fixture{Box: connectortest.New(t, imap.Connector{}), t: t, mailbox: mailtest.Mailbox{Server: server, User: strings.ToLower(rand.Text())}}
	maps.Copy(f.Vault, connectortest.Vault{
		"RIGHT": server.Password, "WRONG": "open-barley", "oauth2:token": "open-expired", "oauth2:token:next": server.Password, "oauth2:revoked": "open-revoked",
	})
	f.Put(connectortest.Specs{"mailbox": string(f.encode(connection(f.mailbox, extra)))})
	return f
}

func (f *fixture) Load(context.Context) (map[string][]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cursor, f.outage
}

func (f *fixture) Save(_ context.Context, entries map[string][]byte) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.outage != nil {
		return f.outage
	}
	merged := map[string][]byte{}
	maps.Copy(merged, f.cursor)
	maps.Copy(merged, entries)
	f.cursor = merged
	return nil
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) encode(value any) []byte {
	f.t.Helper()
	text, err := json.Marshal(value)
	f.must(err)
	return text
}

func mailWith(text string) string { return "Subject: test\r\n\r\n" + text }

func (f *fixture) add(folder string, texts ...string) {
	f.t.Helper()
	for _, text := range texts {
		f.must(f.mailbox.Append(folder, []byte(mailWith(text))))
	}
}

func (f *fixture) holds(want int, folder string, flags ...goimap.Flag) {
	f.t.Helper()
	if got, err := f.mailbox.Count(folder, flags...); got != want || err != nil {
		f.t.Errorf("%s has %d messages with the flags %s (%v), want %d", folder, got, flags, err, want)
	}
}

// change flags a mail of the inbox as a person would.
func (f *fixture) change(uid goimap.UID, flag goimap.Flag, expunge bool) {
	f.t.Helper()
	f.must(f.mailbox.Do(func(c *imapclient.Client) error {
		c.Select("INBOX", nil)
		err := c.Store(goimap.UIDSetNum(uid), &goimap.StoreFlags{Op: goimap.StoreFlagsAdd, Flags: []goimap.Flag{flag}}, nil).Close()
		if err == nil && expunge {
			err = c.Expunge().Close()
		}
		return err
	}))
}

type source struct {
	connector.Source
	*fixture
	close func()
}

// tryOpen starts the channel. It polls once an hour unless the settings say otherwise.
func (f *fixture) tryOpen(settings spec) (*source, error) {
	f.t.Helper()
	all := spec{"every": "1h"}
	maps.Copy(all, settings)
	decoded, err := odb.Decode("channel", f.encode(spec{"transport": "imap", "connection": "mailbox", "service": "s", "imap": all}))
	f.must(err)
	channel := odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{ID: "id1", Name: "orders"}, S: decoded.(*odb.ChannelSpec)}
	s, release, err := f.Receive(f.t.Context(), connector.Subscription{
		Named: channel, Exclusive: true, Cursor: f, Now: f.now, OnGap: f.state.AddGap,
		BeforeUpgrade: func(context.Context) (json.RawMessage, error) { return f.before, nil },
	})
	if err != nil {
		return nil, err
	}
	closeOnce := sync.OnceFunc(func() {
		f.must(s.Close())
		release()
	})
	f.t.Cleanup(closeOnce)
	return &source{s, f, closeOnce}, nil
}

func (f *fixture) open(settings spec) *source {
	f.t.Helper()
	s, err := f.tryOpen(settings)
	f.must(err)
	return s
}

func (s *source) tryNext() (*connector.Delivery, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	return s.Next(ctx)
}

func (s *source) next(text string) *connector.Delivery {
	s.t.Helper()
	d, err := s.tryNext()
	s.must(err)
	if string(d.Body) != mailWith(text) {
		s.t.Fatalf("received %.60q (%v), want %.60q", d.Body, d.Fault, text)
	}
	return d
}

func (s *source) settle(d *connector.Delivery, v connector.Verdict) {
	s.t.Helper()
	s.must(d.Settle(s.t.Context(), v, nil))
}

func (s *source) consume(texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		s.settle(s.next(text), connector.Done)
	}
}

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("the error is %v, want one with %q", err, part)
	}
}
