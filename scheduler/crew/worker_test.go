package crew

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// inBubble runs a worker in a synctest bubble.
func inBubble(t *testing.T, cfg Config, test func(t *testing.T, w *Worker)) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		w := New(cfg)
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- w.Run(ctx) }()
		synctest.Wait()
		test(t, w)
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

// sleepingService returns a service that runs for d unless it is canceled.
func sleepingService(d time.Duration) func(context.Context, Order) Outcome {
	return func(ctx context.Context, o Order) Outcome {
		select {
		case <-time.After(d):
			return Outcome{State: odb.RunDone, Output: []byte(`"` + o.Job + `"`)}
		case <-ctx.Done():
			return Outcome{State: odb.RunFailed, Reason: "the service failed"}
		}
	}
}

func order(run string, attempt int) Order {
	return Order{Attempt: Attempt{run, attempt}, Job: "nightly", Service: "orders.close"}
}

// states formats an answer's reports as run/attempt state.
func states(a Answer) string {
	var out []string
	for _, r := range a.Ended {
		state := string(r.State)
		if r.Refused {
			state = "refused"
		}
		out = append(out, fmt.Sprintf("%s/%d %s", r.Run, r.Attempt.Attempt, state))
	}
	slices.Sort(out)
	return strings.Join(out, ", ")
}

func TestReportIsKeptUntilConfirmed(t *testing.T) {
	inBubble(t, Config{Do: sleepingService(time.Second)}, func(t *testing.T, w *Worker) {
		ctx := t.Context()
		if a := w.Ask(ctx, Ask{Term: 1, Number: 1, Orders: []Order{order("a", 1)}, Wait: time.Hour}); len(a.Ended) != 0 || !slices.Equal(a.Holds, []Attempt{{"a", 1}}) {
			t.Fatalf("an order is answered %+v", a)
		}
		start := time.Now()
		a := w.Ask(ctx, Ask{Term: 1, Number: 2, Wait: time.Hour})
		if took := time.Since(start); states(a) != "a/1 done" || took != time.Second {
			t.Fatalf("%s after %s", states(a), took)
		}
		if r := a.Ended[0]; r.Took != time.Second || r.Output != `"nightly"` || r.Size != 9 {
			t.Errorf("report %+v", r)
		}
		if b := w.Ask(ctx, Ask{Term: 1, Number: 3, Heard: a.Last, Wait: time.Minute}); len(b.Ended) != 0 || len(b.Holds) != 1 || time.Since(start) != time.Second+time.Minute {
			t.Errorf("what was heard is told again, or not held: %+v after %s", b, time.Since(start))
		}
		if b := w.Ask(ctx, Ask{Term: 2, Number: 1}); states(b) != "a/1 done" {
			t.Errorf("the next leader hears %q", states(b))
		}
		if b := w.Ask(ctx, Ask{Term: 2, Number: 2, Written: []Attempt{{"a", 1}}}); len(b.Holds) != 0 || w.InHand() != 0 {
			t.Errorf("a confirmed report is held: %+v", b)
		}
	})
}

func TestOrdersThatAreNotStarted(t *testing.T) {
	var calls atomic.Int32
	var drained atomic.Bool
	cfg := Config{Most: 3, Payloads: 10, Do: func(ctx context.Context, o Order) Outcome {
		calls.Add(1)
		return sleepingService(time.Minute)(ctx, o)
	}, Takes: func() error {
		if drained.Load() {
			return errors.New("the node is draining")
		}
		return nil
	}}
	inBubble(t, cfg, func(t *testing.T, w *Worker) {
		ctx := t.Context()
		begin := func(want string, term, number int64, orders ...Order) {
			t.Helper()
			a := w.Ask(ctx, Ask{Term: term, Number: number, Orders: orders})
			synctest.Wait()
			if got := states(a); got != want || int(calls.Load()) != w.InHand() {
				t.Errorf("got %q, want %q; %d calls, %d in hand", got, want, calls.Load(), w.InHand())
			}
		}
		begin("", 2, 5, order("a", 1))
		begin("", 2, 6, order("a", 1)) // a duplicate
		begin("a/2 refused", 2, 7, order("a", 2))
		begin("b/1 refused", 2, 6, order("b", 1)) // after a later ask
		if a := w.Ask(ctx, Ask{Term: 1, Number: 9, Orders: []Order{order("c", 1)}, Cancel: []string{"a"}}); a.Term != 2 || len(a.Holds) != 0 {
			t.Errorf("a deposed leader is answered %+v", a)
		}
		large := order("d", 1)
		large.Payload = json.RawMessage(`"012345678901234567890"`)
		begin("", 3, 1, large) // a single payload may exceed the limit
		begin("e/1 refused", 3, 2, large.withRun("e"))
		drained.Store(true)
		begin("f/1 refused", 3, 3, order("f", 1))
		drained.Store(false)
		begin("h/1 refused", 3, 4, order("g", 1), order("h", 1))
	})
}

func (o Order) withRun(run string) Order { o.Run = run; return o }

