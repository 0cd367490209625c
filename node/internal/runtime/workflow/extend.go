package workflow

import (
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/wire/workflowapi"
)

// extendable reports whether the run is in a sleep, or in a wait with a timeout.
func (r *run) extendable() bool { return r.Wait != nil && r.Timer != "" }

// extend moves the end of the pending sleep or wait to a later time.
func (r *run) extend(a action) error {
	d := a.Until.Sub(r.now())
	switch {
	case d <= 0:
		return errors.New("the new deadline has already passed")
	case d > maxDuration:
		return errors.New("the new deadline must be within 366 days")
	case !a.Until.After(r.Due) || a.Until.Equal(r.Wait.Due):
		return fmt.Errorf("its deadline is already %s; choose a later time", r.Due.UTC().Format(time.RFC3339))
	}
	r.arm(d)
	r.Wait.Due = a.Until.UTC()
	r.note(workflowapi.WorkflowEvent{Kind: workflowapi.Extend, Name: r.Wait.Name, By: a.account, Due: r.Wait.Due})
	return nil
}
