package lease

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"signalbox.internal/odb"
)

const (
	usualTTL = 4 * time.Second
	// aloneTTL is for who is alone: nobody waits for the lease, and disks of small boxes wear
	// out by writing.
	aloneTTL  = time.Minute
	lookEvery = 500 * time.Millisecond
	// shy is how long after the end of a lease the others try to take it.
	shy = 5 * time.Millisecond
)

// Config says what a keeper keeps, and what for.
type Config struct {
	Store  odb.Leases
	Name   string // of the lease
	Holder string // who this is, such as a node's name; the holder of the lease is this, a blank and an id
	// TTL is how long the lease lasts when it is not renewed, which is how long everybody waits
	// after a holder that died; 0 means 4 s. It is renewed four times as often.
	TTL time.Duration
	// Alone says whether nobody else could take the lease. Then it lasts for a minute at least.
	// nil: somebody may.
	Alone func() bool
	// Succeeds says that whoever held the lease under this Holder before has ended, so that
	// what is left of it need not be waited for.
	Succeeds bool
	// Resumes makes a keeper with Succeeds renew that lease instead of releasing it, so that no
	// other holder can acquire it in between. The term stays the same.
	Resumes bool
	// Work is what the holder does. It must end when ctx does, which is before anybody
	// else can hold the lease. When it ends by itself the lease is given up.
	Work func(ctx context.Context, held *Held)
	// Wants says whether to take a lease that has been free for so long; nil: at once.
	Wants func(free time.Duration) bool
	// HolderActive reports whether another holder is known to be working. While it does, the lease is
	// read only after a Hint and shortly before it would expire. nil means that this is never known.
	HolderActive func() bool
	Log          *slog.Logger
}

// Keeper takes a lease whenever it is free, and works while it holds it.
type Keeper struct {
	cfg  Config
	log  *slog.Logger
	hint chan struct{}

	mu    sync.Mutex
	clock clock
	seen  Seen
	read  time.Time // when seen was true
	free  time.Time // since when the lease is free; zero: it is held, or nobody knows
}

// Seen is a lease as a keeper last saw it.
type Seen struct {
	odb.Lease
	Mine  bool      // this keeper holds it
	Since time.Time // when this keeper first saw its term; the database's clock
	Err   error     // why it could not be read the last time
	Read  time.Time // when the ODB last told; zero: it never did
}

// New returns a keeper that does nothing before its Run.
func New(cfg Config) *Keeper {
	return &Keeper{cfg: cfg, log: cfg.Log.With("component", "lease", "lease", cfg.Name), clock: clock{start: time.Now()}, hint: make(chan struct{}, 1)}
}

// Hint has Run look at the lease at once: somebody says that it is free.
func (k *Keeper) Hint() {
	select {
	case k.hint <- struct{}{}:
	default: // it is about to look
	}
}

// Run takes the lease when it is free and works, again and again, until ctx ends. Then it
// waits for the work to end, and gives the lease up.
func (k *Keeper) Run(ctx context.Context) error {
	if k.cfg.Succeeds {
		k.succeed(ctx)
	}
	for ctx.Err() == nil {
		pause := k.look(ctx)
		for k.sleep(ctx, pause) && k.canSkipRead() {
			pause = lookEvery
		}
	}
	return nil
}

// sleep reports whether d has passed without a hint or the end of ctx.
func (k *Keeper) sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
	case <-k.hint:
	}
	return false
}

// canSkipRead reports whether an active holder has the lease until well after the next read.
func (k *Keeper) canSkipRead() bool {
	if k.cfg.HolderActive == nil {
		return false
	}
	seen := k.Seen()
	heldByOther := seen.Err == nil && !seen.Mine && seen.Left > 2*lookEvery
	return heldByOther && k.cfg.HolderActive()
}

