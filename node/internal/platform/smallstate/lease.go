package smallstate

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// LeaseReader is the part of [odb.Leases] that reads.
type LeaseReader interface {
	ReadLease(ctx context.Context, name string) (odb.Lease, error)
}

// Lease is a declared lease. Use a [Lock] to hold it for one piece of work, and odb/lease to elect a leader.
type Lease struct{ name string }

// For returns the lease whose name has suffix instead of the * in its declaration.
func (l Lease) For(suffix string) Lease { return Lease{withSuffix(l.name, suffix)} }

// Name returns the stored name.
func (l Lease) Name() string { return l.name }

// Read is like [odb.Leases.ReadLease].
func (l Lease) Read(ctx context.Context, store LeaseReader) (odb.Lease, error) {
	return store.ReadLease(ctx, l.name)
}

// Take is like [odb.Leases.TakeLease]. It is for owners that renew the lease or let it expire: if ctx
// ends during the request, the lease may be held although Take fails.
func (l Lease) Take(ctx context.Context, store odb.Leases, holder string, ttl time.Duration) (odb.Lease, error) {
	return store.TakeLease(ctx, l.name, holder, ttl)
}
