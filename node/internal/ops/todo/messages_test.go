package todo

import (
	"testing"

	"signalbox.internal/node/wire/messageapi"
)

func TestForwardedRequestCanOnlyBeDiscarded(t *testing.T) {
	t.Parallel()
	s := emptySources(t, nil)
	sample := messageapi.Message{Transport: "http", Method: "POST", Path: "/orders", Error: "the response was not completed"}
	s.setGroups(messageapi.FailureGroups{Total: 2, Items: []messageapi.FailureGroup{{Cause: "a", Count: 2, Sample: sample}}})
	wantItems(t, s, "failed_messages discard acme 2")
}
