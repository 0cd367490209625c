package workflow

import (
	"context"
	"errors"
	"slices"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// agentPrefix starts the ID of each signal that originates from an MCP channel. The mark therefore survives
// wherever the signal does, and an agent cannot make a person's signal look like a duplicate.
const agentPrefix = "signalbox/mcp/"

// CodeApprovalRequired is the code of an agent's signal to a wait for a person. Its status is 403.
const CodeApprovalRequired = "workflow.approval_required"

// CodeRunTaken is the code of an agent's start under the ID of another caller's run. Its status is 409.
const CodeRunTaken = "workflow.id_taken"

var (
	errApprovalRequired = errors.New("the run waits for a person, and a call from an MCP channel cannot respond for one")
	errRunTaken         = errors.New("another caller has already started a run with this ID")
)

// markSignalID returns the ID under which the signal of a call is stored.
func markSignalID(c *service.Call, id string) string {
	if c.Agent().Caller == "" {
		return id
	}
	return agentPrefix + digest(id)
}

func isFromAgent(e workflowapi.WorkflowEvent) bool { return strings.HasPrefix(e.Key, agentPrefix) }

// mayConsume reports whether the pending wait accepts a stored signal from its sender.
func (r *run) mayConsume(e workflowapi.WorkflowEvent) bool {
	return r.question() == "" || !isFromAgent(e)
}

// checkSender rejects an agent's signal to the pending wait for a person.
func (r *run) checkSender(e workflowapi.WorkflowEvent) error {
	if slices.Contains(r.awaits(), e.Name) && !r.mayConsume(e) {
		return errApprovalRequired
	}
	return nil
}

// checkOwner rejects a start that would report an existing run to an agent that has not started it.
func (r *run) checkOwner(c *service.Call) error {
	if caller := c.Agent().Caller; caller != "" && c.Root().HTTP != nil && caller != r.Agent {
		return errRunTaken
	}
	return nil
}

// AgentRun is a run that an agent has started.
type AgentRun struct {
	Workflow string // its current one, which differs after a move
	CID      string
	State    odb.WorkflowState
	Question string
	Result   []byte
	Error    *workflowapi.WorkflowError // not suitable for the agent as it is
}

// ReadAgentRun returns a run of the given [service.Agent.Caller]. The error is NotFound for any other run.
func (m *Runner) ReadAgentRun(ctx context.Context, caller, workflow, id string) (AgentRun, error) {
	r, err := m.loadCurrent(ctx, workflow, id)
	if err != nil {
		return AgentRun{}, err
	}
	if caller == "" || r.Agent != caller {
		return AgentRun{}, notFound(workflow, id)
	}
	return AgentRun{Workflow: r.Workflow, CID: r.CID, State: r.State, Question: r.question(), Result: r.result(), Error: r.Error}, nil
}
