package kafka_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func wantBacklog(t *testing.T, s source, want int64) {
	t.Helper()
	if got := must(s.Backlog(t.Context()))(t).Messages; got != want {
		t.Errorf("the backlog is %d, want %d", got, want)
	}
}

// pollInBackground calls Next until the test ends, and fails the test if it gets a record.
func pollInBackground(t *testing.T, s source) {
	t.Helper()
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		if d, err := s.Next(t.Context()); err == nil {
			t.Errorf("got the unexpected record %.40q", d.Body)
		}
	}()
	t.Cleanup(func() { <-stopped })
}

func TestCommitStopsAtFirstUnprocessedRecord(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	c := newCluster(t, 1)
	b := c.open(nil, nil)
	c.produce(0, "a", "b", "c", "d")
	s := must(receive(t, b, nil))(t)
	first, second, third := next(t, s, "a"), next(t, s, "b"), next(t, s, "c")
	done(t, third, first)
	c.awaitOffset(1)
	wantBacklog(t, s, 3)
	check(t, second.Settle(t.Context(), connector.Returned, nil))
	if again := next(t, s, "b"); again.ID != second.ID || again.Key != first.Key || again.Key == "" {
		t.Errorf("got the ID %s and key %q, want %s and the partition's key", again.ID, again.Key, second.ID)
	}
	done(t, next(t, s, "d"))
	check(t, s.Close())
	next(t, must(receive(t, b, nil))(t), "b")
}

func TestNewestStartSurvivesRestart(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	b := c.open(nil, nil)
	c.produce(0, "old")
	check(t, must(receive(t, b, spec{"from": "newest"}))(t).Close())
	c.produce(0, "new")
	next(t, must(receive(t, b, spec{"from": "newest"}))(t), "new")
}

func TestGaps(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	check(t, c.DeleteTopic(topic))
	check(t, c.CreateTopic(topic, 1, map[string]string{"cleanup.policy": "compact"}))
	producer := c.client()
	for _, value := range []string{"a1", "b1", "b2", "c1"} {
		check(t, producer.ProduceSync(t.Context(), kgo.KeyStringRecord(value[:1], value)).FirstErr())
	}
	c.Compact()
	transactional := c.client(kgo.TransactionalID("tx"))
	for _, value := range []string{"aborted", "committed", "aborted"} {
		check(t, transactional.BeginTransaction())
		check(t, transactional.ProduceSync(t.Context(), kgo.KeyStringRecord(value, value)).FirstErr())
		check(t, transactional.EndTransaction(t.Context(), value == "committed"))
	}
	state := new(connectortest.ChannelState)
	s := must(receiveAs(t, c.open(nil, nil), group, state, nil))(t)
	a, b := next(t, s, "a1"), next(t, s, "b2")
	if a.Key == b.Key {
		t.Errorf("different keys share the ordering key %q", a.Key)
	}
	done(t, a, b, next(t, s, "c1"), next(t, s, "committed"))
	pollInBackground(t, s)
	c.awaitOffset(10)
	state.WantGap(t, "")
	wantBacklog(t, s, 0)
}

func TestRebalanceWaitsAndCommits(t *testing.T) {
	t.Parallel()
	testkit.NoRerun(t)
	c := newCluster(t, 2)
	c.produce(0, "first")
	c.produce(1, "first")
	one := must(receive(t, c.open(nil, nil), spec{"commit_every": "1h"}))(t)
	revoked, kept := next(t, one, "first"), next(t, one, "first")
	c.produce(0, "second") // only now, because the first fetch may contain just one partition
	c.produce(1, "second")
	two := must(receive(t, c.open(nil, nil), nil))(t)
	select {
	case <-revoked.Revoked:
	case <-kept.Revoked:
		revoked, kept = kept, revoked
	}
	done(t, revoked) // the running call finishes after the revocation
	next(t, two, "second")
	if d := next(t, one, "second"); d.Key != kept.Key {
		t.Errorf("the first member continued with %s, want the partition of %s", d.ID, kept.ID)
	}
}

