package throttle

import (
	"context"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/odb"
)

func TestChangedConnectionEndsTheWaitOfMail(t *testing.T) {
	t.Parallel()
	m := oneOfThree(nil)
	p := &pacer{limiter: &limiter{name: "mail", hold: hold{m: m}, isMail: true}, ticket: &Ticket{m: m, usage: &usage{}}}
	m.active.Store(&table{limiters: map[string]*limiter{"mail": p.limiter}})
	if !p.mayWait(t.Context(), time.Minute) {
		t.Error("the mail does not wait for an unchanged connection")
	}
	p.hold.extend(time.Minute)
	m.active.Store(&table{limiters: map[string]*limiter{"mail": {name: "mail"}}})
	if err := p.Wait(t.Context()); err == nil || err.Code != CodeThrottled {
		t.Errorf("got %v, want %s", err, CodeThrottled)
	}
}

func TestSpareRequestsDoNotQueueBeforeProduction(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		m := New(Config{})
		l := &limiter{name: "crm", hold: hold{m: m}, rate: newRate(m, "crm", odb.OutgoingRateLimit{Requests: 2, Per: odb.Duration(time.Second), Burst: 1})}
		send := func(ctx context.Context) {
			if err := (&pacer{limiter: l}).Wait(ctx); err != nil {
				t.Error(err)
			}
		}
		var rehearsal sync.WaitGroup
		for range 8 {
			rehearsal.Go(func() { send(admission.SpareOnly(t.Context())) })
		}
		second := time.NewTicker(time.Second)
		for range 20 {
			due := <-second.C
			send(t.Context())
			if waited := time.Since(due); waited > l.rate.interval {
				t.Errorf("production waited %s, want at most one slot of %s", waited, l.rate.interval)
			}
		}
		rehearsal.Wait()
	})
}

func TestChangedCredentialEndsTheHoldOfMail(t *testing.T) {
	t.Parallel()
	m := oneOfThree(nil)
	apply := func(client string) {
		snap, err := odb.NewSnapshot(1, []odb.Definition{
			{ID: "1", Kind: "outgoing", Name: "mail", Spec: []byte(`{"type":"smtp","host":"mail.example","username":"ann","security":"office"}`)},
			{ID: "2", Kind: "security", Name: "office", Spec: []byte(`{"type":"oauth2","grant":"authorization_code","token_url":"https://login.example",` +
				`"consent":{"url":"https://login.example"},"client_id":"` + client + `"}`)},
		})
		if err != nil {
			t.Fatal(err)
		}
		m.Apply(snap)
	}
	apply("wrong")
	m.limiter("mail").hold.extend(time.Minute)
	for _, c := range []struct {
		client string
		held   bool
	}{{"wrong", true}, {"right", false}} {
		apply(c.client)
		if held := m.HeldFor("mail") > 0; held != c.held {
			t.Errorf("with the %s client: held is %t, want %t", c.client, held, c.held)
		}
	}
}
