package lb

import (
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// spreadLimits applies the policy to every request.
var spreadLimits = Limits{Policy: Policy{Spread: true}}

// resetCounts resets the request counts of all nodes.
func resetCounts(all []*server) {
	for _, s := range all {
		s.count()
	}
}

// sendMany sends n requests in sequence and returns how many failed.
func sendMany(b *Balancer, n int, method string) (failed int) {
	for range n {
		if status, _ := call(b, method, ""); status != 200 {
			failed++
		}
	}
	return failed
}

// A node that is killed or goes silent receives no new requests after a second, and no GET fails
// meanwhile.
func timeToDetect(t *testing.T) {
	for name, end := range map[string]func(*server) func(){"killed": (*server).die, "stopped": (*server).stop} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b, all := newBubbleCluster(t, spreadLimits, "a", "b", "c")
				back := end(all[1])
				for range 90 {
					go func() {
						if status, text := call(b, "GET", ""); status != 200 {
							t.Errorf("meanwhile: %d %s", status, text)
						}
					}()
					time.Sleep(10 * time.Millisecond)
				}
				time.Sleep(100 * time.Millisecond)
				b.Listen(func(r *Record) {
					if r.Status != 200 || r.Retries > 0 || r.Backend == "b" {
						t.Errorf("after a second: %+v", r)
					}
				})
				sendMany(b, 100, "GET")
				time.Sleep(time.Second)
				if s := b.remoteBackends()[1].State(); s != Down {
					t.Errorf("the dead node is %s", s)
				}
				back()
				time.Sleep(2 * time.Second)
				if s := b.remoteBackends()[1].State(); s != Up {
					t.Errorf("a node that is back is %s", s)
				}
			})
		})
	}
}

// near reports whether a node received its share, give or take one request.
func near(got, want int) bool { return got >= want-1 && got <= want+1 }

// Two consecutive checks mark a node down or up. Checks do not count as client requests.
func checks(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, Limits{CheckEvery: 10 * time.Second, CheckTimeout: 3 * time.Second}, "a")
		next := func() Figures { // waits for the next check to finish
			last := b.Backends()[1].Check.At
			for b.Backends()[1].Check.At.Equal(last) {
				time.Sleep(100 * time.Millisecond)
			}
			return b.Backends()[1]
		}
		began := time.Now()
		if f := next(); f.State != Up || f.Check.Error != "" || all[0].count() != 0 || time.Since(began) > 11*time.Second {
			t.Errorf("a good node is %+v", f)
		}
		resume := all[0].stop()
		if f := next(); f.State != Up || !strings.Contains(f.Check.Error, "no response to the health check within 3s") || f.Why == "" {
			t.Errorf("after one check that failed it is %+v", f)
		}
		if f := next(); f.State != Down || !strings.Contains(f.Why, "not responding") {
			t.Errorf("after two it is %+v", f)
		}
		resume()
		if f := next(); f.State != Down {
			t.Errorf("after one that passed it is %+v", f)
		}
		if f := next(); f.State != Up {
			t.Errorf("after two it is %+v", f)
		}
	})
}

// A node that passes checks but fails requests is ejected, for longer each time. At most half of
// the nodes are.
func ejectionForErrors(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b", "c", "d")
		fail := func() {
			for range 3 * maxConsecutiveErrors * len(all) {
				sendMany(b, 1, "GET")
				time.Sleep(5 * time.Millisecond) // a check passes
			}
		}
		all[0].behave(true, 0)
		fail()
		first := b.Backends()[1]
		if first.Ejections != 1 || !strings.Contains(first.Why, "ejected for 5s") {
			t.Errorf("a node that fails is %+v", first)
		}
		resetCounts(all)
		if failed := sendMany(b, 100, "GET"); failed > 0 || all[0].count() > 0 {
			t.Errorf("%d requests failed; an ejected node gets some", failed)
		}
		for _, s := range all {
			s.behave(true, 0)
		}
		fail()
		out := 0
		for _, f := range b.Backends() {
			if strings.Contains(f.Why, "ejected") {
				out++
			}
		}
		if out != 2 {
			t.Errorf("%d of 4 nodes that fail are ejected, want half of them", out)
		}
	})
}

