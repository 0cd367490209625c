package sdktest

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"signalbox.internal/node/service"
)

// SentSignal is a signal that a service sent.
type SentSignal struct {
	Workflow, Run, Name, ID string
	Data                    json.RawMessage
}

// Signals records the signals that services send. It accepts every run and, like a node, ignores
// a repeated signal ID. The zero value is ready to use.
type Signals struct {
	mu   sync.Mutex
	sent []SentSignal
}

// Fakes returns the fake of Ctx.Signal.
func (f *Signals) Fakes() Fakes { return Fakes{"workflow.signal": f.signal} }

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
	return map[string]bool{"duplicate": duplicate}, nil
}
