package sql

import (
	"context"
	"errors"

	"signalbox.internal/node/service"
)

// sqlstateReadOnly is the SQLSTATE of a write in a read-only transaction.
const sqlstateReadOnly = "25006"

var errWriteRejected = errors.New("the database rejected a write in a read-only transaction")

// isReadOnly reports whether a call, which can be nil, originates from a read-only tool.
func isReadOnly(c *service.Call) bool { return c != nil && c.Agent().ReadOnly }

// checkReadOnly rejects a statement whose words show that it may write.
func (s *link) checkReadOnly(b bound) error {
	if b.savepoint || b.selects() && !b.locks && !b.into {
		return nil
	}
	return service.ReadOnlyError("a statement on " + s.name + " that writes or locks rows")
}

// detectingWrites replaces the database's rejection of a write with errWriteRejected. The original error would
// count as a failover, which closes the pool's connections and reports an outage.
func (s *link) detectingWrites(do func(context.Context, execer, bound) error) func(context.Context, execer, bound) error {
	return func(ctx context.Context, on execer, b bound) error {
		err := do(ctx, on, b)
		if err == nil {
			return nil
		}
		if f, _ := s.dialect.fault(err); f.sqlstate == sqlstateReadOnly {
			return errWriteRejected
		}
		return err
	}
}

// beginReadOnly starts a transaction that never commits, because a query can call a function that writes.
func (s *link) beginReadOnly(ctx context.Context) (*transaction, error) {
	text := s.dialect.begin
	if s.dialect.beginReadOnly != "" {
		text = s.dialect.beginReadOnly
	}
	t, err := s.beginWith(ctx, text)
	if err == nil {
		t.readOnly = true
	}
	return t, err
}

// reading runs a query of a read-only call. In SQLite, a query cannot write.
func (s *link) reading(ctx context.Context, do func(execer) error) error {
	if s.spec.Driver == "sqlite" {
		return do(s.pool)
	}
	t, err := s.beginReadOnly(ctx)
	if err != nil {
		return err
	}
	defer t.rollback(ctx)
	return do(t.on)
}
