package sdk_test

import (
	"reflect"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

func TestSignalFromStep(t *testing.T) {
	approve, err := sdk.Func("approve", func(c *sdk.Ctx, _ *struct{}) (*bool, error) {
		duplicate, err := c.Signal(sdk.Signal{Workflow: "orders", Run: c.Workflow().ID, Name: "approved", Data: 0, ID: "s1"})
		return &duplicate, err
	})
	if err != nil {
		t.Fatal(err)
	}
	var signals sdktest.Signals
	kit := sdktest.New(t, signals.Fakes(), approve).ByMessage(service.Message{Meta: map[string]any{"workflow": map[string]string{"id": "7"}}})
	for _, want := range []bool{false, true} {
		var duplicate bool
		if err := kit.Invoke("approve", struct{}{}, &duplicate); err != nil || duplicate != want {
			t.Errorf("duplicate: got %v, %v, want %v", duplicate, err, want)
		}
	}
	want := []sdktest.SentSignal{{Workflow: "orders", Run: "7", Name: "approved", ID: "s1", Data: []byte("0")}}
	if got := signals.Sent(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestReadWorkflowRun(t *testing.T) {
	respond, err := sdk.Func("respond", func(c *sdk.Ctx, in *struct{ ID string }) (*sdk.SignalResult, error) {
		run, err := c.WorkflowRun("orders", in.ID)
		if run == nil {
			return &sdk.SignalResult{}, err
		}
		out, err := c.SendSignal(sdk.Signal{Workflow: "orders", Run: run.ID, Name: run.Awaits[0], Version: run.Version})
		return &out, err
	})
	if err != nil {
		t.Fatal(err)
	}
	signals := sdktest.Signals{Runs: []sdk.WorkflowRun{{Workflow: "orders", ID: "7", Awaits: []string{"approved"}, Version: 3}}}
	kit := sdktest.New(t, signals.Fakes(), respond)
	for id, want := range map[string]bool{"7": true, "8": false} {
		var got sdk.SignalResult
		if err := kit.Invoke("respond", struct{ ID string }{id}, &got); err != nil || got.Consumed != want {
			t.Errorf("run %s: got %+v, %v, want consumed=%t", id, got, err, want)
		}
	}
	if sent := signals.Sent(); len(sent) != 1 || sent[0].Version != 3 {
		t.Errorf("got %+v, want one signal with the version", sent)
	}
}
