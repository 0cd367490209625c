package workflow

import (
	"context"
	"errors"
	"testing"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// storeAtReserve has only the disk's reserve left.
type storeAtReserve struct{ Store }

func (storeAtReserve) CheckSpace(context.Context, int64) error { return &odb.LowDisk{Where: "a"} }

func TestOnlyAnAwaitedSignalUsesTheReserve(t *testing.T) {
	m, r := &Runner{cfg: Config{Store: storeAtReserve{}}}, newTestRun()
	r.acceptWait(workflowapi.WorkflowEvent{Kind: kindWait, Name: "ok"}, []string{"ok"}, new("1h"))
	for _, c := range []struct {
		name, id            string
		rejected, duplicate bool
	}{
		{name: "other", id: "1", rejected: true},
		{name: "ok", id: "2"},
		{name: "ok", id: "2", duplicate: true},
		{name: "ok", id: "3", rejected: true}, // the wait has ended
	} {
		e := workflowapi.WorkflowEvent{Kind: kindSignal, Name: c.name, Key: c.id}
		duplicate, err := m.addSignal(t.Context(), r, e)
		if _, full := errors.AsType[capacityError](err); full != c.rejected || duplicate != c.duplicate || r.hasSignal(e) == c.rejected {
			t.Errorf("%+v: got duplicate %t, stored %t, %v", c, duplicate, r.hasSignal(e), err)
		}
	}
}
