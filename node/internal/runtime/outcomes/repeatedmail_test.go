package outcomes

import (
	"context"
	"fmt"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/mailoutcome"
	"signalbox.internal/node/service"
)

// inbox is the recipient of a service's mails.
type inbox struct {
	t      *testing.T
	ledger *Ledger
	texts  []string
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	l := newLedger(openODB(t), t.TempDir())
	l.cfg.AdmitMails = func(context.Context) error { return nil }
	l.cfg.AdmitMailGroups = l.cfg.AdmitMails
	l.hasSMTP.Store(true)
	return &inbox{t: t, ledger: l}
}

// crashAfterMail runs a delivery that reads progress, sends a mail and never ends.
func (b *inbox) crashAfterMail(progress, text string, isConfirmed bool) {
	b.t.Helper()
	const to = "a@example.org"
	c := delivery()
	tracker, _ := b.ledger.Track(c).(*Tracker)
	tracker.Observe("kv.get", nil, progress)
	r, err := tracker.RecordMail(b.t.Context(), c, mailoutcome.Mail{Subject: "Notice", Recipients: []string{to}, Digest: func() string { return text }})
	if err != nil || r.Has(to) {
		return
	}
	end, err := r.Begin(b.t.Context(), mailoutcome.Transaction{Recipients: []string{to}, Wait: time.Minute})
	if err != nil {
		b.t.Fatal(err)
	}
	b.texts = append(b.texts, text)
	if isConfirmed {
		end(service.WriteExecuted)
	}
}

func (b *inbox) want(texts string) {
	b.t.Helper()
	if got := fmt.Sprint(b.texts); got != texts {
		b.t.Errorf("the recipient has %s, want %s", got, texts)
	}
}

func TestRedeliverySkipsAConfirmedMailWithOtherText(t *testing.T) {
	b := newInbox(t)
	b.crashAfterMail("none", "10:00", true)
	b.crashAfterMail("none", "10:01", true)
	b.want("[10:00]")
	b.crashAfterMail("first is done", "second", true)
	b.want("[10:00 second]")
}

func TestRedeliveryWaitsForAnInterruptedMailWithOtherText(t *testing.T) {
	b := newInbox(t)
	b.crashAfterMail("none", "10:00", false)
	b.crashAfterMail("none", "10:01", true)
	lost := listLost(t, b.ledger, 1)[0]
	if _, err := b.ledger.Settle(t.Context(), api.OnceDecision{Key: lost.Key, Version: lost.Version}); err != nil {
		t.Fatal(err)
	}
	b.crashAfterMail("none", "10:02", true)
	b.want("[10:00]")
	listLost(t, b.ledger, 0)
}
