package consumer_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

func TestKeysRunInParallelAndInOrder(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, h := &broker{prefetch: 5}, slow(time.Second)
		b.publish("a", "a1", "a2", "a3")
		b.publish("b", "b1", "b2", "b3", "b4")
		r := run(t, "n", newStore("n"), b, h, `,"max_in_flight":3`)
		if s := r.status(); s.InFlight != 2 || s.Waiting != 3 || s.LastMessage.IsZero() {
			t.Errorf("got %+v, want 2 messages in flight and 3 waiting", s)
		}
		pass(4 * time.Second)
		got := b.verdicts()
		slices.SortStableFunc(got, func(x, y string) int { return int(x[0]) - int(y[0]) })
		wantList(t, "verdicts", got, "a1 done", "a2 done", "a3 done", "b1 done", "b2 done", "b3 done", "b4 done")
	})
}

func TestOneWorkerPreservesOrderAcrossKeys(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, h := &broker{prefetch: 10}, slow(time.Second)
		b.publish("a", "1", "2")
		b.publish("", "3")
		b.publish("b", "4")
		b.publish("a", "5")
		run(t, "n", newStore("n"), b, h, "")
		pass(time.Minute)
		wantList(t, "calls", h.calls(), "1", "2", "3", "4", "5")
	})
}

func TestPrefetchedBytesAreLimited(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		body := []byte(strconv.Quote(strings.Repeat("x", 1<<20-2)))
		b := &broker{prefetch: 1000, adjust: func(d *connector.Delivery) { d.Body = body }}
		b.publish("", slices.Repeat([]string{"x"}, 100)...)
		run(t, "n", newStore("n"), b, slow(time.Second), "")
		synctest.Wait()
		if _, held, _ := b.counts(); held != 16 {
			t.Errorf("the channel holds %d messages of 1 MiB, want 16", held)
		}
	})
}

// Revoked messages are returned although all workers are busy, and a running call finishes.
func TestRevoked(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		revoked := make(chan struct{})
		b, h := &broker{prefetch: 10, adjust: func(d *connector.Delivery) { d.Revoked = revoked }}, slow(10*time.Second)
		b.publish("a", "a1", "a2")
		b.publish("b", "b1", "b2")
		run(t, "n", newStore("n"), b, h, "")
		pass(time.Second)
		close(revoked)
		pass(time.Second)
		wantList(t, "verdicts", b.verdicts(), "a2 returned", "b1 returned", "b2 returned")
		pass(time.Minute)
		wantList(t, "verdicts", b.verdicts()[3:], "a1 done")
		wantList(t, "calls", h.calls(), "a1")
		if n := len(b.subscriptions()); n != 1 {
			t.Errorf("the source was opened %d times", n)
		}
	})
}

func TestLostMessageCancelsItsCall(t *testing.T) {
	for name, lose := range map[string]func(d *connector.Delivery){
		"lease": func(d *connector.Delivery) {
			lost := make(chan struct{})
			time.AfterFunc(time.Second, func() { close(lost) })
			d.Lost = lost
		},
		"claim": func(d *connector.Delivery) {
			d.ExtendEvery, d.Extend = time.Second, func(context.Context) error { return errors.New("the claim has expired") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b := &broker{adjust: lose}
				b.publish("", "1")
				r := run(t, "n", newStore("n"), b, slow(10*time.Second), `,"attempts":1`)
				pass(time.Second)
				wantList(t, "verdicts", b.verdicts(), "1 returned")
				if r.Running() != 0 {
					t.Error("the call is still running")
				}
			})
		})
	}
}

func TestSuccessorsOfARevokedMessageWaitForIt(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		revoked, first := make(chan struct{}), sync.Once{}
		b := &broker{prefetch: 10, adjust: func(d *connector.Delivery) { first.Do(func() { d.Revoked = revoked }) }}
		h := &handler{do: func(context.Context, *service.Call) error {
			select {
			case <-revoked:
				return nil
			default:
				return errors.New("broken")
			}
		}}
		b.publish("a", "a1", "a2")
		run(t, "n", newStore("n"), b, h, `,"backoff":"1m","max_in_flight":2`)
		pass(time.Second)
		close(revoked)
		pass(5 * time.Second)
		wantList(t, "verdicts", b.verdicts(), "a1 returned", "a2 returned", "a1 done", "a2 done")
	})
}

func TestExtendAndFailed(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var extended, failed atomic.Int64
		b := &broker{adjust: func(d *connector.Delivery) {
			d.Attempt, d.ExtendEvery = 2, 10*time.Second
			d.Failed = func(_ context.Context, attempts int) { failed.Store(int64(attempts)) }
			d.Extend = func(context.Context) error {
				if extended.Add(1) == 10 {
					return errors.New("the claim has expired")
				}
				return nil
			}
		}}
		h := failing()
		b.publish("", "1")
		run(t, "n", newStore("n"), b, h, `,"backoff":"1m"`)
		pass(5 * time.Minute)
		wantList(t, "calls", h.calls(), "1", "1")
		wantList(t, "verdicts", b.verdicts(), "1 returned")
		if extended.Load() != 10 || failed.Load() != 3 {
			t.Errorf("got %d extensions and %d failed attempts, want 10 and 3", extended.Load(), failed.Load())
		}
	})
}

