package mails

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/outcomes/outcomestest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
)

// inbox is the recipient of a service's mails.
type inbox struct {
	t     *testing.T
	cfg   outcomes.Config
	store *outcomes.Store
	texts []string
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	cfg := outcomestest.Config(t)
	cfg.Question = Question
	return &inbox{t: t, cfg: cfg, store: outcomes.New(cfg)}
}

// listLost waits until a store lists so many unknown outcomes.
func listLost(t *testing.T, l *outcomes.Store, want int) (lost []outcomeapi.OnceRecord) {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("%d unknown outcomes are listed", want), func() bool {
		page, err := l.List(t.Context(), outcomeapi.ListOnceInput{Lost: true, Limit: 10}, content.For(odb.Admin, odb.Admin))
		lost = page.Items
		return err == nil && len(lost) == want
	})
	return lost
}

// mailCall is one delivery of a message. It has crashed unless end is called.
type mailCall struct {
	*inbox
	call    *service.Call
	tracker *Tracker
	entry   string

	redelivered bool
}

func (b *inbox) deliver(queueEntry string) mailCall {
	c := &service.Call{CID: odb.NewID(), Service: "s", Message: &service.Message{ID: "m", Source: "in"}}
	tracker, _ := New(b.store, b.cfg.Log).Track(c).(*Tracker)
	return mailCall{b, c, tracker, queueEntry, false}
}

func (c mailCall) context() context.Context {
	return resumable.With(c.t.Context(), c.call, &resumable.Run{QueueEntry: c.entry, Redelivered: c.redelivered})
}

// send returns the error of a mail that is held back.
func (c mailCall) send(text string, outcome service.WriteOutcome) error {
	const to = "a@example.org"
	r, err := c.tracker.RecordMail(c.context(), c.call, mailoutcome.Mail{Subject: "Notice", Recipients: []string{to}, Digest: func() string { return text }})
	if err != nil || r.Has(to) {
		return err
	}
	end, err := r.Begin(c.context(), mailoutcome.Transaction{Recipients: []string{to}, Wait: time.Minute})
	if err != nil {
		return err
	}
	if outcome != service.WriteNotExecuted {
		c.texts = append(c.texts, text)
	}
	end(outcome)
	if outcome != service.WriteExecuted {
		r.Fail()
	}
	return nil
}

func (c mailCall) mail(text string, results ...service.WriteOutcome) mailCall {
	for _, o := range results {
		_ = c.send(text, o) // the service catches the error
	}
	return c
}

func (c mailCall) end(failed bool) { c.tracker.End(c.context(), failed) }

func (b *inbox) settle() {
	b.t.Helper()
	lost := listLost(b.t, b.store, 1)[0]
	if _, err := b.store.Settle(b.t.Context(), outcomeapi.OnceDecision{Key: lost.Key, Version: lost.Version}); err != nil {
		b.t.Fatal(err)
	}
}

func (b *inbox) want(texts string) {
	b.t.Helper()
	if got := fmt.Sprint(b.texts); got != texts {
		b.t.Errorf("the recipient has %s, want %s", got, texts)
	}
}

const (
	confirmed   = service.WriteExecuted
	unconfirmed = service.WriteUnknown
)

func TestRetrySkipsOnlyAnIdenticalMail(t *testing.T) {
	b := newInbox(t)
	for _, code := range []string{"462481", "739376", "462481"} {
		b.deliver("").mail(code, confirmed).end(true)
	}
	b.want("[462481 739376]")
}

func TestMailThatResemblesAnUnconfirmedOneIsHeld(t *testing.T) {
	b := newInbox(t)
	b.deliver("").mail("10:00", unconfirmed)
	b.deliver("").mail("10:01", confirmed, confirmed)
	b.settle()
	b.deliver("").mail("10:02", confirmed, confirmed)
	if held := listLost(t, b.store, 1)[0]; !held.Cause.Is(base.CauseMailMayRepeat) {
		t.Errorf("got %+v; want a mail that may repeat the settled one", held)
	}
	b.settle()
	b.deliver("").mail("10:03", confirmed)
	b.want("[10:00]")
	listLost(t, b.store, 0)
}

func TestSettledMailIsFoundAmongMailsWithItsSubject(t *testing.T) {
	b := newInbox(t)
	b.deliver("").mail("a1", confirmed).mail("b1", unconfirmed).end(true)
	b.settle()
	b.deliver("").mail("a2", confirmed).mail("b2", confirmed).end(true)
	b.want("[a1 b1 a2]")
	b.settle()
	b.deliver("").mail("a3", confirmed).mail("b3", confirmed).mail("c3", confirmed).end(false)
	b.want("[a1 b1 a2 a3 c3]")
	listLost(t, b.store, 0)
}

