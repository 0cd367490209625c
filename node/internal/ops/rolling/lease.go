package rolling

import (
	"context"
	"log/slog"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// heldLease is the right to coordinate. Restarts and upgrades share it, so they cannot overlap.
type heldLease struct {
	lock    smallstate.Lock
	lease   odb.Lease
	renewed time.Time
}

func coordinatorLock(store odb.Leases, node string) smallstate.Lock {
	return smallstate.Lock{Lease: smallstate.CoordinatorLease, Store: store, TTL: leaseTTL, Node: node, ReleaseTimeout: peer.Patience}
}

func acquire(ctx context.Context, lock smallstate.Lock) (*heldLease, error) {
	lease, err := lock.Acquire(ctx)
	return &heldLease{lock: lock, lease: lease}, err
}

func takeLease(ctx context.Context, store odb.Leases, node string) (*heldLease, error) {
	return acquire(ctx, coordinatorLock(store, node))
}

// awaitLease takes the lease for a new restart or upgrade. The coordinator of the previous one may
// hold it for a moment longer, or have died with it. An error from idle ends the wait.
func awaitLease(ctx context.Context, store odb.Leases, node string, idle func() error) (*heldLease, error) {
	lock := coordinatorLock(store, node)
	lock.MaxWait = leaseTTL + time.Second
	lock.Retry = func(ctx context.Context, conflict error) error {
		if err := idle(); err != nil {
			return err
		}
		return smallstate.RetryEvery(lookEvery)(ctx, conflict)
	}
	return acquire(ctx, lock)
}

// hold renews the lease unless it was renewed within age. An error means that it may be lost.
func (h *heldLease) hold(ctx context.Context, age time.Duration) error {
	if time.Since(h.renewed) < age {
		return nil
	}
	lease, err := h.lock.Store.RenewLease(ctx, h.lease, leaseTTL)
	if err == nil {
		h.lease, h.renewed = lease, time.Now()
	}
	return err
}

// fenced returns a context whose writes fail once another coordinator has taken the lease.
func (h *heldLease) fenced(ctx context.Context) context.Context { return odb.WithFence(ctx, h.lease) }

// forgotten reports whether a state that was saved at a time is too old to be resumed.
func (h *heldLease) forgotten(savedAt time.Time) bool {
	databaseTime := h.lease.Expires.Add(-h.lease.Left)
	return databaseTime.Sub(savedAt) > forgottenAfter
}

// release lets another node take over immediately.
func (h *heldLease) release(ctx context.Context, log *slog.Logger) {
	if err := h.lock.Release(ctx, h.lease); err != nil {
		log.DebugContext(ctx, "cannot release rolling restart lease; it will expire", "error", err)
	}
}
