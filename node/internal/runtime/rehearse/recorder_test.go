package rehearse

import (
	"context"
	"encoding/json"
	"testing"

	"signalbox.internal/node/service"
)

func TestLiveTrialBlocksWorkflows(t *testing.T) {
	for _, name := range []string{"workflow.start", "workflow.signal", "workflow.read"} {
		rec := &recorder{live: true}
		ops := rec.guard([]map[string]service.Operation{{name: func(context.Context, *service.Call, json.RawMessage) (any, error) { return "ran", nil }}})
		if got, err := ops[name](t.Context(), nil, []byte("{}")); err == nil || !rec.blocked {
			t.Errorf("%s: got %v, %v, want it blocked", name, got, err)
		}
	}
}
