package scheduler_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
)

// loseRun has n2 fail during the run of a job with the default policy, and returns that run.
func (c *cluster) loseRun(service string) odb.Run {
	c.Helper()
	c.leader()
	c.boot("n2")
	c.node("n1").full.Store(true)
	c.service = sleepingService(30 * time.Second)
	c.define("job", "job", map[string]any{"service": service, "at": "2000-01-01 00:01"})
	c.advanceTo("00:01:10")
	c.node("n1").full.Store(false)
	c.kill("n2")
	c.advanceTo("00:03:00")
	return c.ledger()[0]
}

func (c *cluster) wantCalls(n int) {
	c.Helper()
	if len(c.calls) != n {
		c.Fatalf("the service got %d calls, want %d", len(c.calls), n)
	}
	if c.calls[0].Run != c.calls[n-1].Run {
		c.Error("the calls have different idempotency keys")
	}
}

func TestLostRunOfAnIntegrationIsRepeated(t *testing.T) {
	start(t, func(c *cluster) {
		c.define("service", "integration", map[string]any{"engine": "go"})
		c.loseRun("integration")
		c.wantLedger("00:01:00 job done #2")
		c.wantCalls(2)
	}, "n1")
}

func TestOnlyTheFirstDecisionCounts(t *testing.T) {
	for name, x := range map[string]struct {
		retry bool
		want  string
		calls int
	}{
		"retry":   {true, "00:01:00 job done #2", 2},
		"dismiss": {false, "00:01:00 job dismissed, ann dismissed it; node n2 stopped responding", 1},
	} {
		t.Run(name, func(t *testing.T) {
			start(t, func(c *cluster) {
				run, leader := c.loseRun("work"), c.leader().sched
				d := scheduler.Decision{Run: run.ID, Attempt: 2, Retry: x.retry, By: "ann"}
				if leader.Decide(c.ctx, d) {
					c.Error("a decision about another attempt was stored")
				}
				d.Attempt = 1
				var operators sync.WaitGroup
				var stored atomic.Int32
				for range 5 {
					operators.Go(func() {
						if leader.Decide(c.ctx, d) {
							stored.Add(1)
						}
					})
				}
				operators.Wait()
				d.Retry = !d.Retry
				if stored.Load() != 1 || leader.Decide(c.ctx, d) {
					c.Errorf("%d equal decisions were stored, or the opposite one; want only the first", stored.Load())
				}
				c.advanceTo("00:05:00")
				c.wantLedger(x.want)
				c.wantCalls(x.calls)
			}, "n1")
		})
	}
}

// The leader learns of an idle node's crash only when it sends it a run.
func TestRunForADeadNodeIsNotLeft(t *testing.T) {
	start(t, func(c *cluster) {
		c.leader()
		c.boot("n2")
		c.node("n1").full.Store(true)
		c.job("job", map[string]any{"at": "2000-01-01 00:01"})
		c.advanceTo("00:00:50")
		c.node("n2").closed.Store(true)
		c.advanceTo("00:01:30")
		c.node("n1").full.Store(false)
		c.advanceTo("00:02:00")
		c.wantLedger("00:01:00 job done")
		c.wantCalls(1)
	}, "n1")
}

// crashAfterClaim is an ODB whose node fails when it has stored a claim, before it can send the start command.
type crashAfterClaim struct {
	scheduler.Store
	crash func()
}

func (s crashAfterClaim) WriteRuns(ctx context.Context, l odb.Lease, set odb.RunSet) error {
	if err := s.Store.WriteRuns(ctx, l, set); err != nil || len(set.New) == 0 {
		return err
	}
	s.crash()
	return errPartitioned
}

func TestClaimOfADeadLeader(t *testing.T) {
	for name, x := range map[string]struct {
		restart bool // the worker, which then cannot know what it has received
		want    string
		calls   int
	}{
		"same worker":      {false, "00:01:00 job done", 1},
		"restarted worker": {true, "00:01:00 job unknown, node n2 stopped before the run finished", 0},
	} {
		t.Run(name, func(t *testing.T) {
			start(t, func(c *cluster) {
				c.slow = func(s scheduler.Store) scheduler.Store {
					return crashAfterClaim{s, func() { c.node("n1").cut.Store(true) }}
				}
				c.boot("n1")
				c.leader().full.Store(true)
				c.slow = nil
				c.boot("n2")
				c.job("job", map[string]any{"at": "2000-01-01 00:01"})
				c.advanceTo("00:01:01")
				c.wantLedger("00:01:00 job claimed")
				if x.restart {
					c.kill("n2")
					c.boot("n2")
				}
				c.advanceTo("00:02:00")
				c.wantLedger(x.want)
				if len(c.calls) != x.calls {
					c.Errorf("the service got %d calls, want %d", len(c.calls), x.calls)
				}
			})
		})
	}
}