func TestServiceRetriesAFailedMail(t *testing.T) {
	b := newInbox(t)
	b.deliver("").mail("a", service.WriteNotExecuted, confirmed).mail("b", unconfirmed, confirmed, confirmed).mail("c", confirmed, confirmed).end(true)
	b.want("[a b c c]")
	b.settle()
	b.deliver("").mail("a", confirmed).mail("b", confirmed).mail("c", confirmed, confirmed).end(false)
	b.want("[a b c c]")
}

func TestMailsOfASucceededMessage(t *testing.T) {
	for name, c := range map[string]struct {
		first, second, want string
	}{
		"redelivery":                   {"1", "1", "[a]"},
		"new message with the ID":      {"1", "2", "[a a]"},
		"resend":                       {"1", "", "[a a]"},
		"source without queue entries": {"", "", "[a a]"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newInbox(t)
			b.deliver(c.first).mail("a", confirmed).end(false)
			b.deliver(c.second).mail("a", confirmed).end(true)
			b.want(c.want)
			b.deliver("").mail("a", confirmed).end(false) // the resend of the failed message
			b.want(c.want)
		})
	}
}

func TestRedeliveryByASourceWithoutEntries(t *testing.T) {
	for name, c := range map[string]struct {
		entry       string
		redelivered bool
		want        string
	}{
		"by ID":             {resumable.EntryByID, false, "[a]"},
		"marked":            {resumable.EntryByFlag, true, "[a]"},
		"deliberate repeat": {resumable.EntryByFlag, false, "[a a]"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newInbox(t)
			b.deliver(c.entry).mail("a", confirmed).end(false)
			second := b.deliver(c.entry)
			second.redelivered = c.redelivered
			second.mail("a", confirmed).end(false)
			b.want(c.want)
		})
	}
}

var errNoQuorum = errors.New("no quorum")

type readOnlyODB struct{ outcomes.Database }

func (readOnlyODB) ChangeOnces(context.Context, []odb.OnceChange) error { return errNoQuorum }

func TestUnconfirmedMailAfterAStartWithoutTheODB(t *testing.T) {
	for name, hasReachedODB := range map[string]bool{"first start": false, "restart": true} {
		t.Run(name, func(t *testing.T) {
			b := newInbox(t)
			online, offline := b.cfg, b.cfg
			offline.ODB = readOnlyODB{online.ODB}
			offline.RequireUpgraded = func(context.Context, string) error { return errNoQuorum }
			first := offline
			if hasReachedODB {
				first.RequireUpgraded = online.RequireUpgraded
			}
			b.store = outcomes.New(first)
			b.deliver("").mail("a", unconfirmed).end(true)
			for _, cfg := range []outcomes.Config{offline, online} {
				b.store = outcomes.New(cfg)
				if err := b.deliver("").send("a", confirmed); err == nil || service.AsError(err).Status != http.StatusFailedDependency {
					t.Errorf("the retry returned %v; want the status 424", err)
				}
			}
			b.want("[a]")
			var running sync.WaitGroup
			running.Go(func() { _ = b.store.Run(t.Context()) }) // it moves the local record to the ODB
			t.Cleanup(running.Wait)
			listLost(t, b.store, 1)
		})
	}
}

func TestStoredErrorsOfMailsAreNoDeviceWrites(t *testing.T) {
	b := newInbox(t)
	c := b.deliver("").mail("a", unconfirmed)
	c.end(true)
	m := messageapi.Message{CID: c.call.CID, Service: "s", Source: "m", At: time.Now(), Status: http.StatusFailedDependency, Code: service.CodeOutgoing, Error: "any text"}
	wantNoWarning := func(bulk bool) {
		t.Helper()
		if warning, err := b.store.CheckResend(t.Context(), m, bulk); warning != nil || err != nil {
			t.Errorf("got %q, %v; want no warning", warning, err)
		}
	}
	wantNoWarning(false)
	if _, err := b.store.CheckResend(t.Context(), m, true); err == nil || !strings.Contains(err.Error(), "its mail or HL7 message may have been sent") {
		t.Errorf("a resend by filter returned %v; want it to wait for the mail", err)
	}
	b.settle()
	wantNoWarning(true)
	m.CID = "other"
	if warning, _ := b.store.CheckResend(t.Context(), m, false); warning == nil || !strings.Contains(warning.Text, "device write") {
		t.Errorf("got %q for a message without a record; want the warning about a device write", warning)
	}
}
