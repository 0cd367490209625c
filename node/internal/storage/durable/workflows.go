package durable

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/odb"
)

var _ odb.Workflows = (*Store)(nil)

func runRef(key string) odb.PayloadRef {
	return odb.PayloadRef{Kind: odb.PayloadWorkflowRun, Name: key}
}

func eventRef(key string, position int) odb.PayloadRef {
	return odb.PayloadRef{Kind: odb.PayloadWorkflowEvent, Name: key, Seq: int64(position)}
}

// callWorkflows is [callODB] for workflow runs.
func callWorkflows[R any](s *Store, op string, do func(odb.Workflows) (R, error)) (R, error) {
	return callODB(s, op, func(d odb.Durable) (none R, _ error) {
		workflows, ok := d.(odb.Workflows)
		if !ok {
			return none, odb.Errorf(odb.Internal, op, "", "this store does not support workflows")
		}
		return do(workflows)
	})
}

// ChangeWorkflowRuns implements [odb.Workflows]. It may use the disk's reserve, so that open runs can
// finish; call [Store.CheckSpace] before accepting new work.
func (s *Store) ChangeWorkflowRuns(ctx context.Context, changes []odb.WorkflowChange) ([]bool, error) {
	const op = "change workflow runs"
	if err := s.useCurrentKey(ctx, op); err != nil {
		return nil, err
	}
	changes = slices.Clone(changes)
	for i := range changes {
		if err := s.encryptChange(&changes[i]); err != nil {
			return nil, err
		}
	}
	return callWorkflows(s, op, func(w odb.Workflows) ([]bool, error) { return w.ChangeWorkflowRuns(ctx, changes) })
}

// encryptChange replaces the contents of a change, without modifying what they refer to.
func (s *Store) encryptChange(c *odb.WorkflowChange) (err error) {
	c.Run.Body, err = s.encrypt(runRef(c.Run.Key), c.Run.Body)
	c.Events = slices.Clone(c.Events)
	for i := 0; err == nil && i < len(c.Events); i++ {
		c.Events[i], err = s.encrypt(eventRef(c.Run.Key, c.FirstEvent+i), c.Events[i])
	}
	if err == nil && c.Wake != nil {
		c.Wake = new(*c.Wake)
		c.Wake.Body, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadQueued}, c.Wake.Body)
	}
	return err
}

// ReadWorkflowRun implements [odb.Workflows]. A body or event that is corrupt or missing is nil. If this
// node only lacks a key, the error is Unavailable and wraps [ErrUnreadable].
func (s *Store) ReadWorkflowRun(ctx context.Context, key string) (odb.WorkflowHistory, error) {
	const op = "read workflow run"
	h, err := callWorkflows(s, op, func(w odb.Workflows) (odb.WorkflowHistory, error) { return w.ReadWorkflowRun(ctx, key) })
	if err != nil {
		return odb.WorkflowHistory{}, err
	}
	h.Run.Body, err = s.decryptUnlessCorrupt(ctx, runRef(key), h.Run.Body)
	for i := 0; err == nil && i < len(h.Events); i++ {
		h.Events[i], err = s.decryptUnlessCorrupt(ctx, eventRef(key, i), h.Events[i])
	}
	if err != nil {
		return odb.WorkflowHistory{}, odb.Errorf(odb.Unavailable, op, h.Run.Workflow+"/"+h.Run.ID, "it %w: %w", ErrUnreadable, err)
	}
	return h, nil
}

func (s *Store) decryptUnlessCorrupt(ctx context.Context, ref odb.PayloadRef, stored []byte) ([]byte, error) {
	plain, err := s.decrypt(ctx, ref, stored)
	if err != nil && Corrupt(s.cfg.Ring, odb.Payload{Ref: ref, Data: stored}) {
		return nil, nil
	}
	return plain, err
}

// ListWorkflowRuns implements [odb.Workflows]. A body that cannot be decrypted is nil.
func (s *Store) ListWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) ([]odb.WorkflowRun, error) {
	runs, err := callWorkflows(s, "list workflow runs", func(w odb.Workflows) ([]odb.WorkflowRun, error) { return w.ListWorkflowRuns(ctx, q) })
	for i, r := range runs {
		runs[i].Body, _ = s.decrypt(ctx, runRef(r.Key), r.Body) //nolint:errcheck // one such run must not hide the others
	}
	return runs, err
}

// CountWorkflowRuns implements [odb.Workflows].
func (s *Store) CountWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) ([]odb.WorkflowCount, error) {
	return callWorkflows(s, "count workflow runs", func(w odb.Workflows) ([]odb.WorkflowCount, error) { return w.CountWorkflowRuns(ctx, q) })
}

// PruneWorkflowRuns implements [odb.Workflows].
func (s *Store) PruneWorkflowRuns(ctx context.Context, age time.Duration) (int, error) {
	return callWorkflows(s, "remove expired workflow runs", func(w odb.Workflows) (int, error) { return w.PruneWorkflowRuns(ctx, age) })
}

// pruneWorkflows deletes the runs that finished more than run_days before the call.
func (s *Store) pruneWorkflows(ctx context.Context) (total int, err error) {
	if s.cfg.Metadata == nil {
		return 0, nil
	}
	keep, err := odb.ReadRetention(ctx, s.cfg.Metadata)
	if err != nil || keep.RunDays == 0 {
		return 0, err
	}
	age, started := time.Duration(keep.RunDays)*24*time.Hour, time.Now()
	if s.cfg.BeforePruningRuns != nil {
		if err := s.cfg.BeforePruningRuns(ctx, age); err != nil {
			return 0, err
		}
	}
	for {
		n, err := s.PruneWorkflowRuns(ctx, age+time.Since(started))
		total += n
		if err != nil || n == 0 {
			return total, err
		}
	}
}
