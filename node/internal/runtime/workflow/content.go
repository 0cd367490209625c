package workflow

import "signalbox.internal/node/api"

// removeContent removes the inputs, results and error details of a run and its events.
func removeContent(d *api.WorkflowRunDetail) {
	d.Input = nil
	d.Result = nil
	d.Ask = ""
	d.Error = withoutDetails(d.Error)
	for _, events := range [][]api.WorkflowEvent{d.Pending, d.Events} {
		for i := range events {
			removeEventContent(&events[i])
		}
	}
	removeEventContent(d.Recorded)
	removeEventContent(d.Requested)
}

func removeEventContent(e *api.WorkflowEvent) {
	if e == nil {
		return
	}
	e.Input = nil
	e.Result = nil
	e.Ask = ""
	e.Error = withoutDetails(e.Error)
}

func withoutDetails(e *api.WorkflowError) *api.WorkflowError {
	if e == nil {
		return nil
	}
	bare := *e
	bare.Details = nil
	return &bare
}
