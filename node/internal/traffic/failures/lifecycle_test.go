package failures

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

var (
	onlyUnresolved = messageapi.MessageQuery{Unresolved: true}
	onlyFailed     = messageapi.MessageQuery{Outcome: []string{"failed"}}
)

// expect compares the rows of a query, each as "cid outcome state attempts [resolution]".
func (r *rig) expect(t *testing.T, q messageapi.MessageQuery, want ...string) {
	t.Helper()
	var got []string
	for _, m := range r.list(t, q) {
		row := fmt.Sprint(m.CID, " ", m.Outcome, " ", m.State, " ", m.Attempts)
		if m.Resolved {
			row += " " + m.Resolution.How
		}
		got = append(got, row)
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v lists %q, want %q", q, got, want)
	}
}

// record stores an attempt and advances the clock past it.
func (r *rig) record(t *testing.T, cid string, changes ...func(*trace.Exchange)) {
	t.Helper()
	r.exchange(cid, func(e *trace.Exchange) {
		for _, change := range changes {
			change(e)
		}
	})
	r.clock.add(time.Millisecond)
	r.waitFlushed(t)
}

// inThePast makes the recorded attempts older than resends, which use the system clock.
func inThePast(rigs ...*rig) {
	for i, r := range rigs {
		r.clock.add(time.Duration(i-len(rigs)) * time.Hour)
	}
}

func fileAttempt(n int, retrying bool) func(*trace.Exchange) {
	return func(e *trace.Exchange) {
		e.Transport, e.Source, e.Attempt, e.Retrying, e.Method, e.Path = "file", "a.csv", n, retrying, "", ""
	}
}

func TestResendResolves(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	nodes, snap := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h"}`)
	one, two := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	inThePast(one)
	one.record(t, "a", fail)
	one.record(t, "b", fail)
	a := idsOf(two.list(t, messageapi.MessageQuery{CID: "a"}))

	one.fails = service.Errorf(500, "internal", "still broken")
	two.resend(t, messageapi.Resend{IDs: a, Key: "1"})
	one.waitFlushed(t)
	two.expect(t, onlyUnresolved, "b failed failed 1", "a failed failed 2")

	one.fails = nil
	first, err := two.Resend(t.Context(), messageapi.Resend{IDs: a, Key: "2"}, "ann", content.Permission{})
	if err != nil || first.Items[0].Outcome != "done" || first.Items[0].Resolved {
		t.Fatalf("resend: %+v, %v", first, err)
	}
	one.waitFlushed(t)
	two.expect(t, onlyUnresolved, "b failed failed 1")
	for _, q := range []messageapi.MessageQuery{{}, onlyFailed, {Limit: 1}} {
		two.expect(t, q, "b failed failed 1", "a failed resolved 3 resent")
	}
	if r := two.list(t, messageapi.MessageQuery{CID: "a"})[0].Resolution; r.CID != first.Items[0].CID || r.By != "ann" {
		t.Errorf("the resolution %+v does not link the resend", r)
	}

	for _, in := range []messageapi.Resend{{IDs: a, SkipResolved: true, Key: "3"}, {IDs: []string{"a"}, Key: "4"}} {
		if got := two.resend(t, in); len(got) != 1 || !strings.HasPrefix(got[0], "skipped it is already resolved") || one.callCount() != 2 {
			t.Errorf("%+v: %q after %d calls, want a skip", in, got, one.callCount())
		}
	}
	repeat, err := two.Resend(t.Context(), messageapi.Resend{IDs: a, Key: "5"}, "ann", content.Permission{})
	if err != nil || !repeat.Items[0].Resolved || !strings.Contains(repeat.Items[0].Warning, "already resolved: resent") || one.callCount() != 3 {
		t.Errorf("a repeat by id returned %+v, %v, want a call and a warning", repeat, err)
	}
}

func TestAttemptsAcrossNodes(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	nodes, snap := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h","messages":{"keep":"failed"}}`)
	one, two := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	inThePast(one, two)
	for range 12 { // more than a history lists
		one.record(t, "first", fail, fileAttempt(1, true))
	}
	two.expect(t, onlyFailed, "first failed retrying 12")
	two.expect(t, onlyUnresolved)
	early := idsOf(one.list(t, onlyFailed))
	if got := one.resend(t, messageapi.Resend{IDs: early}); len(got) != 1 || !strings.Contains(got[0], "still being retried") {
		t.Errorf("a resend during the retries: %q", got)
	}

	two.record(t, "second", fail, fileAttempt(1, false))
	one.expect(t, onlyUnresolved, "second failed failed 13")
	two.record(t, "moved back", fileAttempt(1, false), func(e *trace.Exchange) { e.Redelivered = true })
	one.expect(t, messageapi.MessageQuery{}, "moved back done resolved 14 retried")
	one.expect(t, onlyFailed, "second failed resolved 14 retried")
	one.expect(t, messageapi.MessageQuery{Node: "one"}, "first failed resolved 14 retried")
	one.clock.add(3 * time.Hour)
	if got := one.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{Service: "orders"}}); len(got) != 0 {
		t.Errorf("a resend by service repeats the resolved message: %q", got)
	}

	two.record(t, "again", fail, fileAttempt(1, false))
	one.expect(t, onlyUnresolved, "again failed failed 15")
	both := slices.Concat(early, idsOf(one.list(t, onlyUnresolved)))
	if got := one.resend(t, messageapi.Resend{IDs: both, Key: "k"}); !slices.Equal(got, []string{"done", "done"}) || one.callCount() != 0 || two.callCount() != 1 {
		t.Errorf("two attempts at one message: %q after %d and %d calls, want one call on the last node", got, one.callCount(), two.callCount())
	}
}