// A crash with many requests in flight counts as one failure, so the node gets traffic when it is
// back.
func TestCrashCountsAsOneFailure(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b")
		all[0].behave(true, time.Second)
		for range 20 * len(all) {
			go sendMany(b, 1, "GET")
		}
		time.Sleep(2 * time.Second)
		if f := b.Backends()[1]; f.Errors < 2*maxConsecutiveErrors || f.Ejections != 0 {
			t.Errorf("it is %+v", f)
		}
	})
}

func ejectionForSlowness(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b", "c")
		all[2].behave(false, 500*time.Millisecond)
		sendMany(b, 4*(slowMinSamples+2), "GET")
		time.Sleep(1500 * time.Millisecond)
		if f := b.Backends()[3]; f.Ejections != 1 || !strings.Contains(f.Why, "its median latency is") {
			t.Errorf("a slow node is %+v", f)
		}
		resetCounts(all)
		if sendMany(b, 30, "GET"); all[2].count() > 0 {
			t.Error("it gets requests")
		}
	})
}

// Under affinity, a slow node may simply have the harder work.
func TestSlowNodeUnderAffinity(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, Limits{Policy: Policy{Method: Hash, Header: "X-Customer"}}, "a", "b", "c")
		all[2].behave(false, 500*time.Millisecond)
		for i := range 8 * slowMinSamples {
			call(b, "GET", "", "X-Customer", strconv.Itoa(i))
		}
		time.Sleep(1500 * time.Millisecond)
		if f := b.Backends()[3]; f.Requests < slowMinSamples || f.Ejections != 0 {
			t.Errorf("it is %+v", f)
		}
	})
}

// With fewer than half of the nodes healthy, ejected ones get requests again and a warning is
// raised.
func panicThreshold(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b", "c")
		one := b.remoteBackends()[0]
		b.eject(one, b.clock(), "test")
		time.Sleep(1100 * time.Millisecond)
		if sendMany(b, 30, "GET"); all[0].count() > 0 || len(b.Warnings()) != 1 || b.Warnings()[0].Node != "a" {
			t.Errorf("one of four is ejected: it gets requests, or people are told %q", b.Warnings())
		}
		all[1].die()
		all[2].die()
		time.Sleep(2500 * time.Millisecond)
		if sendMany(b, 30, "GET"); all[0].count() != 15 || len(b.Warnings()) != 2 || b.Warnings()[0].Text != panicModeWarning {
			t.Errorf("three of four are out: it does not get its part, or people are told %q", b.Warnings())
		}
	})
}

// A node's assigned state determines its share of requests.
func states(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b")
		for name, tc := range map[string]struct {
			state  State
			weight int
			want   int // of 30
		}{
			"up": {Up, 100, 10}, "half its weight": {Up, 50, 6}, "spare": {Up, 0, 0},
			"draining": {Draining, 100, 0}, "maintenance": {Maintenance, 100, 0}, "gone": {Down, 100, 0},
		} {
			first := all[0].remote()
			first.State, first.Weight, first.Why = tc.state, tc.weight, "so it was said"
			b.SetRemotes([]Remote{first, all[1].remote()})
			time.Sleep(slowStart + time.Second)
			resetCounts(all)
			if failed := sendMany(b, 30, "GET"); failed > 0 || !near(all[0].count(), tc.want) {
				t.Errorf("%s: %d failed, or it did not get %d of 30 requests", name, failed, tc.want)
			}
			f := b.Backends()[1]
			if f.State != tc.state || (f.Why == "") != (tc.want > 0) || tc.state != Up && f.Why != "so it was said" {
				t.Errorf("%s: it is %s because of %q", name, f.State, f.Why)
			}
		}
		// A spare node serves when no other does.
		first, second := all[0].remote(), all[1].remote()
		first.Weight, second.State = 0, Maintenance
		b.SetRemotes([]Remote{first, second})
		b.Local().SetState(Draining)
		if failed := sendMany(b, 10, "POST"); failed > 0 || all[0].count() != 10 {
			t.Errorf("%d requests failed with a spare node left", failed)
		}
	})
}

