package sqldb

import (
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// maxWorkflowEvents bounds the memory for reading a run, even if its stored count is corrupt.
const maxWorkflowEvents = 1 << 16

// workflowStates lists the states of a run.
func workflowStates() []odb.WorkflowState {
	return []odb.WorkflowState{
		odb.WorkflowRunning, odb.WorkflowWaiting, odb.WorkflowParked, odb.WorkflowPaused, odb.WorkflowDone, odb.WorkflowFailed, odb.WorkflowCancelled,
	}
}

func validWorkflowKey(key string) bool {
	return len(key) == 32 && strings.Trim(key, "0123456789abcdef") == ""
}

// CheckWorkflowChanges returns an Invalid error for changes that no store accepts.
func CheckWorkflowChanges(changes []odb.WorkflowChange) error {
	var faults odb.Faults
	var wakes []odb.Publication
	seen, bytes := make(map[string]bool, len(changes)), 0
	limited := func(q odb.QueueLimit) bool { return q.MaxBytes > 0 || q.MaxMessages > 0 }
	for _, c := range changes {
		if checkWorkflowRun(&faults, c.Run); seen[c.Run.Key] {
			faults.Add("/key", "is listed twice")
		}
		seen[c.Run.Key] = true
		if c.FirstEvent < 0 || c.FirstEvent > maxWorkflowEvents-len(c.Events) {
			faults.Add("/events", "the positions must be between 0 and %d", maxWorkflowEvents-1)
		}
		bytes += checkSize(&faults, "/body", c.Run.Body, odb.MaxWorkflowBody)
		for _, event := range c.Events {
			bytes += checkSize(&faults, "/events", event, odb.MaxWorkflowBody)
		}
		if c.Wake != nil {
			wakes = append(wakes, *c.Wake)
			if c.Wake.ID != "" || slices.ContainsFunc(c.Wake.Queues, limited) {
				faults.Add("/wake", "must have no ID and no limits")
			}
			bytes += checkSize(&faults, "/wake", c.Wake.Body, odb.MaxQueuedBody)
		}
		if len(faults) > 0 {
			return faults.Err(opChangeWorkflows, c.Run.Key)
		}
	}
	if checkBatch(&faults, len(changes), bytes); len(faults) > 0 {
		return faults.Err(opChangeWorkflows, "")
	}
	return CheckPublications(wakes)
}

func checkWorkflowRun(faults *odb.Faults, r odb.WorkflowRun) {
	if !validWorkflowKey(r.Key) {
		faults.Add("/key", "must be 32 lowercase hexadecimal digits")
	}
	if r.ID == "" {
		faults.Add("/id", "is required")
	}
	if !slices.Contains(workflowStates(), r.State) {
		faults.Add("/state", "%.20q is not a state of a run", r.State)
	}
	if r.Version < 1 {
		faults.Add("/version", "must be at least 1")
	}
	checkName(faults, "/workflow", r.Workflow, odb.MaxWorkflowName)
	checkText := func(pointer, text string, limit int) {
		if fault := textFault(text, limit); fault != "" {
			faults.Add(pointer, "%s", fault)
		}
	}
	checkText("/id", r.ID, odb.MaxWorkflowName)
	checkText("/step", r.Step, odb.MaxWorkflowName)
	checkText("/reason", r.Reason, 32)
	checkText("/hash", r.Hash, 64)
}
