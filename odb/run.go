package odb

import (
	"context"
	"encoding/json"
	"time"
)

// RunState says how far a run has come.
type RunState string

// The states of a run.
const (
	RunPlanned  RunState = "planned"   // it waits for its turn
	RunClaimed  RunState = "claimed"   // a leader has it and gives it to a node
	RunStarted  RunState = "started"   // a node works on it
	RunDone     RunState = "done"      // the service succeeded
	RunFailed   RunState = "failed"    // the service failed, in the last attempt too
	RunTimedOut RunState = "timed_out" // it took longer than it may
	RunUnknown  RunState = "unknown"   // its node was lost with it: it may have been done or not
	RunSkipped  RunState = "skipped"   // it was never begun; Reason says why

	RunDismissed RunState = "dismissed" // it was unknown, and an operator has decided not to repeat it
)

// Open reports whether something may still become of a run in this state.
func (s RunState) Open() bool { return s == RunPlanned || s == RunClaimed || s == RunStarted }

// RunOrigin says what planned a run.
type RunOrigin string

// The origins of runs.
const (
	BySchedule RunOrigin = "schedule"
	ByBackfill RunOrigin = "backfill" // a person asked for the firings of a time that has passed
	ByHand     RunOrigin = "hand"     // a person asked for one now
	ByJob      RunOrigin = "job"      // another job ended: After is its run
)

// Run is one row of the ledger: one planned firing of a job and what became of it. Job,
// Planned and Origin are unique together. All times are of the database's clock.
type Run struct {
	ID       string    `json:"id"`     // from [NewID]; the service's idempotency key, the same in every attempt
	Job      string    `json:"job_id"` // the definition's id, or the name of one of the product's own jobs
	Name     string    `json:"job"`    // what the job was called when the run was planned
	Own      bool      `json:"own"`    // of the product's own jobs, not of a definition
	Planned  time.Time `json:"planned"`
	Origin   RunOrigin `json:"origin"`
	State    RunState  `json:"state"`
	Reason   string    `json:"reason"` // why it was skipped, failed, or is unknown
	By       string    `json:"by"`     // who asked for it
	After    string    `json:"after"`  // the run that it follows
	Term     int64     `json:"term"`   // of the leader that wrote the row last; 0: none yet
	Attempt  int       `json:"attempt"`
	Node     string    `json:"node"` // name of the one that has or had it
	Claimed  time.Time `json:"claimed"`
	Started  time.Time `json:"started"` // of the last attempt
	Finished time.Time `json:"finished"`
	CID      string    `json:"cid"`
	Service  string    `json:"service"`
	Version  string    `json:"version"`     // hash of the service's package; empty for one that is compiled in
	Size     int64     `json:"output_size"` // of the service's answer, in bytes
	Output   string    `json:"output"`      // the end of it, at most [MaxRunOutput] bytes

	Payload json.RawMessage `json:"payload,omitempty"` // in the place of the job's own
}

// Undecided reports whether the run waits for an operator to retry or dismiss it. An unknown run without an
// attempt does not: a restore has recorded it, and it never started in this cluster.
func (r Run) Undecided() bool { return r.State == RunUnknown && r.Attempt > 0 && !r.Own }

// MaxAskedRuns is how many runs can be asked for at once.
const MaxAskedRuns = 10_000

// MaxRunOutput is how much of a service's answer the ledger keeps, in bytes.
const MaxRunOutput = 2000

// Progress is how far the schedule has been worked off.
type Progress struct {
	Until    time.Time `json:"until"`    // each firing planned up to here has a row; zero: nothing was ever scheduled
	Revision int64     `json:"revision"` // the configuration by which that was decided
	Restored time.Time `json:"restored"` // not zero: from Until to here the ODB was another one, of which a backup knew nothing
	Asked    string    `json:"-"`        // another one after each AskRuns and PauseJob, so that the leader finds them cheaply; WriteRuns leaves it
}

// JobState is what a job has beside its definition. A job without one has the zero value.
type JobState struct {
	Job      string    `json:"job"`      // id; [AllJobs] for all of them
	Paused   bool      `json:"paused"`   // nothing is planned for it; runs by hand are
	Until    time.Time `json:"until"`    // when that ends by itself; zero: never
	Since    time.Time `json:"since"`    // the last pause or its end
	By       string    `json:"by"`       // who paused it; empty: the scheduler, after too many failures
	Why      string    `json:"why"`      //
	Fired    int64     `json:"fired"`    // firings that count against its repeats
	Failures int       `json:"failures"` // runs that failed since the last one that did not
	Counted  string    `json:"counted"`  // the trigger whose firings Fired counts; with another one it begins anew; at most 400 characters
}

// AllJobs is the [JobState] that holds for every job.
const AllJobs = "*"

// RunSet is what a leader writes at once.
type RunSet struct {
	Progress *Progress  // nil: unchanged
	New      []Run      // rows that are not there
	Changed  []Run      // rows that are, each whole; what was planned stays: only what becomes of it changes
	States   []JobState // only Fired, Failures and Counted are taken; one that is Paused without Since pauses the job now, with Until and Why
}

// RunQuery selects runs; zero fields do not restrict.
type RunQuery struct {
	Job      string     // id
	States   []RunState //
	Origin   RunOrigin  //
	From, To time.Time  // planned in [From, To)
	Own      *bool      // only the product's own jobs, or only the others
	Oldest   bool       // oldest first; else newest
	Before   string     // id of the last run of the page before; NotFound when it has gone since
	Limit    int        // 0 means 100; at most 1,000
}

// Runs is the ledger of the scheduler.
type Runs interface {
	// WriteRuns writes what the leader of a lease has decided, all or nothing. Conflict
	// when the lease is no longer his, or when a new row's firing has one already. Texts
	// that are too long are cut.
	WriteRuns(ctx context.Context, leader Lease, set RunSet) error
	// AskRuns plans runs that people want, all or none: origin [ByHand] or [ByBackfill],
	// state [RunPlanned]. A firing that has a row of that origin is left out. It returns
	// those that it planned; [ByHand] without Planned is now.
	AskRuns(ctx context.Context, runs []Run) ([]Run, error)
	// RunByID returns one run.
	RunByID(ctx context.Context, id string) (Run, error)
	// ListRuns returns runs by their planned instant.
	ListRuns(ctx context.Context, q RunQuery) ([]Run, error)
	// Progress returns how far the schedule has been worked off.
	Progress(ctx context.Context) (Progress, error)
	// JobStates returns the states of all jobs that have one.
	JobStates(ctx context.Context) ([]JobState, error)
	// PauseJob pauses or resumes a job, or all: it takes Job, Paused, Until, By and Why.
	// Resuming counts failures anew.
	PauseJob(ctx context.Context, s JobState) error
	// GiveUpRuns notes that the ODB is an older one than before, so that nobody knows what
	// was run since: runs that have not ended become unknown, and [Progress] tells of the
	// time between. It does nothing while somebody holds the lease of the scheduler.
	GiveUpRuns(ctx context.Context, lease string) error
}
