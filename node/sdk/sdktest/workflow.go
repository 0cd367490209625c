package sdktest

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
)

// SentSignal is a signal that a service sent.
type SentSignal struct {
	Workflow, Run, Name, ID string
	Data                    json.RawMessage
	Version                 int64
}

// Signals records the signals that services send. It accepts every run and, like a node, ignores
// a repeated signal ID. The zero value is ready to use.
type Signals struct {
	// Runs are returned by Ctx.WorkflowRun. A signal is consumed if its run is among them and awaits it.
	Runs []sdk.WorkflowRun

	mu   sync.Mutex
	sent []SentSignal
}

// Fakes returns the fakes of Ctx.Signal, Ctx.SendSignal and Ctx.WorkflowRun.
func (f *Signals) Fakes() Fakes { return Fakes{"workflow.signal": f.signal, "workflow.read": f.read} }

func (f *Signals) find(workflow, id string) *sdk.WorkflowRun {
	for _, run := range f.Runs {
		if run.Workflow == workflow && run.ID == id {
			return &run
		}
	}
	return nil
}

func (f *Signals) read(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var a struct{ Workflow, Run string }
	if err := service.DecodeArgs("workflow.read", args, &a); err != nil {
		return nil, err
	}
	return f.find(a.Workflow, a.Run), nil
}

// Sent returns the accepted signals in order.
func (f *Signals) Sent() []SentSignal {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.sent)
}

func (f *Signals) signal(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var s SentSignal
	if err := service.DecodeArgs("workflow.signal", args, &s); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	same := func(o SentSignal) bool {
		return o.Workflow == s.Workflow && o.Run == s.Run && o.Name == s.Name && o.ID == s.ID
	}
	duplicate := s.ID != "" && slices.ContainsFunc(f.sent, same)
	if !duplicate {
		f.sent = append(f.sent, s)
	}
	run := f.find(s.Workflow, s.Run)
	return sdk.SignalResult{Duplicate: duplicate, Consumed: run != nil && slices.Contains(run.Awaits, s.Name)}, nil
}
