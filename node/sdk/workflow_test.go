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
