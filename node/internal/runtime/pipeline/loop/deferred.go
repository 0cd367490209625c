package loop

import (
	"iter"
	"maps"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
)

// deferred is a batch whose delivery continues later in the same attempt.
type deferred struct {
	Items   []*pipeline.Item
	Outlets []deferredOutlet // those that the items have yet to pass
}

// deferredOutlet is what restore has found for a target.
type deferredOutlet struct {
	Index     int
	ResultIDs []string `json:",omitzero"`
	Offsets   []int
	Received  map[string]bool
}

func deferredOf(items []*pipeline.Item, outlets []*outlet) deferred {
	return deferred{items, mapped(outlets, func(o *outlet) deferredOutlet {
		return deferredOutlet{o.index, o.resultIDs, slices.Clone(o.offsets), maps.Clone(o.received)}
	})}
}

// resume makes the batch the current one of its targets, and returns its items.
func (d deferred) resume(outlets []*outlet) []*pipeline.Item {
	for _, saved := range d.Outlets {
		o := outlets[saved.Index]
		o.resultIDs, o.offsets, o.received = saved.ResultIDs, saved.Offsets, saved.Received
	}
	return d.Items
}

// drain removes the elements of a spool, and calls visit with each until that fails.
func drain[T any](spool interface{ Drain() iter.Seq2[T, error] }, visit func(T) error) error {
	for element, err := range spool.Drain() {
		if err == nil {
			err = visit(element)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
