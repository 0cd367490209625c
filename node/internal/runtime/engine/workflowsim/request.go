package workflowsim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Request is the result of a replay.
type Request struct {
	Used  int
	Steps []StepRequest
	Wait  *struct {
		Names   []string
		Timeout string
	}
	Sleep, Value    string
	Restart, Result string // JSON
	Fail            *api.WorkflowError
}

// StepRequest is a step as the function requested it.
type StepRequest struct {
	Name, Service, Input, Undo, Lost, Delay string
	Attempts                                int
}

// Replayed applies a request. An error is a bug in the function, for which a node would park the run.
func (r *Run) Replayed(q Request) error {
	oversized := slices.ContainsFunc(q.Steps, func(s StepRequest) bool { return len(s.Input) > maxValue })
	switch {
	case q.Used < len(r.history):
		return fmt.Errorf("the function is not deterministic: the history has %s, but the replay requested %s", describe(r.history[max(q.Used, 0)][:4]...), q.describe())
	case oversized || len(q.Result)+len(q.Restart) > maxValue:
		r.park(api.ParkedTooLarge, nil)
	case len(q.Steps) > 0:
		return r.startSteps(q.Steps)
	case q.Wait != nil:
		return r.wait(q.Wait.Names, q.Wait.Timeout)
	case q.Sleep != "":
		return r.sleep(q.Sleep)
	case q.Value == "now":
		r.record(q.Value, "", r.time().Format("2006-01-02T15:04:05.000Z"))
	case q.Value == "uuid":
		r.record(q.Value, "", fmt.Sprintf("00000000-0000-4000-8000-%012d", r.replays))
	case q.Restart != "":
		r.scenario.Input, r.history, r.undoable = json.RawMessage(q.Restart), [][]any{}, nil
		r.size, r.events = 0, 0
	case q.Fail != nil:
		r.ending, r.report.Error = odb.WorkflowFailed, q.Fail
	default:
		r.report.State, r.report.Result = odb.WorkflowDone, json.RawMessage(q.Result)
	}
	return nil
}

func (r *Run) sleep(text string) error {
	d, err := parseDuration("the argument of w.sleep", text, 0, maxWait)
	if err == nil && r.advance(r.now+d) {
		r.record("sleep", "", nil)
	}
	return err
}

func (q Request) describe() string {
	switch {
	case len(q.Steps) > 0:
		return describe("step", q.Steps[0].Name, q.Steps[0].Service, q.Steps[0].Input)
	case q.Wait != nil:
		return describe("wait", strings.Join(q.Wait.Names, ","))
	case q.Sleep != "":
		return "sleep"
	}
	return cmp.Or(q.Value, "the end of the run")
}

func describe(parts ...any) string {
	return fmt.Sprintf("%.500s", strings.TrimSpace(fmt.Sprintln(parts...)))
}