func TestCanceledCalls(t *testing.T) {
	cfg := Config{Do: func(ctx context.Context, o Order) Outcome {
		if o.Run == "deaf" {
			<-time.After(time.Hour)
			return Outcome{State: odb.RunDone}
		}
		return sleepingService(time.Hour)(ctx, o)
	}}
	inBubble(t, cfg, func(t *testing.T, w *Worker) {
		late, deaf := order("late", 1), order("deaf", 1)
		late.Timeout, deaf.Timeout = time.Minute, time.Minute
		start := time.Now()
		w.Ask(t.Context(), Ask{Term: 1, Number: 1, Orders: []Order{late, deaf, order("old", 1)}})
		a := w.Ask(t.Context(), Ask{Term: 1, Number: 2, Cancel: []string{"old", "unknown"}, Wait: time.Hour})
		if states(a) != "old/1 failed" || a.Ended[0].Reason != "the run was canceled" || time.Since(start) != 0 {
			t.Errorf("%+v after %s", a.Ended, time.Since(start))
		}
		a = w.Ask(t.Context(), Ask{Term: 1, Number: 3, Heard: a.Last, Wait: time.Hour})
		if states(a) != "late/1 timed_out" || time.Since(start) != time.Minute {
			t.Errorf("%s after %s", states(a), time.Since(start))
		}
		a = w.Ask(t.Context(), Ask{Term: 1, Number: 4, Heard: a.Last, Wait: time.Hour})
		if states(a) != "deaf/1 timed_out" || time.Since(start) != time.Minute+cancelGrace {
			t.Errorf("%s after %s", states(a), time.Since(start))
		}
		<-time.After(time.Hour) // until the call that ignores cancellation ends
	})
}

func TestLeave(t *testing.T) {
	do := func(ctx context.Context, o Order) Outcome {
		return sleepingService(time.Duration(o.Attempt.Attempt)*time.Second)(ctx, o)
	}
	inBubble(t, Config{Do: do}, func(t *testing.T, w *Worker) {
		start := time.Now()
		w.Ask(t.Context(), Ask{Term: 1, Number: 1, Orders: []Order{order("short", 1), order("long", 1000)}})
		heard, ctx := make(chan []Report), t.Context()
		go func() { heard <- collectReports(ctx, w, 2) }()
		if err := w.Leave(ctx, 30*time.Second); err != nil || time.Since(start) != 28*time.Second {
			t.Errorf("left after %s: %v", time.Since(start), err)
		}
		if all := (Answer{Ended: <-heard}); states(all) != "long/1000 unknown, short/1 done" || all.Ended[1].Reason != errInterrupted.Error() {
			t.Errorf("the leader heard %+v", all.Ended)
		}
		if a := w.Ask(ctx, Ask{Term: 1, Number: 1000, Orders: []Order{order("next", 1)}}); states(a) != "next/1 refused" {
			t.Errorf("a worker that has left answers %q", states(a))
		}
	})
}

// collectReports polls a worker and confirms its reports until it has the given number.
func collectReports(ctx context.Context, w *Worker, reports int) (heard []Report) {
	a := Ask{Term: 1, Number: 1, Wait: time.Hour}
	for {
		a.Number++
		now := w.Ask(ctx, a)
		heard, a.Heard, a.Written = append(heard, now.Ended...), now.Last, nil
		for _, r := range now.Ended {
			a.Written = append(a.Written, r.Attempt)
		}
		if len(heard) >= reports {
			a.Wait = 0
			w.Ask(ctx, a)
			return heard
		}
	}
}

func TestLeaveWithoutALeader(t *testing.T) {
	inBubble(t, Config{Do: sleepingService(time.Second)}, func(t *testing.T, w *Worker) {
		start := time.Now()
		w.Ask(t.Context(), Ask{Term: 1, Number: 1, Orders: []Order{order("a", 1)}})
		if err := w.Leave(t.Context(), 10*time.Second); err == nil || time.Since(start) != 3*time.Second {
			t.Errorf("left after %s: %v", time.Since(start), err)
		}
	})
}

func TestOutputIsText(t *testing.T) {
	for name, output := range map[string]string{
		"short": "done", "cut in a letter": strings.Repeat("ü", odb.MaxRunOutput), "no text": strings.Repeat("\xff\x00", odb.MaxRunOutput),
	} {
		got := outputTail([]byte(output))
		if len(got) > odb.MaxRunOutput || len(got) < min(len(output), odb.MaxRunOutput-3) || !utf8.ValidString(got) || strings.Contains(got, "\x00") {
			t.Errorf("%s: %d bytes, %.20q", name, len(got), got)
		}
		if utf8.ValidString(output) && !strings.HasSuffix(output, got) {
			t.Errorf("%s: %.20q is not its end", name, got)
		}
	}
}

// A run that only this node knows to have finished would repeat if the node stopped.
func TestAttemptIsTrackedUntilItsReportIsConfirmed(t *testing.T) {
	t.Parallel()
	var tracked atomic.Int64
	track := func(Order) func() {
		tracked.Add(1)
		return func() { tracked.Add(-1) }
	}
	inBubble(t, Config{Do: sleepingService(time.Second), Track: track, Most: 1}, func(t *testing.T, w *Worker) {
		w.Ask(t.Context(), Ask{Term: 1, Number: 1, Orders: []Order{order("a", 1), order("rejected", 1)}})
		if resp := w.Ask(t.Context(), Ask{Term: 1, Number: 2, Wait: time.Minute}); len(resp.Ended) != 1 || tracked.Load() != 1 {
			t.Errorf("%d are tracked after the response %+v", tracked.Load(), resp)
		}
		w.Ask(t.Context(), Ask{Term: 1, Number: 3, Written: []Attempt{{"a", 1}}})
		if n := tracked.Load(); n != 0 {
			t.Errorf("%d are tracked after the confirmation", n)
		}
	})
}
