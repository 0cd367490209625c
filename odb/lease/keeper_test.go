package lease_test

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
	"signalbox.internal/odb/sqldb"
)

// folder returns one in memory, where the system has that: in virtual time more is written
// than a disk can sync.
func folder(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "signalbox-test")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// party is some keepers of one lease in an ODB of their own. Its time is that of synctest.
type party struct {
	*testing.T
	db      *sqldb.DB
	working atomic.Int32
	keepers sync.WaitGroup
	mu      sync.Mutex
	begun   []time.Time // when each work began
	ended   []time.Time
	terms   []int64
}

// pass lets so much time go by. What p has seen can be read before and after it.
func (p *party) pass(d time.Duration) {
	p.mu.Lock()
	p.mu.Unlock() //nolint:staticcheck // it only puts into order who reads and who writes
	<-time.After(d)
	synctest.Wait() // what is due at the same instant happens first
	p.mu.Lock()
	p.mu.Unlock() //nolint:staticcheck // as above
}

func meet(t *testing.T, f func(p *party)) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(folder(t), "odb"), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		p := &party{T: t, db: db}
		f(p)
		p.keepers.Wait()
	})
}

// work works until its time is over, and fails the test when somebody else does too.
func (p *party) work(ctx context.Context, held *lease.Held) {
	if p.working.Add(1) > 1 {
		p.Error("two work at the same time")
	}
	p.mu.Lock()
	p.begun, p.terms = append(p.begun, time.Now()), append(p.terms, held.Lease().Term)
	p.mu.Unlock()
	<-ctx.Done()
	p.mu.Lock()
	p.ended = append(p.ended, time.Now())
	p.mu.Unlock()
	p.working.Add(-1)
}

// join lets one more keeper run until its context ends.
func (p *party) join(ctx context.Context, c lease.Config) *lease.Keeper {
	c.Name, c.Log = "scheduler", slog.New(slog.DiscardHandler)
	if c.Store == nil {
		c.Store = p.db
	}
	if c.Work == nil {
		c.Work = p.work
	}
	k := lease.New(c)
	p.keepers.Go(func() {
		if err := k.Run(ctx); err != nil {
			p.Error(err)
		}
	})
	return k
}

// cable is a way to the ODB that can be cut.
type cable struct {
	odb.Leases
	cut  atomic.Bool
	hang atomic.Bool // who asks waits for as long as it can

	reads atomic.Int64
}

func (c *cable) broken(ctx context.Context) error {
	if c.hang.Load() {
		<-ctx.Done()
	}
	if c.cut.Load() || c.hang.Load() {
		return odb.Errorf(odb.Unavailable, "ask", "", "the cable is cut")
	}
	return nil
}

func (c *cable) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	c.reads.Add(1)
	if err := c.broken(ctx); err != nil {
		return odb.Lease{}, err
	}
	return c.Leases.ReadLease(ctx, name)
}

func (c *cable) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	if err := c.broken(ctx); err != nil {
		return odb.Lease{}, err
	}
	return c.Leases.RenewLease(ctx, l, ttl)
}

func (c *cable) ReleaseLease(ctx context.Context, l odb.Lease) error {
	if err := c.broken(ctx); err != nil {
		return err
	}
	return c.Leases.ReleaseLease(ctx, l)
}

func TestActiveHolderIsReadRarely(t *testing.T) {
	const ttl = 8 * time.Second
	for _, end := range []string{"killed", "stopped"} {
		t.Run(end, func(t *testing.T) {
			meet(t, func(p *party) {
				ctx, stopAll := context.WithCancel(p.Context())
				defer stopAll()
				holderCtx, stopHolder := context.WithCancel(ctx)
				defer stopHolder()
				holder, standby := &cable{Leases: p.db}, &cable{Leases: p.db}
				var idle atomic.Bool
				p.join(holderCtx, lease.Config{Holder: "a", Store: holder, TTL: ttl})
				p.pass(100 * time.Millisecond)
				p.join(ctx, lease.Config{Holder: "b", Store: standby, TTL: ttl, HolderActive: func() bool { return !idle.Load() }})
				p.pass(time.Minute)
				if reads := standby.reads.Load(); reads > 12 {
					p.Errorf("%d reads in a minute", reads)
				}
				limit := ttl
				if end == "killed" {
					holder.cut.Store(true)
				} else {
					stopHolder()
					idle.Store(true)
					limit = 500 * time.Millisecond
				}
				p.pass(limit)
				if len(p.begun) != 2 {
					p.Errorf("no takeover within %s", limit)
				}
			})
		})
	}
}

