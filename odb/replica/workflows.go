package replica

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var _ odb.Workflows = (*Store)(nil)

// The names of the commands for workflow runs, which format 7 introduced.
const (
	changeWorkflowsCommand = "change workflow runs"
	pruneWorkflowsCommand  = "prune workflow runs"
	pauseWorkflowsCommand  = "pause workflow runs"
)

// workflowAge holds the argument of [Store.PruneWorkflowRuns].
type workflowAge struct{ Age time.Duration }

// workflowCommands returns the commands for workflow runs, by name.
func workflowCommands() map[string]commandFunc {
	return map[string]commandFunc{
		changeWorkflowsCommand: commandWithResult(func(ctx context.Context, db *sqldb.DB, a list[odb.WorkflowChange]) (list[bool], error) {
			applied, err := db.ChangeWorkflowRuns(ctx, a.All)
			return list[bool]{applied}, err
		}),
		pauseWorkflowsCommand: commandWithResult(func(ctx context.Context, db *sqldb.DB, _ text) (affected, error) {
			n, err := db.PauseWorkflowRuns(ctx)
			return affected{int(n)}, err
		}),
		pruneWorkflowsCommand: commandWithResult(func(ctx context.Context, db *sqldb.DB, a workflowAge) (affected, error) {
			n, err := db.PruneWorkflowRuns(ctx, a.Age)
			return affected{n}, err
		}),
	}
}

// ChangeWorkflowRuns implements [odb.Workflows].
func (s *Store) ChangeWorkflowRuns(ctx context.Context, changes []odb.WorkflowChange) ([]bool, error) {
	if err := sqldb.CheckWorkflowChanges(changes); err != nil || len(changes) == 0 {
		return nil, err
	}
	changes = slices.Clone(changes)
	for i, c := range changes {
		if c.DueIn != nil && *c.DueIn == 0 { // gob decodes a pointer to zero as nil; the store rounds this down
			changes[i].DueIn = new(time.Nanosecond)
		}
	}
	out, err := submitMessageCommand[list[bool]](ctx, s, changeWorkflowsCommand, "", list[odb.WorkflowChange]{changes})
	return out.All, err
}

// ReadWorkflowRun implements [odb.Workflows].
func (s *Store) ReadWorkflowRun(ctx context.Context, key string) (odb.WorkflowHistory, error) {
	return linearizableRead(ctx, s, "read workflow run", key, func(db *sqldb.DB) (odb.WorkflowHistory, error) { return db.ReadWorkflowRun(ctx, key) })
}

// ListWorkflowRuns implements [odb.Workflows].
func (s *Store) ListWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) ([]odb.WorkflowRun, error) {
	return linearizableRead(ctx, s, "list workflow runs", q.Workflow, func(db *sqldb.DB) ([]odb.WorkflowRun, error) { return db.ListWorkflowRuns(ctx, q) })
}

// CountWorkflowRuns implements [odb.Workflows].
func (s *Store) CountWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) ([]odb.WorkflowCount, error) {
	return linearizableRead(ctx, s, "count workflow runs", q.Workflow, func(db *sqldb.DB) ([]odb.WorkflowCount, error) { return db.CountWorkflowRuns(ctx, q) })
}

// PruneWorkflowRuns implements [odb.Workflows].
func (s *Store) PruneWorkflowRuns(ctx context.Context, age time.Duration) (int, error) {
	found, err := linearizableRead(ctx, s, "find expired workflow runs", "", func(db *sqldb.DB) (bool, error) { return db.HasExpiredWorkflowRuns(ctx, age) })
	if err != nil || !found {
		return 0, err
	}
	if err := s.rejectIfDamaged(pruneWorkflowsCommand, ""); err != nil {
		return 0, err
	}
	out, err := submitMessageCommand[affected](ctx, s, pruneWorkflowsCommand, "", workflowAge{age})
	return out.N, err
}

// PauseWorkflowRuns is [sqldb.DB.PauseWorkflowRuns]. Without unfinished runs it logs no command.
func (s *Store) PauseWorkflowRuns(ctx context.Context) (int64, error) {
	n, err := linearizableRead(ctx, s, pauseWorkflowsCommand, "", func(db *sqldb.DB) (int64, error) { return db.UnfinishedWorkflowRuns(ctx) })
	if err != nil || n == 0 {
		return 0, err
	}
	out, err := submitMessageCommand[affected](ctx, s, pauseWorkflowsCommand, "", text{})
	return int64(out.N), err
}

// UnfinishedWorkflowRuns counts the unfinished runs in this replica. It needs no quorum, and can be outdated.
func (s *Store) UnfinishedWorkflowRuns(ctx context.Context) (int64, error) {
	inst, err := s.acquire()
	if err != nil {
		return 0, err
	}
	defer inst.release()
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	return inst.fsm.db.UnfinishedWorkflowRuns(ctx)
}

// pauseWorkflowRuns is part of a forced recovery, and bypasses the log like [fsm.advanceFencingTokens]. No run
// can therefore continue before it is paused.
func (f *fsm) pauseWorkflowRuns(ctx context.Context) error {
	_, err := f.db.PauseWorkflowRuns(ctx)
	if _, moved := errors.AsType[*odb.Moved](err); moved { // the runs continue in another database
		return nil
	}
	return err
}
