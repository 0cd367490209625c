package topics_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func TestLeaseIsHeldOnlyForWork(t *testing.T) {
	t.Parallel()
	busy, idle := channel(t, "a", `"name":"orders"`), channel(t, "b", `"name":"other"`)
	r := newRig(t, nil, topics.Config{Poll: time.Hour, Idle: 10 * time.Millisecond}, busy, idle)
	r.receive(idle)
	s := r.receive(busy)
	for _, id := range []string{"1", "2"} { // no poll finds the second
		r.publish(id)
		r.settle(connector.Done, r.next(s, id))
		r.awaitDepths(0, 0)
		testkit.Succeeds(t, func() error {
			if l, err := r.db.ReadLease(t.Context(), "topic/"+busy.ID); err != nil || l.Left > 0 {
				return fmt.Errorf("the lease is %+v, %w", l, err)
			}
			return nil
		})
	}
	if l, _ := r.db.ReadLease(t.Context(), "topic/"+idle.ID); l.Term != 0 {
		t.Errorf("the idle subscription took the lease %+v", l)
	}
}

func TestDelay(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{Poll: time.Hour}, c)
	s, start := r.receive(c), time.Now()
	for id, delay := range map[string]string{"later": "24h", "soon": "200ms"} {
		if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{ID: id, Delay: delay}); err != nil {
			t.Fatal(err)
		}
	}
	r.settle(connector.Done, r.next(s, "soon"))
	if took := time.Since(start); took < 190*time.Millisecond {
		t.Errorf("the message arrived after %s", took)
	}
	if got := r.awaitDepths(0)[0]; got.Delayed != 1 {
		t.Errorf("got %+v, want one delayed message", got)
	}
}

func TestTakeover(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	old := newRig(t, nil, topics.Config{}, c)
	s := old.receive(c)
	old.publish("1", "2", "3")
	first, second := old.next(s, "1"), old.next(s, "2")
	second.Failed(t.Context(), 3)
	old.settle(connector.Done, first)
	old.awaitDepths(2)

	successor := newRig(t, old.db, topics.Config{}, c)
	next := successor.receive(c)
	l, err := old.db.ReadLease(t.Context(), "topic/"+c.ID)
	if err = errors.Join(err, old.db.ReleaseLease(t.Context(), l)); err != nil {
		t.Fatal(err)
	}
	old.awaitRevoked(second)
	select {
	case <-second.Lost:
	case <-time.After(time.Minute):
		t.Fatal("the call of the former consumer was not canceled")
	}
	again := successor.next(next, "2")
	if again.Attempt != 4 || !again.Redelivered {
		t.Errorf("got %+v, want attempt 4 of a redelivery", again)
	}
	successor.settle(connector.Done, again, successor.next(next, "3"))
	successor.awaitDepths(0)
}

func TestReturnedMessageIsNotOvertaken(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	r.publish("1", "2", "3")
	s := r.receive(c)
	first, second := r.next(s, "1"), r.next(s, "2")
	r.settle(connector.Returned, first)
	r.awaitRevoked(second)
	r.settle(connector.Returned, second)
	r.settle(connector.Done, r.next(s, "1"), r.next(s, "2"), r.next(s, "3"))
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	r.awaitDepths(0)
}

// In a restored ODB, the sequence number of a running message belongs to another message.
func TestRestoredODB(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r, backup := newRig(t, nil, topics.Config{}, c), newRig(t, nil, topics.Config{}, c)
	backup.publish("restored-1", "restored-2")
	r.publish("1")
	s := r.receive(c)
	running := r.next(s, "1")
	r.db.Store(backup.db.Load())
	r.settle(connector.Done, running)
	r.awaitRevoked(running)
	for _, id := range []string{"restored-1", "restored-2"} {
		d := r.next(s, "")
		for d.ID != id { // read before the term noticed the restore
			r.awaitRevoked(d)
			r.settle(connector.Returned, d)
			d = r.next(s, "")
		}
		r.settle(connector.Done, d)
	}
	r.awaitDepths(0)
}

func TestBlockedMessageDoesNotStallOthers(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	r.publish("blocked")
	s := r.receive(c)
	r.next(s, "blocked")
	n := s.(connector.Prefetcher).Prefetch() + 200
	var publishers sync.WaitGroup
	for i := range n {
		publishers.Go(func() { r.publish(strconv.Itoa(i)) })
	}
	publishers.Wait()
	for range n {
		r.settle(connector.Done, r.next(s, ""))
	}
	r.awaitDepths(1)
}

func TestReadAheadIsBoundedInBytes(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	for i := range 4 {
		if _, err := r.Publish(t.Context(), "", "orders", topicapi.Publish{ID: strconv.Itoa(i), Body: text(3 << 20)}); err != nil {
			t.Fatal(err)
		}
	}
	s := r.receive(c)
	held := []*connector.Delivery{r.next(s, "0"), r.next(s, "1"), r.next(s, "2")} // 8 MiB and one message
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if d, err := s.Next(ctx); err == nil {
		t.Fatalf("message %s was read while 9 MiB were unsettled", d.ID)
	}
	r.settle(connector.Done, held...)
	r.next(s, "3")
}

func TestRenamedDeletedAndPurged(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{}, c)
	r.publish("1", "2")
	c.Name, c.Spec = "b", []byte(strings.Replace(string(c.Spec), "orders", "other", 1))
	r.apply(c)
	running := r.next(r.receive(c), "1")

	r.apply()
	if got := r.awaitDepths(2)[0]; got.State != topicapi.SubscriptionOrphaned || got.Topic != "orders" || got.Channel != "" {
		t.Errorf("got %+v, want the orphaned backlog of orders", got)
	}
	r.awaitProblem("signalbox topics purge " + c.ID)
	if n, err := r.Purge(t.Context(), c.ID); n != 2 || err != nil {
		t.Errorf("purged %d messages, %v; want 2", n, err)
	}
	r.awaitRevoked(running)
	r.awaitProblem("")
	if _, err := r.Purge(t.Context(), c.ID); odb.KindOf(err) != odb.NotFound {
		t.Errorf("the second purge returned %v, want NotFound", err)
	}
}

func TestProbeReportsUnreadableODB(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	r := newRig(t, nil, topics.Config{OutageGrace: 200 * time.Millisecond}, c)
	prober := r.receive(c).(connector.Prober)
	for _, down := range []bool{true, false} {
		r.db.unreadable.Store(down)
		testkit.Succeeds(t, func() error {
			if err := prober.Probe(t.Context()); (err != nil) != down {
				return fmt.Errorf("with down=%v, the probe returns %w", down, err)
			}
			return nil
		})
	}
}