func TestHandOver(t *testing.T) {
	testkit.NoRerun(t)
	for name, c := range map[string]struct {
		leave func(stop context.CancelFunc, c *cable)
		most  time.Duration // until another one works
	}{
		"stopped":         {func(stop context.CancelFunc, _ *cable) { stop() }, time.Second},
		"killed":          {func(_ context.CancelFunc, c *cable) { c.cut.Store(true) }, 5 * time.Second},
		"ODB hangs there": {func(_ context.CancelFunc, c *cable) { c.hang.Store(true) }, 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			meet(t, func(p *party) {
				ctx, end := context.WithCancel(p.Context())
				defer end()
				first, stop := context.WithCancel(ctx)
				way := &cable{Leases: p.db}
				p.join(first, lease.Config{Holder: "n1", Store: way})
				p.pass(10 * time.Second)
				second := p.join(ctx, lease.Config{Holder: "n2"})
				p.pass(10*time.Second + 300*time.Millisecond)
				if seen := second.Seen(); seen.Mine || seen.Term != 1 || seen.Holder[:3] != "n1 " || seen.Left <= 0 {
					p.Errorf("the one that waits sees %+v", seen)
				}
				left := time.Now()
				c.leave(stop, way)
				p.pass(20 * time.Second)
				if len(p.begun) != 2 || p.terms[1] != 2 {
					p.Fatalf("work began %d times, in the terms %v; want 2", len(p.begun), p.terms)
				}
				if took := p.begun[1].Sub(left); took > c.most {
					p.Errorf("another one worked after %v; want at most %v", took, c.most)
				}
				if !p.ended[0].Before(p.begun[1]) {
					p.Error("the first one had not ended when the second began")
				}
				if seen := second.Seen(); !seen.Mine || seen.Term != 2 {
					p.Errorf("the new holder sees %+v", seen)
				}
			})
		})
	}
}

// Who is alone writes rarely, and does not wait for the lease of the process before. The
// lease is short again as soon as another one comes.
func TestAlone(t *testing.T) {
	meet(t, func(p *party) {
		ctx, end := context.WithCancel(p.Context())
		defer end()
		var more atomic.Bool
		alone := func() bool { return !more.Load() }
		before := &renewals{Leases: p.db}
		way := &cable{Leases: before}
		first, kill := context.WithCancel(ctx)
		p.join(first, lease.Config{Holder: "box 1", Store: way, Alone: alone})
		p.pass(10*time.Minute + time.Second)
		if n := before.n.Load(); n < 35 || n > 45 {
			p.Errorf("it renewed the lease %d times in ten minutes; want 40", n)
		}
		way.cut.Store(true)
		kill()
		p.pass(time.Second)
		other := p.join(ctx, lease.Config{Holder: "box", Succeeds: true, Alone: alone, Wants: func(time.Duration) bool { return false }})
		p.pass(time.Second)
		if left := other.Seen().Left; left < 30*time.Second {
			p.Errorf("of the lease that was held under another name %v are left", left)
		}
		p.join(ctx, lease.Config{Holder: "box 1", Succeeds: true, Alone: alone})
		p.pass(time.Second)
		if len(p.begun) != 2 || p.terms[1] != 2 {
			p.Fatalf("after a second the next process works in the terms %v; want 1 and 2", p.terms)
		}
		more.Store(true)
		p.pass(2 * time.Second)
		if left := other.Seen().Left; left > 4*time.Second {
			p.Errorf("with others there the lease lasts for %v", left)
		}
	})
}

func TestRetainedLeaseIsResumed(t *testing.T) {
	meet(t, func(p *party) {
		ctx, stopAll := context.WithCancel(p.Context())
		defer stopAll()
		firstCtx, stopFirst := context.WithCancel(ctx)
		defer stopFirst()
		p.join(firstCtx, lease.Config{Holder: "a", Work: func(ctx context.Context, held *lease.Held) {
			p.work(ctx, held)
			held.Retain()
		}})
		p.pass(time.Second)
		p.join(ctx, lease.Config{Holder: "b"})
		stopFirst()
		p.pass(2 * time.Second)
		p.join(ctx, lease.Config{Holder: "a", Succeeds: true, Resumes: true})
		p.pass(time.Minute)
		if len(p.terms) != 2 || p.terms[1] != p.terms[0] {
			p.Errorf("got the terms %v, want the same one twice", p.terms)
		}
	})
}

// The answer to the renewal that makes the lease short gets lost: its holder stops in time all
// the same.
func TestShortened(t *testing.T) {
	testkit.NoRerun(t)
	meet(t, func(p *party) {
		ctx, end := context.WithCancel(p.Context())
		defer end()
		var more atomic.Bool
		way := &deaf{Leases: p.db}
		p.join(ctx, lease.Config{Holder: "box 1", Store: way, Alone: func() bool { return !more.Load() }})
		p.pass(time.Second)
		way.lost.Store(true)
		more.Store(true)
		p.join(ctx, lease.Config{Holder: "box 2"})
		p.pass(10 * time.Second)
		if len(p.begun) < 2 {
			p.Error("nobody works after it")
		}
	})
}

