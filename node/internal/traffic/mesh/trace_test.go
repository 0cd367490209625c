package mesh_test

import (
	"fmt"
	"net/http"
	"testing"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
)

// trips collects the traces of forwarded requests.
type trips []string

// Take implements [trace.Sink].
func (t *trips) Take(e *trace.Exchange) {
	text := fmt.Sprintf("%s %s %d %s, for %x:", e.Method, e.Path, e.Status, e.Fault.Code, e.ID)
	spans, _ := e.Spans()
	for i, s := range spans {
		if s.Kind == trace.Hop {
			text += fmt.Sprintf(" %s %x %s", s.Name, e.SpanID(i), s.Fault.Code)
		}
	}
	*t = append(*t, text)
}

// A forwarded request is a child of the hop's span in the same trace. A local request has no hop.
func TestTraceHook(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	connect(t, one, two)
	if code, text := one.ask(t); code != http.StatusOK {
		t.Fatalf("answered %d %s", code, text)
	}
	parent := two.parent.Load().(string)
	want := fmt.Sprintf("GET /a 200 , for %s: two %s ", parent[3:35], parent[36:52])
	if len(one.trips) != 1 || one.trips[0] != want {
		t.Errorf("noted is %q, not %q", one.trips, want)
	}
	one.mesh.EnterRotation(t.Context())
	if code, text := one.ask(t); code != http.StatusOK || len(one.trips) != 1 || len(two.trips) != 0 {
		t.Errorf("answered %d %s itself, it noted %q", code, text, one.trips)
	}
}
