package lease

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

// ErrLost ends the context of work whose lease may soon be another's.
var ErrLost = errors.New("the lease was lost")

// Held is a lease in the hands of this process.
type Held struct {
	keeper *Keeper
	lease  odb.Lease
	valid  context.Context
	until  atomic.Pointer[time.Time]

	retained atomic.Bool
}

// Retain prevents the release of the lease when the work ends. It then expires, unless the
// holder's next keeper resumes it; see [Config.Resumes].
func (h *Held) Retain() { h.retained.Store(true) }

// Lease returns the lease as it was taken. Its name, holder and term fence writes.
func (h *Held) Lease() odb.Lease { return h.lease }

// Valid returns a context that is canceled shortly before another process can take the lease.
// Unlike the context of the work, it is not canceled when the keeper stops.
func (h *Held) Valid() context.Context { return h.valid }

// Until returns the moment, by this process's clock, before which nobody else can take the
// lease. Each renewal moves it.
func (h *Held) Until() time.Time { return *h.until.Load() }

// lasts notes that the lease was taken or renewed for ttl by a question sent at that moment.
func (h *Held) lasts(sent time.Time, ttl time.Duration) {
	until := sent.Add(ttl)
	h.until.Store(&until)
}

// Now returns the time by the database's clock. It can jump when that clock is set.
func (h *Held) Now() time.Time {
	now, _ := h.keeper.Now()
	return now
}

// hold works while the lease, which was asked for at sent and lasts for ttl, can be renewed.
func (k *Keeper) hold(ctx context.Context, l odb.Lease, sent time.Time, ttl time.Duration) {
	k.note(l, sent, true)
	k.log.InfoContext(ctx, "lease acquired", "term", l.Term)
	work, end := context.WithCancelCause(ctx)
	defer end(nil)
	mine, lapsed := context.WithCancel(context.WithoutCancel(ctx))
	defer lapsed()
	lose := func() {
		end(ErrLost)
		lapsed()
	}
	lapse := time.AfterFunc(trusted(ttl)-time.Since(sent), lose)
	defer lapse.Stop()
	done, held := make(chan struct{}), &Held{keeper: k, lease: l, valid: mine}
	held.lasts(sent, ttl)
	go func() {
		defer close(done)
		k.cfg.Work(work, held)
	}()
	tick := time.NewTicker(usualTTL / 4)
	defer tick.Stop()
	for { // also while the work ends that was asked to
		select {
		case <-done:
			if !held.retained.Load() {
				k.release(ctx, l)
			}
			return
		case <-mine.Done():
			k.log.WarnContext(ctx, "lease lost", "term", l.Term)
			<-done
			k.release(ctx, l) // in case that nobody has it yet
			return
		case <-tick.C:
		}
		now, next := time.Now(), k.ttl()
		if next == ttl && now.Sub(sent) < ttl/4-usualTTL/8 {
			k.glance(mine, l, lose)
			continue
		}
		if next < ttl && lapse.Stop() { // the answer may get lost, and then the others wait no longer
			sent, ttl = now, next
			lapse.Reset(trusted(ttl))
			held.lasts(sent, ttl)
		}
		asking, cancel := context.WithTimeout(mine, usualTTL)
		renewed, err := k.cfg.Store.RenewLease(asking, l, next)
		cancel()
		switch {
		case odb.KindOf(err) == odb.Conflict:
			lose()
		case err == nil && lapse.Stop(): // else it came too late
			sent, ttl = now, next
			held.lasts(sent, ttl)
			lapse.Reset(trusted(ttl) - time.Since(sent))
			k.note(renewed, sent, true)
		}
	}
}

// trusted is how much of a lease its holder makes use of. The rest is for the time that work
// takes to end.
func trusted(ttl time.Duration) time.Duration { return ttl - min(ttl, usualTTL)/8 }

// glance looks at a lease that need not be renewed yet: somebody may have freed it, and its
// database tells the time.
func (k *Keeper) glance(ctx context.Context, l odb.Lease, lose func()) {
	ctx, cancel := context.WithTimeout(ctx, usualTTL)
	defer cancel()
	sent := time.Now()
	now, err := k.cfg.Store.ReadLease(ctx, l.Name)
	switch {
	case err != nil:
	case now.Holder != l.Holder || now.Term != l.Term || now.Left == 0:
		lose()
	default:
		k.note(now, sent, true)
	}
}

// release lets another one take the lease at once.
func (k *Keeper) release(ctx context.Context, l odb.Lease) {
	releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), usualTTL)
	defer cancel()
	if err := k.cfg.Store.ReleaseLease(releasing, l); err != nil {
		k.log.DebugContext(ctx, "cannot release lease; it will expire", "term", l.Term, "error", err)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.seen.Mine, k.seen.Left = false, 0
}
