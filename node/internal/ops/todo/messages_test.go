package todo

import (
	"testing"

	"signalbox.internal/node/api"
)

func TestForwardedRequestCanOnlyBeDiscarded(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	sample := api.Message{Transport: "http", Method: "POST", Path: "/orders", Error: "the response was not completed"}
	s.setGroups(api.FailureGroups{Total: 2, Items: []api.FailureGroup{{Cause: "a", Count: 2, Sample: sample}}})
	wantItems(t, s, "failed_messages discard acme 2")
}
