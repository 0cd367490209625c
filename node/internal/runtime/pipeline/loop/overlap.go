package loop

import (
	"fmt"

	"signalbox.internal/node/internal/runtime/pipeline"
)

// overlap lets a run read and map a batch while the previous one is written. Any operation that could affect or observe
// that write first settles it, so other systems and the ledger see the same sequence as without the overlap. The store
// does not do that automatically, so settle before using it.
type overlap struct {
	call    *pipeline.Call
	finish  func() error // of the deferred batch
	failure error
}

func newOverlap(call *pipeline.Call) *overlap { return &overlap{call: call} }

// hasFailed reports whether a deferred batch has failed.
func (o *overlap) hasFailed() bool { return o.failure != nil }

// deferBatch postpones the rest of a batch's delivery until settle, or until an operation depends on it. Call end
// afterwards.
func (o *overlap) deferBatch(finish func() error) {
	o.finish, o.call.BeforeEffect = finish, o.before
}

// settle finishes the deferred batch, if there is one, and returns its error.
func (o *overlap) settle() error {
	finish := o.finish
	if finish == nil {
		return o.failure
	}
	o.finish, o.call.BeforeEffect = nil, nil
	if o.failure = finish(); o.failure != nil {
		o.call.BeforeEffect = o.before // a step can catch the error and continue
	}
	return o.failure
}

// end is like settle, but permits operations again after a failure.
func (o *overlap) end() error {
	err := o.settle()
	o.call.BeforeEffect = nil
	return err
}

func (o *overlap) before(op string) error {
	if o.settle() != nil { // the batch's own error could be mistaken for that of the operation, or reject the current record
		return fmt.Errorf("%s was not run, because the previous batch has failed", op)
	}
	return nil
}
