package replica

import (
	"context"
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