// history checks the guarantees of a run with random faults.
type history struct {
	t     *testing.T
	limit int

	mu       sync.Mutex
	rng      *rand.Rand
	running  map[string]bool
	active   int
	finished map[string]bool // the service has accepted or rejected the message
	next     map[string]int  // by key: the first message that the broker has not removed
	revoke   chan struct{}
	unsolved int // deliveries without a settlement
}

func (h *history) roll(n int) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.rng.IntN(n)
}

func split(id string) (key string, n int) {
	key, number, _ := strings.Cut(id, "/")
	n, _ = strconv.Atoi(number)
	return key, n
}

func (h *history) handle(_ context.Context, c *service.Call) error {
	key, n := split(c.Message.ID)
	h.mu.Lock()
	if h.active++; h.active > h.limit || key != "" && (h.running[key] || h.next[key] != n) {
		h.t.Errorf("%s started with %d active calls; its key is running: %t, and is at %d", c.Message.ID, h.active, h.running[key], h.next[key])
	}
	h.running[key] = true
	h.mu.Unlock()
	<-time.After(time.Duration(h.roll(400)) * time.Millisecond) // on the clock of synctest
	outcome := h.roll(10)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.active, h.running[key] = h.active-1, false
	if outcome < 2 {
		return errors.New("broken")
	}
	h.finished[c.Message.ID] = true
	if outcome == 2 {
		return service.Errorf(422, "bad", "rejected")
	}
	return nil
}

func (h *history) adjust(d *connector.Delivery) {
	h.mu.Lock()
	defer h.mu.Unlock()
	d.Revoked = h.revoke
	h.unsolved++
	settle, settled := d.Settle, false
	d.Settle = func(ctx context.Context, v connector.Verdict, reply []byte) error {
		err := settle(ctx, v, reply)
		h.mu.Lock()
		defer h.mu.Unlock()
		if settled || v != connector.Returned && !h.finished[d.ID] {
			h.t.Errorf("%s was settled with verdict %d; settled before: %t, finished: %t", d.ID, v, settled, h.finished[d.ID])
		}
		settled, h.unsolved = true, h.unsolved-1
		if err == nil && v != connector.Returned {
			h.next[d.Key]++
		}
		return err
	}
}

// Under random failures of the service and the source, revocations and pauses, each key stays in
// order, each delivery is settled once, and no message is lost.
func TestOrderAndSettlementProperty(t *testing.T) {
	testkit.NoRerun(t)
	seeds, rounds := testkit.Rand(t), 20
	if testkit.In(testkit.Chaos) {
		rounds = 1000
	}
	for range rounds {
		rng := rand.New(rand.NewPCG(seeds.Uint64(), 0))
		testkit.Bubble(t, func(t *testing.T) {
			h := &history{t: t, rng: rng, limit: 1 + rng.IntN(6), running: map[string]bool{}, finished: map[string]bool{}, next: map[string]int{}, revoke: make(chan struct{})}
			b := &broker{prefetch: rng.IntN(20), adjust: h.adjust}
			var rebalanced atomic.Bool
			b.hook = func(_ context.Context, call string) error {
				if call == "Receive" {
					h.mu.Lock()
					defer h.mu.Unlock()
					h.revoke = make(chan struct{})
					rebalanced.Store(false)
				} else if call == "Probe" && rebalanced.Load() || h.roll(40) == 0 {
					return errors.New("connection reset")
				}
				return nil
			}
			published := map[string]int{}
			for range 100 {
				key := []string{"", "a", "b", "c", "d"}[rng.IntN(5)]
				b.publish(key, fmt.Sprint(key, "/", published[key]))
				published[key]++
			}
			r := run(t, "n", newStore("n"), b, &handler{do: h.handle}, fmt.Sprintf(`,"attempts":1000,"backoff":"100ms","max_in_flight":%d`, h.limit))
			for range 5000 {
				pass(time.Second)
				r.paused.Store(h.roll(15) == 0)
				if h.roll(15) == 0 && !rebalanced.Swap(true) {
					h.mu.Lock()
					close(h.revoke)
					h.mu.Unlock()
				}
				_, held, left := b.counts()
				if !rebalanced.Load() && held > max(b.prefetch, h.limit) {
					t.Fatalf("the channel holds %d messages", held)
				}
				if left == 0 {
					break
				}
			}
			r.stop()
			if open, _, left := b.counts(); open != 0 || left != 0 || h.unsolved != 0 {
				t.Errorf("%d open sources, %d messages and %d unsettled deliveries remain", open, left, h.unsolved)
			}
		})
	}
}
