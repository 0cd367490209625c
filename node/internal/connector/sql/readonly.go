package sql

import (
	"context"

	"signalbox.internal/node/service"
)

// isReadOnly reports whether a call, which can be nil, originates from a read-only tool.
func isReadOnly(c *service.Call) bool { return c != nil && c.Agent().ReadOnly }

// checkReadOnly rejects a statement whose words show that it may write.
func (s *link) checkReadOnly(b bound) error {
	if b.savepoint || b.selects() && !b.locks && !b.into {
		return nil
	}
	return service.ReadOnlyError("a statement on " + s.name + " that writes or locks rows")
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
