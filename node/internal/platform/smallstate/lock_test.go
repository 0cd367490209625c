package smallstate_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// slowLeases holds one lease that never expires. It grants it before the latency and releases it after the
// latency, so an interrupted request leaves it held.
type slowLeases struct {
	odb.Leases
	latency time.Duration
	holder  string
}

func (s *slowLeases) TakeLease(ctx context.Context, name, holder string, _ time.Duration) (odb.Lease, error) {
	if s.holder != "" {
		return odb.Lease{}, odb.Errorf(odb.Conflict, "take lease", name, "%s holds it", s.holder)
	}
	s.holder = holder
	if !backoff.Sleep(ctx, s.latency) {
		return odb.Lease{}, ctx.Err()
	}
	return odb.Lease{Name: name, Holder: holder}, nil
}

func (s *slowLeases) ReleaseLease(ctx context.Context, _ odb.Lease) error {
	if !backoff.Sleep(ctx, s.latency) {
		return ctx.Err()
	}
	s.holder = ""
	return nil
}

// endings returns a context that ends after a delay, by the error that it then has.
var endings = map[error]func(context.Context, time.Duration) (context.Context, context.CancelFunc){
	context.DeadlineExceeded: context.WithTimeout,
	context.Canceled: func(ctx context.Context, delay time.Duration) (context.Context, context.CancelFunc) {
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(delay, cancel)
		return ctx, cancel
	},
}

func TestCanceledRequestLeavesNoLease(t *testing.T) {
	const latency, workTime = 100 * time.Millisecond, 3 * time.Second
	for moment, delay := range map[string]time.Duration{
		"before the acquisition": 0,
		"during the acquisition": latency / 2,
		"during the work":        latency + time.Second,
		"during the release":     latency + workTime + latency/2,
	} {
		for cause, end := range endings {
			for _, timeout := range []time.Duration{0, time.Second} {
				testkit.Bubble(t, func(t *testing.T) {
					ctx, cancel := end(t.Context(), delay)
					defer cancel()
					store := &slowLeases{latency: latency}
					lock := smallstate.Lock{Lease: smallstate.PauseLease, Store: store, TakeTimeout: timeout, ReleaseTimeout: timeout}
					err := smallstate.WithLock(ctx, lock, func(odb.Lease) error {
						time.Sleep(workTime)
						return nil
					})
					if err != nil || store.holder != "" {
						t.Errorf("%v %s, timeout %s: got %v and the holder %q, want neither", cause, moment, timeout, err, store.holder)
					}
				})
			}
		}
	}
}

func TestUnresponsiveODBDelaysTheCallerByOneSecond(t *testing.T) {
	for cause, end := range endings {
		testkit.Bubble(t, func(t *testing.T) {
			ctx, cancel := end(t.Context(), time.Minute)
			defer cancel()
			start := time.Now()
			_, err := smallstate.Lock{Lease: smallstate.PauseLease, Store: &slowLeases{latency: time.Hour}}.Acquire(ctx)
			if took, want := time.Since(start), time.Minute+time.Second; !errors.Is(err, cause) || took != want {
				t.Errorf("got %v after %s, want %v after %s", err, took, cause, want)
			}
		})
	}
}

func TestHeldLock(t *testing.T) {
	for name, c := range map[string]struct {
		lock smallstate.Lock
		kind odb.ErrorKind
		took time.Duration
	}{
		"no retry": {smallstate.Lock{MaxWait: time.Minute}, odb.Conflict, 0},
		"polls":    {smallstate.Lock{MaxWait: time.Minute, Retry: smallstate.RetryEvery(7 * time.Second)}, odb.Conflict, time.Minute},
		"own error": {
			smallstate.Lock{Retry: func(context.Context, error) error { return odb.Errorf(odb.Unavailable, "wait", "", "busy") }},
			odb.Unavailable, 0,
		},
	} {
		testkit.Bubble(t, func(t *testing.T) {
			store, start := &slowLeases{holder: "other"}, time.Now()
			c.lock.Store = store
			err := smallstate.WithLock(t.Context(), c.lock, func(odb.Lease) error { return nil })
			if took := time.Since(start); odb.KindOf(err) != c.kind || took != c.took || store.holder != "other" {
				t.Errorf("%s: got %v after %s and the holder %q, want %v after %s", name, err, took, store.holder, c.kind, c.took)
			}
		})
	}
}

func TestLeaseAsOlderNodesSeeIt(t *testing.T) {
	db := openODB(t)
	lock := smallstate.Lock{Lease: smallstate.OAuthLease.For("ID"), Store: db, TTL: time.Hour, Node: "node 1"}
	failure := errors.New("the work failed")
	err := smallstate.WithLock(t.Context(), lock, func(odb.Lease) error {
		held, err := db.TakeLease(t.Context(), "lock/oauth/ID", "older", time.Second)
		id, named := strings.CutPrefix(held.Holder, "node 1 ")
		if odb.KindOf(err) != odb.Conflict || !named || len(id) != len(odb.NewID()) || held.Left < 50*time.Minute {
			t.Errorf("during the work: got %+v, %v; want a Conflict with node 1 for an hour", held, err)
		}
		return failure
	})
	if !errors.Is(err, failure) {
		t.Errorf("got %v, want %v", err, failure)
	}
	_, err = db.TakeLease(t.Context(), "lock/oauth/ID", "older", time.Second)
	check(t, err)
}