// A recovered node ramps up; when the balancer itself starts, nodes get their full share
// immediately.
func slowStartAfterRecovery(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a")
		if sendMany(b, 100, "GET"); !near(all[0].count(), 50) {
			t.Error("at our own start a node does not get its part")
		}
		revive := all[0].die()
		time.Sleep(3 * time.Second)
		revive()
		for b.remoteBackends()[0].State() != Up {
			time.Sleep(10 * time.Millisecond)
		}
		if sendMany(b, 100, "GET"); all[0].count() > 20 {
			t.Error("a node that just recovered gets its whole part")
		}
		if why := b.Backends()[1].Why; !strings.Contains(why, "recovering") {
			t.Errorf("people are told %q", why)
		}
		time.Sleep(slowStart)
		sendMany(b, 100, "GET")
		if n := all[0].count(); !near(n, 50) {
			t.Errorf("a node that has recovered gets %d requests of 100, want its part", n)
		}
	})
}

// A node that leaves is drained first: its requests finish and new ones go elsewhere.
func removalWithoutLoss(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b")
		all[0].behave(false, 3*time.Second)
		var under sync.WaitGroup
		for range 30 {
			under.Go(func() {
				if failed := sendMany(b, 1, "POST"); failed > 0 {
					t.Error("a request that was under way failed")
				}
			})
		}
		time.Sleep(time.Millisecond)
		all[0].Local().SetState(Draining)
		for range 50 { // the first may discover the drain; the rest know of it
			if failed := sendMany(b, 1, "POST"); failed > 0 {
				t.Error("a new request failed")
			}
		}
		if err := all[0].Drain(t.Context()); err != nil || all[0].count() != 10 {
			t.Errorf("drained: %v; it did not have just the 10 that it had begun", err)
		}
		under.Wait()
		b.SetRemotes([]Remote{all[1].remote()})
		all[0].die()
		if failed := sendMany(b, 20, "POST"); failed > 0 {
			t.Errorf("%d requests failed after it had gone", failed)
		}
	})
}

// When its ejection expires, a node is tested with one safe request.
func halfOpen(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a", "b")
		one := b.remoteBackends()[0]
		try := func() int {
			for range 20 {
				go sendMany(b, 1, "GET")
			}
			time.Sleep(100 * time.Millisecond)
			return all[0].count()
		}
		b.eject(one, b.clock(), "test")
		if n := try(); n != 0 {
			t.Errorf("it got %d requests at once", n)
		}
		time.Sleep(baseEjection)
		if sendMany(b, 20, "POST"); all[0].count() != 0 {
			t.Error("it is tried with a POST")
		}
		all[0].behave(true, 50*time.Millisecond)
		if n := try(); n != 1 {
			t.Errorf("after its time it got %d requests, want one to try it", n)
		}
		if why := b.Backends()[1].Why; why == "" {
			t.Error("it failed that one, and is back")
		}
		all[0].behave(false, time.Millisecond)
		time.Sleep(maxEjection)
		sendMany(b, 3, "GET")
		if why := b.Backends()[1].Why; !strings.Contains(why, "recovering") {
			t.Errorf("it did one well, and is still out: %q", why)
		}
	})
}

// A node that is too busy for checks is not down while it responds to requests.
func TestBusyIsNotDead(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, spreadLimits, "a")
		all[0].mu.Lock()
		all[0].mute = true
		all[0].mu.Unlock()
		for range 100 {
			sendMany(b, 2, "GET")
			time.Sleep(50 * time.Millisecond)
		}
		if f := b.Backends()[1]; f.State != Up || f.Why != "" || all[0].count() < 99 {
			t.Errorf("it is %+v", f)
		}
		time.Sleep(2 * time.Second)
		if f := b.Backends()[1]; f.State != Down {
			t.Errorf("without a word for two seconds it is %+v", f)
		}
	})
}