func TestWaitingMemberStaysInGroup(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := newCluster(t, 1)
	c.produce(0, "a")
	d := next(t, must(receive(t, c.open(nil, nil), nil))(t), "a")
	heartbeats := make(chan struct{}, 100)
	c.ControlKey(int16(kmsg.Heartbeat), func(kmsg.Request) (kmsg.Response, error, bool) {
		select {
		case heartbeats <- struct{}{}:
		default:
		}
		return nil, nil, false
	})
	for range 9 { // one and a half session timeouts without a call of Next
		select {
		case <-heartbeats:
		case <-d.Revoked:
			t.Fatal("the member was evicted")
		}
	}
	done(t, d)
	c.awaitOffset(1)
}

func TestLostPartitionIsNotCommitted(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.produce(0, "a", "b")
	s := must(receive(t, c.open(nil, nil), nil))(t)
	lost := next(t, s, "a")
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Heartbeat}, TopLevel: true, Err: kerr.IllegalGeneration})
	<-lost.Revoked
	done(t, lost)
	next(t, s, "a")
	check(t, s.Close())
	if got := c.offset(group, 0); got > 0 {
		t.Errorf("the offset is %d, want at most 0", got)
	}
}

func TestFailuresEndTheSource(t *testing.T) {
	t.Parallel()
	deny := func(key kmsg.Key, err *kerr.Error, topLevel bool) func(*cluster) {
		return func(c *cluster) { c.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: err, Count: -1, TopLevel: topLevel}) }
	}
	for name, k := range map[string]struct {
		disturb func(*cluster)
		want    string
	}{
		"deleted topic": {func(c *cluster) { check(c.t, c.DeleteTopic(topic)) }, "orders does not exist"},
		"group":         {deny(kmsg.Heartbeat, kerr.GroupAuthorizationFailed, true), "GROUP_AUTHORIZATION_FAILED"},
		"fetch":         {deny(kmsg.Fetch, kerr.TopicAuthorizationFailed, false), "TOPIC_AUTHORIZATION_FAILED"},
		"commit":        {deny(kmsg.OffsetCommit, kerr.GroupAuthorizationFailed, false), "GROUP_AUTHORIZATION_FAILED"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, 1)
			c.produce(0, "a")
			s := must(receive(t, c.open(nil, nil), nil))(t)
			d := next(t, s, "a")
			check(t, s.Probe(t.Context()))
			k.disturb(c)
			done(t, d)
			if name == "fetch" {
				c.produce(0, "b") // ends the pending fetch
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go func() {
				for _, err := s.Next(ctx); err == nil; _, err = s.Next(ctx) {
				}
			}()
			testkit.Eventually(t, "the probe fails", func() bool { return s.Probe(t.Context()) != nil })
			wantError(t, s.Probe(t.Context()), k.want)
		})
	}
	_, err := receive(t, newCluster(t, 1).open(nil, nil), spec{"topics": []string{topic, "typo"}})
	wantError(t, err, "typo does not exist")
}

func TestUnavailablePartitionIsReported(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := newCluster(t, 2)
	s := must(receive(t, c.open(spec{"timeout": "3s"}, nil), nil))(t)
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Partitions: []int32{1}, Err: kerr.LeaderNotAvailable, Count: -1})
	check(t, s.Probe(t.Context()))
	if stuck := s.Inspect(t.Context()); len(stuck) != 1 {
		t.Errorf("got the problems %v, want the unavailable partition", stuck)
	}
}

func TestDecompressionIsBounded(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := newCluster(t, 2)
	large := strings.Repeat("x", 3<<20)
	c.produce(0, large, large, large, large, large, large, large, large, strings.Repeat("x", 5<<20), "last")
	c.produce(1, strings.Repeat("x", 17<<20))
	s := must(receive(t, c.open(nil, nil), nil))(t)
	for range 8 {
		if d := next(t, s, large); d.Fault == nil || d.Fault.Code != service.CodeTooLarge {
			t.Errorf("the fault is %v, want too_large", d.Fault)
		}
	}
	next(t, s, strings.Repeat("x", 5<<20))
	next(t, s, "last")
	pollInBackground(t, s)
	testkit.Eventually(t, "the stopped partition is reported", func() bool {
		return strings.Contains(fmt.Sprint(s.Inspect(t.Context())), "partition 1 of topic orders has stopped at offset 0")
	})
}