// deaf does renewals, and loses the answers when it is told to.
type deaf struct {
	odb.Leases
	lost atomic.Bool
	once sync.Once
}

func (d *deaf) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (renewed odb.Lease, err error) {
	if !d.lost.Load() {
		return d.Leases.RenewLease(ctx, l, ttl)
	}
	d.once.Do(func() { _, err = d.Leases.RenewLease(ctx, l, ttl) })
	return odb.Lease{}, errors.Join(err, odb.Errorf(odb.Unavailable, "renew", "", "the answer is lost"))
}

// renewals counts them.
type renewals struct {
	odb.Leases
	n atomic.Int32
}

func (r *renewals) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	r.n.Add(1)
	return r.Leases.RenewLease(ctx, l, ttl)
}

func TestWorkThatEnds(t *testing.T) {
	meet(t, func(p *party) {
		ctx, end := context.WithCancel(p.Context())
		defer end()
		tired := func(ctx context.Context, _ *lease.Held) {
			select {
			case <-ctx.Done():
			case <-time.After(time.Minute):
			}
		}
		var free atomic.Int64
		shy := func(d time.Duration) bool {
			free.Store(int64(d))
			return d >= 3*time.Second
		}
		p.join(ctx, lease.Config{Holder: "n1", Work: tired, Wants: shy})
		p.pass(30 * time.Second)
		p.join(ctx, lease.Config{Holder: "n2"})
		p.pass(time.Minute)
		if len(p.terms) != 1 || p.terms[0] != 2 {
			p.Errorf("the other one works in the terms %v; want 2", p.terms)
		}
		if d := time.Duration(free.Load()); d > 4*time.Second {
			p.Errorf("the lease was free for %v", d)
		}
	})
}

// TestManyTurns has keepers come, stop and be cut off without an order, and never two work.
func TestManyTurns(t *testing.T) {
	testkit.NoRerun(t)
	meet(t, func(p *party) {
		for turn := range 40 {
			ctx, stop := context.WithCancel(p.Context())
			way := &cable{Leases: p.db}
			p.join(ctx, lease.Config{Holder: "n", Store: way})
			p.pass(time.Duration(turn%7) * 900 * time.Millisecond)
			way.cut.Store(turn%3 == 0)
			way.hang.Store(turn%5 == 0)
			time.AfterFunc(time.Duration(turn%11)*time.Second, stop)
		}
		p.pass(time.Minute)
		if len(p.terms) < 10 {
			p.Errorf("only %d turns", len(p.terms))
		}
		for i, term := range p.terms {
			if term != int64(i+1) {
				p.Errorf("the terms are %v; want no gap", p.terms)
				break
			}
		}
	})
}

func TestDatabaseTime(t *testing.T) {
	meet(t, func(p *party) {
		ctx, end := context.WithCancel(p.Context())
		defer end()
		set := &skewed{Leases: p.db}
		p.join(ctx, lease.Config{Holder: "n1"})
		p.pass(time.Second)
		if _, known := lease.New(lease.Config{Name: "scheduler", Holder: "n2", Store: set, Work: p.work, Log: slog.New(slog.DiscardHandler)}).Now(); known {
			p.Error("the database's time is known before it was asked")
		}
		k := p.join(ctx, lease.Config{Holder: "n2", Store: set})
		for _, ahead := range []time.Duration{0, time.Hour, -24 * time.Hour, 3 * time.Millisecond} {
			set.ahead.Store(int64(ahead))
			p.pass(5 * time.Second)
			now, known := k.Now()
			if off := now.Sub(time.Now().Add(ahead)); !known || off.Abs() > 2*time.Millisecond {
				p.Errorf("with a database that is %v ahead the time is %v off", ahead, off)
			}
		}
	})
}

// skewed is an ODB whose clock is ahead.
type skewed struct {
	odb.Leases
	ahead atomic.Int64
}

func (s *skewed) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	l, err := s.Leases.ReadLease(ctx, name)
	l.Expires = l.Expires.Add(time.Duration(s.ahead.Load()))
	return l, err
}

func TestLostCause(t *testing.T) {
	meet(t, func(p *party) {
		ctx, end := context.WithCancel(p.Context())
		way := &cable{Leases: p.db}
		var cause error
		p.join(ctx, lease.Config{Holder: "n1", Store: way, Work: func(ctx context.Context, _ *lease.Held) {
			<-ctx.Done()
			cause = context.Cause(ctx)
			end()
		}})
		p.pass(time.Second)
		way.cut.Store(true)
		p.keepers.Wait()
		if !errors.Is(cause, lease.ErrLost) {
			p.Errorf("work ended because of %v; want ErrLost", cause)
		}
	})
}
