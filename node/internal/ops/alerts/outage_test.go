package alerts

import (
	"math/rand/v2"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// passWithElections lets a replicated ODB change its leader every five seconds, which restarts an
// unreleased lease at its full length, even if it has expired.
func (w *world) passWithElections(d time.Duration) {
	for range d / (5 * second) {
		w.set(func() {
			if !w.lease.Expires.IsZero() {
				w.lease.Expires = time.Now().Add(leaseTTL)
			}
		})
		w.pass(5 * second)
	}
}

// A node holds the lease when the ODB fails, and is no longer the coordinator when it returns.
func TestAbandonedLeaseDoesNotBlockTheRecovery(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"running":   func(*world) {},
		"restarted": func(w *world) { w.stop("b"); w.start("b") },
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, "a b", func(w *world) {
				w.stop("a")
				w.find(healthapi.Finding{Rule: "node-down", Condition: healthapi.ConditionNodeDown, Severity: healthapi.HealthCritical, Kind: "node", Name: "a"})
				w.pass(10 * second)
				w.expect("hook firing node/a")
				w.setODB(false, w.ids...)
				w.start("a")
				w.passWithElections(10 * second)
				meanwhile(w)
				w.setODB(true, w.ids...)
				w.find()
				w.passWithElections(15 * second)
				w.expect("hook resolved node/a")
			})
		})
	}
}

// The ODB grants a request that has timed out only after its node has found the lease free.
func TestLateLeaseDoesNotBlockTheRecovery(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		w.stop("a")
		w.find(healthapi.Finding{Rule: "node-down", Condition: healthapi.ConditionNodeDown, Severity: healthapi.HealthCritical, Kind: "node", Name: "a"})
		w.pass(10 * second)
		w.expect("hook firing node/a")
		var late odb.Lease
		w.set(func() { late = w.lease })
		w.start("a")
		w.pass(5 * second)
		w.set(func() {
			w.lease = odb.Lease{Holder: late.Holder, Term: w.lease.Term + 1, Expires: time.Now().Add(leaseTTL)}
		})
		w.passWithElections(10 * second)
		w.find()
		w.passWithElections(20 * second)
		w.expect("hook resolved node/a")
	})
}

// Two nodes return after an outage while requests are slow or time out, and the ODB flaps. Each
// incident that was notified gets exactly one recovery.
func TestRandomRecoveriesOnASlowHost(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	seed := testkit.Seed(t)
	for round := range uint64(100) {
		t.Run("", func(t *testing.T) {
			random, delays := rand.New(rand.NewPCG(seed, 2*round)), rand.New(rand.NewPCG(seed, 2*round+1))
			simulate(t, "a b c", func(w *world) {
				w.set(func() { w.reportsODB = true })
				order := random.Perm(3)
				returning := []string{w.ids[order[0]], w.ids[order[1]]}
				w.stop(returning[0])
				w.setODB(false, w.ids...)
				w.stop(returning[1])
				w.pass(20 * second)
				w.set(func() {
					w.latency = func() time.Duration { return max(0, time.Duration(delays.Int64N(int64(6*second)))-4*second) }
				})
				for _, id := range returning {
					w.start(id)
					w.pass(time.Duration(random.Int64N(int64(5 * second))))
				}
				for range random.IntN(10) {
					w.setODB(random.IntN(3) > 0, w.ids[random.IntN(3)])
					w.passWithElections(5 * second)
				}
				w.setODB(true, w.ids...)
				w.passWithElections(10 * second)
				w.set(func() { w.latency = nil })
				w.passWithElections(2 * minute)
				w.expectRecoveries()
			})
		})
	}
}

func (w *world) expectRecoveries() {
	w.t.Helper()
	statuses := map[string]string{}
	w.set(func() {
		for _, n := range w.sent {
			statuses[n.Incident] += n.Status + " "
		}
	})
	if len(statuses) == 0 {
		w.t.Error("nothing was notified")
	}
	for id, got := range statuses {
		if got != "firing resolved " {
			w.t.Errorf("incident %s was notified as %q, want one notification and one recovery", id, got)
		}
	}
}
