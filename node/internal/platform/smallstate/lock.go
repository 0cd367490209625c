package smallstate

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// cancelGrace is how long a request for a lease continues after its caller's context has ended. An
// interrupted request could obtain the lease without learning of it, or fail to release it.
const cancelGrace = time.Second

// Lock is a cluster-wide mutex. It is not reentrant.
type Lock struct {
	Lease Lease
	Store odb.Leases
	TTL   time.Duration // the lease is not renewed
	Node  string        // if set, it starts the name of the holder

	// Retry is called whenever another holder has the lease. It waits and returns nil, or returns the
	// error of the acquisition. If Retry is nil, that error is the Conflict.
	Retry func(ctx context.Context, conflict error) error
	// MaxWait limits the acquisition, if it is positive.
	MaxWait time.Duration
	// TakeTimeout and ReleaseTimeout limit one request regardless of the caller's context, if they are positive.
	TakeTimeout, ReleaseTimeout time.Duration
}

// RetryEvery returns a [Lock.Retry] that polls until the context ends, and then returns the Conflict.
func RetryEvery(interval time.Duration) func(context.Context, error) error {
	return func(ctx context.Context, conflict error) error {
		if !backoff.Sleep(ctx, interval) {
			return conflict
		}
		return nil
	}
}

// WithLock calls work while it holds lock, and releases the lock even if ctx has ended. work receives the
// lease, which fences its writes.
func WithLock(ctx context.Context, lock Lock, work func(fence odb.Lease) error) error {
	held, err := lock.Acquire(ctx)
	if err != nil {
		return err
	}
	defer lock.Release(ctx, held) //nolint:errcheck // otherwise it expires
	return work(held)
}

// Acquire is the first half of [WithLock], for a lease that outlives one function. The end of ctx stops the
// wait, but not a request in progress, so Acquire can succeed afterwards.
func (l Lock) Acquire(ctx context.Context) (odb.Lease, error) {
	ctx, cancel := withOptionalTimeout(ctx, l.MaxWait)
	defer cancel()
	for {
		held, err := l.take(ctx)
		if odb.KindOf(err) != odb.Conflict || l.Retry == nil {
			return held, err
		}
		if err := l.Retry(ctx, err); err != nil {
			return odb.Lease{}, err
		}
	}
}

func (l Lock) take(ctx context.Context) (odb.Lease, error) {
	ctx, cancel := protect(ctx, l.TakeTimeout)
	defer cancel()
	holder := odb.NewID()
	if l.Node != "" {
		holder = l.Node + " " + holder
	}
	return l.Lease.Take(ctx, l.Store, holder, l.TTL)
}

// Release is the second half of [WithLock]. After an error, the lease expires with its TTL.
func (l Lock) Release(ctx context.Context, held odb.Lease) error {
	ctx, cancel := protect(ctx, l.ReleaseTimeout)
	defer cancel()
	return l.Store.ReleaseLease(ctx, held)
}

// protect returns a context that ends after timeout if that is positive, and otherwise cancelGrace after ctx.
func protect(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	detached := context.WithoutCancel(ctx)
	if timeout > 0 {
		return context.WithTimeout(detached, timeout)
	}
	if deadline, ok := ctx.Deadline(); ok { // so that a timeout is reported as one
		timeout = max(time.Until(deadline), 0) + cancelGrace
	}
	protected, cancel := withOptionalTimeout(detached, timeout)
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) && backoff.Sleep(protected, cancelGrace) {
			cancel()
		}
	})
	return protected, func() {
		stop()
		cancel()
	}
}

func withOptionalTimeout(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
	if timeout <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, timeout)
}
