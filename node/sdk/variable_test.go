package sdk_test

import (
	"errors"
	"slices"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
)

func TestVariable(t *testing.T) {
	read, err := sdk.Func("read", func(c *sdk.Ctx, _ *struct{}) (*struct{}, error) {
		var ports []int
		if err := c.Variable("ports", &ports); err != nil || !slices.Equal(ports, []int{80, 443}) {
			t.Errorf("ports is %v, %v; want [80 443]", ports, err)
		}
		if err := c.Variable("ports", new(string)); err == nil {
			t.Error("a list was decoded into a string")
		}
		err := c.Variable("nowhere", &ports)
		if e, ok := errors.AsType[*sdk.Error](err); !ok || e.Code != "variable.not_found" {
			t.Errorf("an undefined variable returns %v, want variable.not_found", err)
		}
		return &struct{}{}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	kit := sdktest.New(t, sdktest.State(t, "{kind: variable, name: ports, spec: {value: [80, 443]}}"), read)
	if err := kit.Invoke("read", struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
}
