package sdk

// Signal is a message to one run of a workflow.
type Signal struct {
	Workflow string `json:"workflow"`
	Run      string `json:"run"` // the run's ID
	Name     string `json:"name"`
	Data     any    `json:"data,omitempty"` // at most 256 KiB of JSON
	ID       string `json:"id,omitempty"`   // a run ignores a repeated one; by default, it is derived from the message
}

// Signal stores a signal until the run waits for it, and reports whether its ID was a duplicate.
// The [*Error] has the code "workflow.not_found", which can be retried, if the run has not started,
// and "workflow.finished" if it has ended.
func (c *Ctx) Signal(s Signal) (duplicate bool, err error) {
	var out struct {
		Duplicate bool `json:"duplicate"`
	}
	err = c.Host("workflow.signal", s, &out)
	return out.Duplicate, err
}

// WorkflowInfo identifies a step of a workflow.
type WorkflowInfo struct {
	Name string `json:"name"` // of the workflow
	ID   string `json:"id"`   // of the run
	Step string `json:"step"`
}

// Workflow returns the step that made the call, or nil.
func (c *Ctx) Workflow() *WorkflowInfo { return brokerInfo[WorkflowInfo](c, "workflow") }
