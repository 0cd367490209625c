package workflow

import "signalbox.internal/node/wire/workflowapi"

// removeContent removes the inputs, results and error details of a run and its events.
func removeContent(d *workflowapi.WorkflowRunDetail) {
	d.Input = nil
	d.Result = nil
	d.Ask = ""
	d.Error = withoutDetails(d.Error)
	for _, events := range [][]workflowapi.WorkflowEvent{d.Pending, d.Events} {
		for i := range events {
			removeEventContent(&events[i])
		}
	}
	removeEventContent(d.Recorded)
	removeEventContent(d.Requested)
}

func removeEventContent(e *workflowapi.WorkflowEvent) {
	if e == nil {
		return
	}
	e.Input = nil
	e.Result = nil
	e.Ask = ""
	e.Error = withoutDetails(e.Error)
}

func withoutDetails(e *workflowapi.WorkflowError) *workflowapi.WorkflowError {
	if e == nil {
		return nil
	}
	bare := *e
	bare.Details = nil
	return &bare
}
