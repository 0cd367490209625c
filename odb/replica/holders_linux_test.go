package replica

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

const (
	heldName = "held"
	heldTTL  = 3 * testPace
)

// span is a time in which a process believes that it has the lease, by the clock that all
// processes share.
type span struct {
	term     int64
	from, to int64 // microseconds
}

func (s span) String() string { return fmt.Sprint(heldPrefix, s.term, " ", s.from, " ", s.to) }

// heldPrefix starts a line that reports a span.
const heldPrefix = "held "

func spanOf(line string) (s span, ok bool) {
	n, err := fmt.Sscanf(strings.TrimPrefix(line, heldPrefix), "%d %d %d", &s.term, &s.from, &s.to)
	return s, strings.HasPrefix(line, heldPrefix) && n == 3 && err == nil
}

func monotonicMicros() int64 {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &t) // it is there
	return t.Nano() / 1000
}

// holdForever takes the lease whenever it is free, renews it, and prints when it had it.
func holdForever(ctx context.Context, s *Store, holder string) {
	tick := time.NewTicker(heldTTL / 20)
	defer tick.Stop()
	var mine odb.Lease
	for ctx.Err() == nil {
		<-tick.C
		sent := monotonicMicros()
		take := func() (odb.Lease, error) { return s.TakeLease(ctx, heldName, holder, heldTTL) }
		if mine.Term > 0 {
			take = func() (odb.Lease, error) { return s.RenewLease(ctx, mine, heldTTL) }
		}
		l, err := take()
		until := sent + heldTTL.Microseconds()
		switch now := monotonicMicros(); {
		case err == nil && now < until:
			mine = l
			fmt.Println(span{l.Term, now, until})
		case odb.KindOf(err) == odb.Conflict:
			mine = odb.Lease{}
		}
	}
}

// terms returns from when until when the lease was held in each of its terms.
func (f *fleet) terms() map[int64]span {
	f.mu.Lock()
	defer f.mu.Unlock()
	terms := map[int64]span{}
	for _, s := range f.held {
		if all, known := terms[s.term]; known {
			s.from, s.to = min(s.from, all.from), max(s.to, all.to)
		}
		terms[s.term] = s
	}
	return terms
}

// requireOneHolder fails when a process believed that it had the lease after the next one took it.
func (f *fleet) requireOneHolder() {
	f.Helper()
	terms := f.terms()
	f.Logf("the lease was held %d times", len(terms))
	for _, one := range terms {
		for _, next := range terms {
			if both := one.to - next.from; next.term > one.term && both > 0 {
				f.Errorf("the lease of term %d was believed to last for %d µs after that of term %d had begun", one.term, both, next.term)
			}
		}
	}
}

// TestLeaseOfLostLeader checks that a new leader counts a lease from its last possible renewal, so
// that the election does not extend it.
func TestLeaseOfLostLeader(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t, steady)
	leader := leaderOf(t, all)
	next := all[(leader+1)%3]
	l, err := all[leader].TakeLease(t.Context(), "l", "h", time.Hour)
	must(t, err)
	sent := time.Now()
	_, err = all[leader].RenewLease(t.Context(), l, time.Minute)
	must(t, err)
	requireSameRows(t, all)
	must(t, all[leader].Close())
	lost := time.Now()
	<-time.After(testPace) // the time without a leader, which must not extend the lease
	election := time.Now()
	next.takeLead(t)
	_, err = next.ReadLease(t.Context(), "l") // the new leader inherits the leases
	must(t, err)
	asked := time.Now()
	latency := asked.Sub(election) // bounds the error of what the followers reported
	l, err = next.ReadLease(t.Context(), "l")
	must(t, err)
	if end := time.Now().Add(l.Left); end.Before(sent.Add(time.Minute)) {
		t.Errorf("the lease ends %v before its holder believes", sent.Add(time.Minute).Sub(end))
	}
	if end := asked.Add(l.Left); end.After(lost.Add(time.Minute + latency)) {
		t.Errorf("the lease lasts for %v longer than its holder can believe", end.Sub(lost.Add(time.Minute)))
	}
}

// TestOldConfirmation checks that a delayed response to an earlier request is not a confirmation.
func TestOldConfirmation(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	all := newGroup(t, steady)
	leader := all[leaderOf(t, all)]
	group := raftServers(leader.inst)
	self := leader.inst.config.LocalID
	var c leadershipAcks
	before := time.Now()
	c.record(group[0].ID, 7, before)
	c.record(group[1].ID, 7, before)
	c.record(group[2].ID, 7, before)
	if yes, _ := c.quorumSince(before, 7, self, group); yes {
		t.Error("a yes to an earlier question counts")
	}
	for i, x := range group {
		if x.ID != self {
			_, more := c.quorumSince(before, 7, self, group)
			c.record(group[i].ID, 7, before.Add(1))
			<-more
			break
		}
	}
	if yes, _ := c.quorumSince(before, 7, self, group); !yes {
		t.Error("a majority is none")
	}
	if yes, _ := c.quorumSince(before, 8, self, group); yes {
		t.Error("what was said in an earlier term counts")
	}
}