// Watch only looks who has the lease, until ctx ends: so Seen is true after Run as well.
func (k *Keeper) Watch(ctx context.Context) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for ctx.Err() == nil {
		_, _ = k.see(ctx) // it is noted
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

// see reads who has the lease, and notes it.
func (k *Keeper) see(ctx context.Context) (odb.Lease, error) {
	asking, cancel := context.WithTimeout(ctx, usualTTL)
	defer cancel()
	sent := time.Now()
	l, err := k.cfg.Store.ReadLease(asking, k.cfg.Name)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		k.noteError(ctx, err)
		return l, err
	}
	k.note(l, sent, false)
	return l, nil
}

// succeed resumes or releases the lease if it was held under the name of this holder.
func (k *Keeper) succeed(ctx context.Context) {
	asking, cancel := context.WithTimeout(ctx, usualTTL)
	defer cancel()
	l, err := k.cfg.Store.ReadLease(asking, k.cfg.Name)
	if err != nil || l.Left == 0 || l.Holder[:max(0, strings.LastIndexByte(l.Holder, ' '))] != k.cfg.Holder {
		return
	}
	if k.cfg.Resumes {
		sent, ttl := time.Now(), k.ttl()
		if renewed, err := k.cfg.Store.RenewLease(asking, l, ttl); err == nil {
			k.hold(ctx, renewed, sent, ttl)
		}
		return
	}
	if err := k.cfg.Store.ReleaseLease(asking, l); err != nil {
		k.log.DebugContext(ctx, "cannot release lease of previous process; it will expire", "term", l.Term, "error", err)
	}
}

// ttl returns how long the lease lasts now when it is not renewed.
func (k *Keeper) ttl() time.Duration {
	ttl := cmp.Or(k.cfg.TTL, usualTTL)
	if k.cfg.Alone != nil && k.cfg.Alone() {
		return max(aloneTTL, ttl)
	}
	return ttl
}

// look looks at the lease, and works if it can be had. It returns when to look again.
func (k *Keeper) look(ctx context.Context) time.Duration {
	l, err := k.see(ctx)
	if err != nil {
		return lookEvery
	}
	if l.Left > 0 {
		return min(lookEvery, l.Left+shy)
	}
	if k.cfg.Wants != nil && !k.cfg.Wants(k.freeFor()) {
		return lookEvery
	}
	asking, cancel := context.WithTimeout(ctx, usualTTL)
	defer cancel()
	sent, ttl := time.Now(), k.ttl()
	l, err = k.cfg.Store.TakeLease(asking, k.cfg.Name, k.cfg.Holder+" "+odb.NewID(), ttl)
	switch {
	case err == nil:
		k.hold(ctx, l, sent, ttl)
	case odb.KindOf(err) == odb.Conflict:
		k.note(l, sent, false)
	default:
		k.noteError(ctx, err)
	}
	return lookEvery
}

func (k *Keeper) noteError(ctx context.Context, err error) {
	if ctx.Err() != nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.seen.Err == nil {
		k.log.WarnContext(ctx, "cannot read or acquire lease", "error", err)
	}
	k.seen.Err = err
}

// note remembers a lease that was asked for at sent and has just been told.
func (k *Keeper) note(l odb.Lease, sent time.Time, mine bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := time.Now()
	if l.Left > 0 {
		k.clock.told(l.Expires.Add(-l.Left), sent, now)
		k.free = time.Time{}
	} else if k.free.IsZero() {
		k.free = now
	}
	since := k.seen.Since
	if l.Term != k.seen.Term || since.IsZero() {
		since = k.clock.now(now)
	}
	k.seen, k.read = Seen{Lease: l, Mine: mine, Since: since}, now
}

func (k *Keeper) freeFor() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.free.IsZero() {
		return 0
	}
	return time.Since(k.free)
}

// Seen returns the lease as it was last seen, with what is left of it now.
func (k *Keeper) Seen() Seen {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.seen
	s.Left, s.Read = max(0, s.Left-time.Since(k.read)), k.read
	return s
}

// Now returns the time by the database's clock; false when it has not told it yet.
func (k *Keeper) Now() (time.Time, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.clock.now(time.Now()), k.clock.known
}
