package credential

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	leaseTTL   = 20 * time.Second
	workTime   = 15 * time.Second
	leaseRetry = 25 * time.Millisecond
)

// Exclusive runs work while no other node renews or revokes tokens. A renewal deletes a row and creates it again,
// so a revocation without this lock could miss it. Once work has started, canceling ctx does not interrupt it.
// Calls must not be nested.
func Exclusive(ctx context.Context, leases odb.Leases, work func(context.Context, odb.Lease) error) error {
	lock := smallstate.Lock{
		Lease: smallstate.CredentialsLease, Store: leases, TTL: leaseTTL, Retry: retry,
		TakeTimeout: workTime, ReleaseTimeout: leaseTTL - workTime,
	}
	return smallstate.WithLock(ctx, lock, func(lease odb.Lease) error {
		limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), workTime)
		defer cancel()
		return work(limited, lease)
	})
}

func retry(ctx context.Context, _ error) error {
	if !backoff.Sleep(ctx, leaseRetry) {
		return odb.Errorf(odb.Unavailable, "change tokens", "", "another change is still running; try again: %w", ctx.Err())
	}
	return nil
}
