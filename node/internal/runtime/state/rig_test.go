package state_test

import (
	"encoding/json"
	"errors"
	"testing"

	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
)

// rig runs functions as services do that have the state of a node.
type rig struct {
	*testing.T
	ops map[string]service.Operation
}

func newRig(t *testing.T, definitions string) *rig {
	t.Helper()
	return &rig{t, sdktest.State(t, definitions)}
}

type nothing struct{}

// call runs a function as one call of a service.
func (r *rig) call(body func(*sdk.Ctx) error) error {
	r.Helper()
	s, err := sdk.Func("test", func(c *sdk.Ctx, _ *nothing) (*nothing, error) { return &nothing{}, body(c) })
	if err != nil {
		r.Fatal(err)
	}
	return sdktest.New(r, r.ops, s).Invoke("test", nothing{}, nil)
}

// do is call for what has to succeed.
func (r *rig) do(body func(*sdk.Ctx)) {
	r.Helper()
	if err := r.call(func(c *sdk.Ctx) error { body(c); return nil }); err != nil {
		r.Fatal(err)
	}
}

// code returns the code of an error for services.
func code(err error) string {
	if e, ok := errors.AsType[*sdk.Error](err); ok {
		return e.Code
	}
	return ""
}

// good unwraps a result that must not come with an error; any goroutine may call it.
func good[V any](v V, err error) func(testing.TB) V {
	return func(t testing.TB) V {
		t.Helper()
		if err != nil {
			t.Error(err)
		}
		return v
	}
}

func text(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(b)
}