// ledger has one run.
type ledger struct {
	noRuns
	mu    sync.Mutex
	state odb.RunState
}

func (l *ledger) set(state odb.RunState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.state = state
}

func (l *ledger) RunByID(context.Context, string) (odb.Run, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return odb.Run{State: l.state}, nil
}

func TestJobAttempts(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"slow":"1h"}`))
	r.runs.set(odb.RunPlanned)
	inThePast(r)
	job := service.Job{Name: "nightly", Run: "run-1", Planned: time.Date(2030, 1, 2, 3, 0, 0, 0, time.UTC), Origin: "schedule"}
	for job.Attempt = 1; job.Attempt <= 2; job.Attempt++ {
		r.record(t, fmt.Sprint("cid", job.Attempt), fail, func(e *trace.Exchange) {
			e.Transport, e.Channel, e.Method, e.Source, e.Attempt, e.Call = messagelog.TransportScheduler, "", "", job.Name, job.Attempt, &service.Call{Job: &job}
		})
	}
	r.expect(t, onlyFailed, "cid2 failed retrying 2")
	r.runs.set(odb.RunDone) // on a node that is unavailable
	r.expect(t, onlyFailed, "cid2 failed resolved 2 retried")
	r.runs.set(odb.RunFailed)
	if got := r.resend(t, messageapi.Resend{Query: &onlyUnresolved}); !slices.Equal(got, []string{"done"}) {
		t.Fatalf("resend: %q", got)
	}
	if got := r.calls[0].Job; got.Run != job.Run || !got.Planned.Equal(job.Planned) || got.Origin != job.Origin {
		t.Errorf("the service got the job %+v, want %+v", got, job)
	}
	r.expect(t, onlyUnresolved)
}

func (r *rig) discarded(t *testing.T, ids ...string) (out []string) {
	t.Helper()
	got, err := r.Discard(t.Context(), messageapi.Discard{IDs: ids}, "ann", content.Permission{})
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range got.Items {
		out = append(out, strings.TrimSpace(d.Outcome+" "+d.Error))
	}
	return out
}

func TestDiscard(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	nodes, snap, dir := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h"}`), t.TempDir()
	one, two := newRig(t, nodes[0], dir, snap), newRig(t, nodes[1], t.TempDir(), snap)
	one.clock.add(-48 * time.Hour)
	one.record(t, "a", fail)
	one.record(t, "b", fail)
	one.record(t, "well")
	one.clock.add(48 * time.Hour) // the action result goes into a new file that has no messages
	well := idsOf(two.list(t, messageapi.MessageQuery{CID: "well"}))[0]
	got := two.discarded(t, "a", "a", well, "", "unknown")
	for i, want := range []string{"discarded", "discarded", "skipped it has already succeeded", "skipped", "skipped"} {
		if len(got) != 5 || !strings.HasPrefix(got[i], want) {
			t.Fatalf("discard: %q, want %q at %d", got, want, i)
		}
	}
	if _, err := two.Discard(t.Context(), messageapi.Discard{}, "ann", content.Permission{}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("discard without ids: %v", err)
	}
	if got := two.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{CID: "a"}}); len(got) != 0 || one.callCount() != 0 {
		t.Errorf("a resend by query processes the discarded message: %q", got)
	}
	one.stop()
	nodes[0].Mux = http.NewServeMux()
	one = newRig(t, nodes[0], dir, snap)
	one.waitFlushed(t)
	one.expect(t, onlyFailed, "b failed failed 1", "a failed resolved 1 discarded")
}

// blocking is an invoker whose calls wait until release is closed.
type blocking struct{ entered, release chan struct{} }

func (b blocking) Invoke(context.Context, *service.Call) ([]byte, error) {
	close(b.entered) // a second call panics
	<-b.release
	return nil, nil
}

func TestConcurrentResends(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r, b := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`)), blocking{make(chan struct{}), make(chan struct{})}
	r.cfg.Sender.Invoker = b
	r.record(t, "a", fail)
	var first sync.WaitGroup
	first.Go(func() {
		_, _ = r.Resend(t.Context(), messageapi.Resend{IDs: []string{"a"}, Key: "ann"}, "ann", content.Permission{})
	})
	<-b.entered
	got := append(r.resend(t, messageapi.Resend{Query: &onlyUnresolved, Key: "bob"}), r.discarded(t, "a")...)
	close(b.release)
	first.Wait()
	if want := "skipped " + errBusy.Error(); !slices.Equal(got, []string{want, want}) {
		t.Errorf("a resend and a discard during a resend: %q", got)
	}
}

func TestQueryRepeatsSuccessOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"content":"all"}}`))
	inThePast(r)
	r.record(t, "a")
	for _, key := range []string{"1", "2"} {
		r.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{Outcome: []string{"done"}}, Key: key})
	}
	if r.callCount() != 1 {
		t.Errorf("the service was called %d times, want once", r.callCount())
	}
}
