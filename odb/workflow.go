package odb

import (
	"context"
	"time"
)

// Workflows stores the runs of workflows and their events. All stores of this module implement it
// in addition to [Durable]. All times are by the database's clock.
type Workflows interface {
	// ChangeWorkflowRuns applies each change whole or not at all, in one transaction, and reports
	// for each whether it was applied. A key may occur only once. [MaxBatch] and [MaxBatchBytes] apply.
	ChangeWorkflowRuns(ctx context.Context, changes []WorkflowChange) (applied []bool, err error)
	// ReadWorkflowRun returns a run, its events in order, and the current time. The result is consistent
	// and includes every change that has committed. The error is NotFound if there is no such run.
	ReadWorkflowRun(ctx context.Context, key string) (WorkflowHistory, error)
	// ListWorkflowRuns returns the selected runs by descending start time and key.
	ListWorkflowRuns(ctx context.Context, q WorkflowQuery) ([]WorkflowRun, error)
	// CountWorkflowRuns counts the selected runs; it ignores the query's position and limit. With States
	// or OverdueBy, its cost does not depend on the number of other runs.
	CountWorkflowRuns(ctx context.Context, q WorkflowQuery) ([]WorkflowCount, error)
	// PruneWorkflowRuns deletes a batch of runs that finished more than age ago, with their events, and
	// returns how many. It writes nothing if there are none.
	PruneWorkflowRuns(ctx context.Context, age time.Duration) (int, error)
}

// WorkflowState is the state of a run.
type WorkflowState string

// The states of a run. The last three are final.
const (
	WorkflowRunning   WorkflowState = "running"
	WorkflowWaiting   WorkflowState = "waiting"
	WorkflowParked    WorkflowState = "parked"
	WorkflowPaused    WorkflowState = "paused"
	WorkflowDone      WorkflowState = "done"
	WorkflowFailed    WorkflowState = "failed"
	WorkflowCancelled WorkflowState = "cancelled" //nolint:misspell // the name in the admin API
)

// Finished reports whether the state is final.
func (s WorkflowState) Finished() bool {
	return s == WorkflowDone || s == WorkflowFailed || s == WorkflowCancelled
}

// Limits of a run, in bytes.
const (
	MaxWorkflowName = 200     // of its ID and of a step's name
	MaxWorkflowBody = 2 << 20 // of its body and of each event
)

// WorkflowStatus holds the properties by which runs are counted.
type WorkflowStatus struct {
	Workflow string
	State    WorkflowState
	Step     string // the current one; can be empty
	Reason   string // why it is parked: a code of at most 32 bytes, or empty
	Hash     string // of the workflow's package, which retention spares until the run has finished
}

// WorkflowRun is one run of a workflow.
type WorkflowRun struct {
	Key string // 32 lowercase hexadecimal digits, derived from Workflow and ID
	ID  string
	WorkflowStatus
	Version int64  // 1 after the first change
	Body    []byte // opaque to the store

	// The store sets the times.
	Started, Updated time.Time
	Due              time.Time // when it should change next; zero if only a signal or an operator changes it
}

// WorkflowHistory is a run with its events.
type WorkflowHistory struct {
	Run    WorkflowRun
	Events [][]byte
	Now    time.Time
}

// WorkflowChange creates or replaces a run.
type WorkflowChange struct {
	// Run is stored if the stored run has the version Run.Version-1, or if Run.Version is 1 and there is none.
	Run WorkflowRun
	// Events are stored at the positions from FirstEvent, which is the number of stored events. If it
	// is 0, they replace all stored events. They are opaque to the store.
	Events     [][]byte
	FirstEvent int
	// DueIn sets the due time relative to now; nil clears it, unless KeepDue is set.
	DueIn   *time.Duration
	KeepDue bool
	// Wake is enqueued with the change. It has no ID and no limits, and can be nil.
	Wake *Publication
}

// WorkflowQuery selects runs. A field with the zero value does not restrict.
type WorkflowQuery struct {
	Workflow, Step, Reason, Hash string
	States                       []WorkflowState
	Search                       string        // a part of the ID; the case of ASCII letters is ignored
	OverdueBy                    time.Duration // running or waiting, and due more than this long ago

	// AfterStarted and AfterKey are those of the last run of the previous page.
	AfterStarted time.Time
	AfterKey     string
	Limit        int
}

// WorkflowCount is the number of runs with the same status.
type WorkflowCount struct {
	WorkflowStatus
	Runs   int64
	Oldest time.Time // the earliest Updated
}
