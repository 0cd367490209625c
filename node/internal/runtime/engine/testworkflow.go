package engine

import (
	"encoding/json"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/service"
)

// simulate runs test.workflow: it starts or advances a simulated run and returns the kit's next
// task. Without arguments, it discards the run.
func (h *TestHost) simulate(args []byte) ([]byte, error) {
	var a struct {
		Start   *workflow.Scenario
		Request *json.RawMessage
		Outcome *workflow.CallOutcome
		Child   *workflow.ChildWorkflow
	}
	err := service.DecodeArgs("test.workflow", args, &a)
	switch {
	case err != nil:
		return nil, err
	case a.Start != nil:
		h.workflow, err = workflow.Simulate(*a.Start)
	case a.Request != nil && h.workflow != nil:
		err = h.workflow.Replayed(*a.Request)
	case a.Outcome != nil && h.workflow != nil:
		err = h.workflow.Called(*a.Outcome)
	case a.Child != nil && h.workflow != nil:
		err = h.workflow.ChildFound(*a.Child)
	default:
		h.workflow, h.replaying = nil, false
		return []byte("null"), nil
	}
	var task workflow.Task
	if err == nil {
		task, err = h.workflow.Next()
	}
	if err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "run workflow: %v", err)
	}
	h.replaying = task.Replay != nil
	return json.Marshal(task)
}

// checkReplay rejects the operations that a node rejects during a replay.
func (h *TestHost) checkReplay(op string) error {
	varies := strings.HasPrefix(op, "random.") || op == "date.now" || op == "hl7.ack"
	allowed := h.Library[op] != nil && !varies || op == "log" || strings.HasPrefix(op, "test.")
	if allowed || !h.replaying {
		return nil
	}
	return service.Errorf(http.StatusInternalServerError, service.CodeOperation, "%s is not deterministic, so a workflow cannot call it; use w.now(), w.uuid() or a step", op)
}
