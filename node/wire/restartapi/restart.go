package restartapi

import (
	"time"

	"signalbox.internal/node/api/base"
)

// The states of a rolling restart.
const (
	RestartNone     = "none"     // there was none yet
	RestartRunning  = "running"  // it goes on
	RestartAborting = "aborting" // it ends as soon as the node at work is back in its rotation
	RestartDone     = "done"     // all nodes are restarted
	RestartFailed   = "failed"   // it stopped at a node; those after it were left alone
	RestartAborted  = "aborted"  // somebody ended it; those that were left were left alone
)

// The steps of a node in a rolling restart.
const (
	StepWaiting    = "waiting"    // its turn has not come
	StepDraining   = "draining"   // it gets no new requests and ends those it has
	StepRestarting = "restarting" // it is told to end; its new process does not answer yet
	StepReturning  = "returning"  // its new process answers and gets level and ready
	StepDone       = "done"       // it is restarted and back in its rotation
	StepFailed     = "failed"     // see error
	StepLeft       = "left"       // it was left alone, because of what happened before its turn
)

// RollingRestart is the last restart of several nodes, one after the other. The
// cluster drives it: it goes on when the node that was asked restarts too, or dies.
type RollingRestart struct {
	ID        string     `json:"id,omitempty"`
	State     string     `json:"state" jsonschema:"none, running, aborting, done, failed or aborted"`
	By        string     `json:"by,omitempty" jsonschema:"account that started the restart"`
	Begun     time.Time  `json:"begun" jsonschema:"year 1 if there has been none"`
	Ended     *time.Time `json:"ended,omitempty"`
	AbortedBy string     `json:"aborted_by,omitempty"`
	// TimeoutSeconds is for each of the two waits of a node.
	TimeoutSeconds int64  `json:"timeout_seconds" jsonschema:"timeout for a node to drain, and separately for it to return"`
	Driver         string `json:"driver,omitempty" jsonschema:"node that coordinates the restart"`
	Error          string `json:"error,omitempty" jsonschema:"why the restart stopped"`
	Interrupt      bool   `json:"interrupt,omitempty" jsonschema:"do not wait for running work other than requests; work that outlasts a node's drain_timeout is canceled and may run again"`

	Nodes []RestartStep `json:"nodes" jsonschema:"in restart order"`
}

// Over reports whether nothing happens any more.
func (r RollingRestart) Over() bool { return r.State != RestartRunning && r.State != RestartAborting }

// RestartStep is how far a node has come.
type RestartStep struct {
	Name     string     `json:"name"`
	ID       string     `json:"id"`
	State    string     `json:"state" jsonschema:"waiting, draining, restarting, returning, done, failed or left"`
	Since    time.Time  `json:"since" jsonschema:"when the node entered this state"`
	Begun    *time.Time `json:"begun,omitempty" jsonschema:"when the node's restart started"`
	Ended    *time.Time `json:"ended,omitempty" jsonschema:"when the node's restart ended"`
	Rotation string     `json:"rotation,omitempty" jsonschema:"rotation state before the restart, which is restored afterwards"`
	Drained  bool       `json:"drained,omitempty" jsonschema:"the node was taken out of rotation for this restart"`
	Before   time.Time  `json:"before" jsonschema:"start time of the previous process"`
	Started  time.Time  `json:"started" jsonschema:"process start time, as last seen"`
	Revision int64      `json:"revision,omitempty" jsonschema:"revision that the node must catch up to"`
	InFlight int64      `json:"in_flight" jsonschema:"in-flight requests, as last seen"`
	Error    string     `json:"error,omitempty" jsonschema:"why the node failed or was skipped"`

	Work *base.RunningWork `json:"work,omitempty" jsonschema:"running work, as last seen before the node restarted"`
}

// BeginRestart asks for a rolling restart.
type BeginRestart struct {
	Nodes          []string `json:"nodes,omitempty" jsonschema:"node names or IDs; defaults to all nodes"`
	TimeoutSeconds int64    `json:"timeout_seconds,omitempty" jsonschema:"timeout for a node to drain, and separately for it to return; 1 to 86400, default 300"`
	Interrupt      bool     `json:"interrupt,omitempty" jsonschema:"do not wait for running work other than requests; work that outlasts a node's drain_timeout is canceled and may run again"`
}

// RestartPlan says what a rolling restart would do, and what speaks against it.
type RestartPlan struct {
	Possible bool           `json:"possible" jsonschema:"no failed check blocks the restart"`
	Checks   []RestartCheck `json:"checks"`
	Nodes    []RestartStep  `json:"nodes" jsonschema:"in restart order"`
}

// RestartCheck is one thing that is looked at before.
type RestartCheck struct {
	ID     string `json:"id" jsonschema:"idle, answers, supervised, up, level, whole, spare or rotation"`
	OK     bool   `json:"ok"`
	Blocks bool   `json:"blocks" jsonschema:"the restart is rejected if this check fails"`
	Text   string `json:"text,omitempty" jsonschema:"why the check failed"`
}
