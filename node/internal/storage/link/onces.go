package link

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// BeginOnce implements odb.Store. It reserves the idempotent operation named by key for holder, for the
// duration ttl, and returns its state. takeOver also allows this if the reservation of an earlier holder
// has expired.
func (l *Link) BeginOnce(ctx context.Context, key, holder string, ttl time.Duration, takeOver bool) (odb.Once, error) {
	return ask(l, "begin once", serving, func(s odb.Store) (odb.Once, error) { return s.BeginOnce(ctx, key, holder, ttl, takeOver) })
}

// RenewOnce implements odb.Store. It extends the reservation of an idempotent operation.
func (l *Link) RenewOnce(ctx context.Context, o odb.Once, ttl time.Duration) error {
	return l.do("renew once", func(s odb.Store) error { return s.RenewOnce(ctx, o, ttl) })
}

// EndOnce implements odb.Store. It records that an idempotent operation has completed, and retains
// its response for the given retention period.
func (l *Link) EndOnce(ctx context.Context, o odb.Once, retention time.Duration) error {
	return l.do("end once", func(s odb.Store) error { return s.EndOnce(ctx, o, retention) })
}

// DropOnce implements odb.Store. It releases the reservation of an idempotent operation that was
// not completed.
func (l *Link) DropOnce(ctx context.Context, o odb.Once) error {
	return l.do("drop once", func(s odb.Store) error { return s.DropOnce(ctx, o) })
}
