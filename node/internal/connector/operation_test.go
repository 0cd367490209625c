package connector

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
)

type door struct{ opened int }

func (*door) Ping(context.Context) error { return nil }
func (*door) Close() error               { return nil }

type wall struct{ door }

type openArgs struct {
	On
	Times int `json:"times"`
}

func openDoor(_ context.Context, d *door, _ *service.Call, a *openArgs) (int, error) {
	d.opened += a.Times
	return d.opened, nil
}

func TestOperation(t *testing.T) {
	t.Parallel()
	op := Do("door.open", effect.Writes, "Opens it.", openDoor)
	args, err := op.Decode(json.RawMessage(`{"connection":"front","times":2}`))
	if err != nil || args.Target() != "front" {
		t.Fatalf("Decode() = %+v, %v; want the connection front", args, err)
	}
	if got, err := op.Run(t.Context(), &door{opened: 1}, nil, args); err != nil || got != 3 {
		t.Errorf("Run() = %v, %v; want 3", got, err)
	}
	if _, err := op.Run(t.Context(), &wall{}, nil, args); err == nil {
		t.Error("Run() opens a wall")
	}
}

func TestOperationArguments(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ args, want string }{
		"unknown field": {`{"connection":"front","time":2}`, `unknown option "time"`},
		"no connection": {`{"times":2}`, "connection is required"},
		"wrong type":    {`{"connection":"front","times":"2"}`, "times"},
		"no object":     {`[]`, "invalid arguments for door.open"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := Do("door.open", effect.Writes, "Opens it.", openDoor).Decode(json.RawMessage(tc.args))
			e, ok := errors.AsType[*service.Error](err)
			if !ok || e.Code != service.CodeArguments || !strings.Contains(e.Message, tc.want) {
				t.Errorf("Decode(%s) = %v, want %s with %q", tc.args, err, service.CodeArguments, tc.want)
			}
		})
	}
}
