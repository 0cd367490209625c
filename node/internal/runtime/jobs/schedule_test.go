package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

// services answers calls as a node's invoker does, and remembers them.
type services struct {
	mu    sync.Mutex
	calls []*service.Call
	err   error
}

func (s *services) Invoke(_ context.Context, c *service.Call) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = append(s.calls, c)
	return []byte(`"done"`), s.err
}

func (s *services) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.calls)
}

// box is one node of a cluster that has nothing but a schedule.
type box struct {
	*Schedule
	services services
	stop     func()
}

// openBoxes runs nodes of one cluster on one ODB; only the first ones lead.
func openBoxes(t *testing.T, leaders int, names ...string) map[string]*box {
	t.Helper()
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	snap, err := store.Load(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	boxes := map[string]*box{}
	for i, n := range peertest.New(t, names...) {
		b := &box{}
		b.Schedule, err = New(Config{
			Node: n.Name, Store: store, Peers: n.Nodes, Invoker: &b.services, Takes: func() bool { return true }, Leads: i < leaders,
			Stops: func() bool { return false }, Revision: func() int64 { return 0 }, OnNews: func(string, string) {}, Own: []scheduler.Own{{Name: "tidy", Rule: timetable.Rule{Interval: "1h"}, Do: func(context.Context) (string, error) { return "", nil }}}, Log: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		b.Handle(n.Mux)
		if problems := b.Apply(t.Context(), snap); len(problems) > 0 {
			t.Fatal(problems)
		}
		ctx, stop := context.WithCancel(context.Background())
		ended := make(chan error, 1)
		go func() { ended <- b.Run(ctx) }()
		b.stop = sync.OnceFunc(func() {
			stop()
			if err := <-ended; err != nil {
				t.Errorf("%s: %v", n.Name, err)
			}
		})
		t.Cleanup(b.stop)
		boxes[n.Name] = b
	}
	return boxes
}

func TestLeaderIsSeenAndFollowed(t *testing.T) {
	t.Parallel()
	started := time.Now()
	boxes := openBoxes(t, 2, "a", "b", "c")
	leader := func(of string) string { name, _ := boxes[of].Leader(); return name }
	testkit.Eventually(t, "all see the same leader", func() bool { return leader("a") != "" && leader("a") == leader("b") && leader("b") == leader("c") })
	first := leader("c")
	next := map[string]string{"a": "b", "b": "a"}[first]
	testkit.Succeeds(t, func() error {
		s := boxes["c"].Schedule.Schedule(t.Context())
		if s.LastTick.IsZero() || s.State != stateUp || s.Leader != first || s.Term != 1 || strings.Join(s.Candidates, " ") == "" {
			return fmt.Errorf("the schedule stands %+v", s)
		}
		if own := s.Housekeeper; len(own) != 1 || own[0].Next.Before(started) {
			return fmt.Errorf("the product's own jobs are %+v", own)
		}
		return nil
	})
	begun := time.Now()
	boxes[first].Leave(t.Context(), 10*time.Second)
	testkit.Eventually(t, "another node leads", func() bool { return leader("c") == next })
	t.Logf("another node leads after %v", time.Since(begun).Round(time.Millisecond))
	if _, term := boxes["c"].Leader(); term != 2 {
		t.Errorf("the next term is %d", term)
	}
}

func TestAskAnotherNode(t *testing.T) {
	t.Parallel()
	askAnotherNode(t, 10)
}

// Orders reach the worker of another node, however large their payloads are together.
func TestAskWithLargePayloads(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	askAnotherNode(t, mostPayload/2)
}

func askAnotherNode(t *testing.T, payloadSize int) {
	t.Helper()
	boxes := openBoxes(t, 0, "a", "b")
	payload, err := json.Marshal(strings.Repeat("<", payloadSize))
	if err != nil {
		t.Fatal(err)
	}
	var orders []crew.Order
	for _, run := range []string{"r1", "r2", "r3"} {
		orders = append(orders, crew.Order{Attempt: crew.Attempt{Run: run, Attempt: 1}, Service: "s", Payload: payload})
	}
	// The worker may not run yet, and a slow machine can miss the deadline. Orders are idempotent.
	testkit.Succeeds(t, func() error {
		answer, err := boxes["a"].nodes.Ask(t.Context(), "b", crew.Ask{Term: 1, Number: 1, Orders: orders})
		if err == nil && len(answer.Holds) != 3 {
			err = fmt.Errorf("it holds %v", answer.Holds)
		}
		return err
	})
	testkit.Eventually(t, "all are called", func() bool { return boxes["b"].services.count() == 3 })
	if _, err := boxes["a"].nodes.Ask(t.Context(), "x", crew.Ask{Term: 1}); err == nil {
		t.Error("a node that is none answers")
	}
}

// What became of a call is told so that a person knows what to do.
func TestOutcomes(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		err  error
		want crew.Outcome
	}{
		"done":     {nil, crew.Outcome{State: odb.RunDone, Output: []byte(`"done"`)}},
		"its own":  {service.Errorf(http.StatusConflict, "order.open", "order 7 is open"), crew.Outcome{State: odb.RunFailed, Reason: "order.open: order 7 is open"}},
		"a fault":  {&service.Error{Code: "internal", Message: "the service failed", Cause: errors.New("x is null"), Stack: "at main.ts:7\nat main.ts:9"}, crew.Outcome{State: odb.RunFailed, Reason: "internal: the service failed: x is null (at main.ts:7)"}},
		"too long": {service.Errorf(http.StatusGatewayTimeout, service.CodeTimeout, "late"), crew.Outcome{State: odb.RunTimedOut, Reason: "timeout: late"}},
		"busy":     {service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "as many as it may"), crew.Outcome{State: odb.RunFailed, Reason: "service_busy: as many as it may", Refused: true}},
	} {
		s := &services{err: tc.err}
		got := callFor(s, nil, nil)(t.Context(), crew.Order{Attempt: crew.Attempt{Run: "r", Attempt: 2}, Job: "nightly", Origin: odb.ByHand})
		if got.State != tc.want.State || got.Reason != tc.want.Reason || got.Refused != tc.want.Refused {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
		if j := s.calls[0].Job; s.calls[0].Channel != "scheduler" || j.Run != "r" || j.Attempt != 2 || j.Origin != "hand" || j.Name != "nightly" {
			t.Errorf("%s: the service is told %+v", name, j)
		}
	}
}

func TestTrouble(t *testing.T) {
	t.Parallel()
	s := openBoxes(t, 0, "a", "b")["a"].Schedule
	late := scheduler.Status{Leads: true, LastTick: time.Now().Add(-time.Minute)}
	if why := s.trouble(late); !strings.Contains(why, "has not checked for due jobs") {
		t.Errorf("a late tick is told as %q", why)
	}
	testkit.Eventually(t, "the node has started to watch for a leader", func() bool { // which sets alone
		s.watch.mu.Lock()
		defer s.watch.mu.Unlock()
		return !s.watch.alone.IsZero()
	})
	s.watch.mu.Lock()
	s.watch.alone = time.Now().Add(-time.Minute)
	s.watch.mu.Unlock()
	if why := s.trouble(scheduler.Status{}); !strings.Contains(why, "no node has scheduled jobs since") {
		t.Errorf("a cluster without a leader is told as %q", why)
	}
}

// A run may start on another node only if its start command has certainly not arrived.
func TestOnlyUnconnectedRequestsAreNotSent(t *testing.T) {
	t.Parallel()
	peers := peertest.New(t, "leader", "crashing")
	peers[1].Mux.HandleFunc("POST /crew", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	crewNodes := &nodes{peers: peers[0].Nodes}
	if _, err := crewNodes.Ask(t.Context(), "crashing", crew.Ask{}); err == nil || errors.Is(err, scheduler.ErrNotSent) {
		t.Errorf("a request without a response: got %v, want another error than ErrNotSent", err)
	}
	peers[1].Off.Store(true)
	if _, err := crewNodes.Ask(t.Context(), "crashing", crew.Ask{}); !errors.Is(err, scheduler.ErrNotSent) {
		t.Errorf("a request to a node that is down: got %v, want ErrNotSent", err)
	}
}
