package ledger

import (
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

// All calls of the rig have the same correlation ID.
func TestProgressBelongsToTheRequestNotToItsCorrelationID(t *testing.T) {
	r := newRig(t)
	request := func(id string) *service.Call {
		return &service.Call{Identity: service.Identity{ID: id, Channel: "in", Repeatable: true}}
	}
	batch := func(id string) *service.Call {
		c := r.message(id)
		c.Message.Batch = &service.Batch{}
		return c
	}
	for name, call := range map[string]func(string) *service.Call{"request": request, "batch": batch} {
		r.must(r.attempt(call("a"), nil, nil, store.Commit{Marks: ids(0, 3)}).err)
		for id, want := range map[string]int{"a": 3, "b": 0} {
			if got := r.attempt(call(id), nil, ids(0, 5)); got.err != nil || got.marked != want {
				t.Errorf("%s %s: got %+v; want %d delivered records", name, id, got, want)
			}
		}
	}

	r.must(r.attempt(&service.Call{}, nil, nil, store.Commit{Marks: ids(0, 2)}).err) // as an earlier release identifies it
	for _, c := range []*service.Call{request("c"), batch("c")} {
		if got := r.attempt(c, nil, ids(0, 5)); got.marked != 2 {
			t.Errorf("after the upgrade: got %+v; want 2 delivered records", got)
		}
	}
}
