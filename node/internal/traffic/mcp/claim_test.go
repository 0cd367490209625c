package mcp

import (
	"errors"
	"testing"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/outcomes/outcomestest"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func TestToolCallMatchesTheArgumentsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	l := outcomes.New(outcomestest.Config(t))
	call := &service.Call{CID: odb.NewID(), Service: "s"}
	claim, _, err := toolCall{call: call, arguments: "old"}.begin(t.Context(), l)
	if err != nil {
		t.Fatal(err)
	}
	claim.Confirm(t.Context(), outcomes.Result{Output: []byte("1")})

	_, result, err := toolCall{call: call, arguments: "new", earlierArguments: "old"}.begin(t.Context(), l)
	if err != nil || string(result.Output) != "1" {
		t.Errorf("got %q, %v; want the first result", result.Output, err)
	}
	_, _, err = toolCall{call: call, arguments: "new", earlierArguments: "other"}.begin(t.Context(), l)
	if !errors.Is(err, errOtherArguments) {
		t.Errorf("got %v, want %v", err, errOtherArguments)
	}
}
