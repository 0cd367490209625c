package workflow

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// stateDeleted is the state that a start reports if only the ID of its run is retained.
const stateDeleted odb.WorkflowState = "deleted"

// retainedSignalID returns the ID under which a message retains a signal. A run is retained under its key.
func retainedSignalID(runKey string, e workflowapi.WorkflowEvent) string {
	return digest(runKey, e.Name, e.Key)
}

// RetainIDs must precede the deletion of the runs that finished more than age ago. A failed call records its
// runs itself; this finds those of the unresolved messages whose call has crashed or ran under an earlier release.
func (m *Runner) RetainIDs(ctx context.Context, age time.Duration, store *outcomes.Store, log outcomes.Messages) error {
	const clockMargin = time.Minute // the ODB's clock decides what is deleted
	before := m.cfg.Now().Add(clockMargin - age)
	q := odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowDone, odb.WorkflowFailed, odb.WorkflowCancelled}, AfterStarted: before, Limit: maxPage}
	var origins map[string][]string
	for {
		page, err := m.cfg.Store.ListWorkflowRuns(ctx, q)
		if err != nil || len(page) == 0 {
			return err
		}
		if origins == nil {
			if origins, err = outcomes.UnresolvedOrigins(ctx, log); err != nil || len(origins) == 0 {
				return err
			}
		}
		last := page[len(page)-1]
		q.AfterStarted, q.AfterKey = last.Started, last.Key
		expiring := slices.DeleteFunc(page, func(r odb.WorkflowRun) bool { return r.Updated.After(before) })
		if err := m.retainIDsOf(ctx, store, expiring, origins); err != nil {
			return err
		}
	}
}

// retainIDsOf makes the messages that have started runs retain their IDs and those of their signals.
func (m *Runner) retainIDsOf(ctx context.Context, store *outcomes.Store, runs []odb.WorkflowRun, origins map[string][]string) error {
	ids := map[string][]string{} // by the message's correlation ID
	for _, row := range runs {
		cids := slices.Concat(origins[decodeHead(row, time.Time{}).CID], origins[originOfID(row.ID)])
		if len(cids) == 0 {
			continue
		}
		own := []string{row.Key}
		if r, err := m.load(ctx, row.Key); err == nil { // an unreadable run must not stop retention
			for _, e := range r.events {
				if e.Kind == kindSignal {
					own = append(own, retainedSignalID(row.Key, e.WorkflowEvent))
				}
			}
		}
		for _, cid := range cids {
			ids[cid] = append(ids[cid], own...)
		}
	}
	for cid, retained := range ids {
		if err := store.RetainIDs(ctx, cid, retained); err != nil {
			return err
		}
	}
	return nil
}
