package mcp

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Runs reads the runs that agents have started; [*workflow.Runner] implements it.
type Runs interface {
	ReadAgentRun(ctx context.Context, caller, workflow, id string) (workflow.AgentRun, error)
}

// codeDeliberate is the code of w.fail, whose message is the outcome of the run, such as a denied approval.
const codeDeliberate = "workflow.failed"

// runStatus is the result of the generated tool.
type runStatus struct {
	Workflow string            `json:"workflow"`
	ID       string            `json:"id"`
	State    odb.WorkflowState `json:"state"`
	Finished bool              `json:"finished"`
	Question string            `json:"question,omitempty"`
	Result   json.RawMessage   `json:"result,omitempty"`
	Error    string            `json:"error,omitempty"`
}

// readRun implements the generated tool. Another caller's run cannot be told from one that does not exist.
func (s *Server) readRun(ctx context.Context, caller Caller, arguments []byte) outcome {
	var in struct{ Workflow, ID string }
	if json.Unmarshal(arguments, &in) != nil || in.Workflow == "" || in.ID == "" {
		return rejection(http.StatusBadRequest, service.CodeInvalid, "workflow and id are required, as the strings that the start of the run has returned")
	}
	run, err := s.cfg.Runs.ReadAgentRun(ctx, caller.id(), in.Workflow, in.ID)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return unavailable(err)
	}
	isListed := func(t odb.MCPTool) bool { return t.Service == in.Workflow || t.Service == run.Workflow }
	if err != nil || !slices.ContainsFunc(s.channel.S.MCP.Tools, isListed) {
		return rejection(http.StatusNotFound, codeUnknownRun, "you have started no such run of this channel's workflows, or it has expired")
	}
	status := runStatus{Workflow: run.Workflow, ID: in.ID, State: run.State, Finished: run.State.Finished(), Question: run.Question}
	switch e := run.Error; {
	case run.State == odb.WorkflowDone:
		status.Result = run.Result
	case run.State != odb.WorkflowFailed || e == nil:
	case e.Code == codeDeliberate, isReadable(e.Status, e.Code):
		status.Error = e.Code + ": " + e.Message
	default:
		status.Error = opaque(e.Code, run.CID)
	}
	output, err := json.Marshal(status)
	if err != nil {
		return unavailable(err)
	}
	return outcome{output: output}
}
