package state_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/sdk/sdktest"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// endFails is an ODB that grants all work and fails the first attempts to store a result.
type endFails struct {
	state.Store
	kind  odb.ErrorKind
	times int
}

func (*endFails) BeginOnce(_ context.Context, key, holder string, _ time.Duration, _ bool) (odb.Once, error) {
	return odb.Once{Key: key, Holder: holder, State: odb.OnceBegun, Attempt: 1}, nil
}

func (s *endFails) EndOnce(_ context.Context, o odb.Once, _ time.Duration) error {
	if s.times--; s.times < 0 {
		return nil
	}
	return odb.Errorf(s.kind, "end once", o.Key, "failed")
}

func TestOnceResultNotStored(t *testing.T) {
	testkit.NoRerun(t)
	for _, tc := range []struct {
		store *endFails
		want  string
	}{
		{&endFails{kind: odb.Unavailable, times: 3}, ""},
		{&endFails{kind: odb.Unavailable, times: math.MaxInt}, "odb.away"},
		{&endFails{kind: odb.Internal, times: 1}, "odb.away"},
		{&endFails{kind: odb.Conflict, times: 1}, "once.taken"},
	} {
		testkit.Bubble(t, func(t *testing.T) {
			var log bytes.Buffer
			s := state.New(state.Config{Node: "a", Store: tc.store, Log: slog.New(slog.NewTextHandler(&log, nil))})
			(&rig{t, s.Operations()}).do(func(c *sdk.Ctx) {
				_, err := sdk.Once(c, "pay/7", sdk.OnceOptions{}, func() (int, error) { return 1, nil })
				if code(err) != tc.want || service.OutcomeUnknown(err) != (tc.want != "") {
					t.Errorf("%v: the error is %v, want %q", tc.store.kind, err, tc.want)
				}
			})
			if strings.Contains(log.String(), "key=pay/7") != (tc.want != "") {
				t.Errorf("%v: the log has %q", tc.store.kind, &log)
			}
		})
	}
}

func TestOnceResultRejected(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	newRig(t, "").do(func(c *sdk.Ctx) {
		if _, err := sdk.Once(c, "nan", sdk.OnceOptions{}, func() (float64, error) { return math.NaN(), nil }); err == nil {
			t.Error("NaN was accepted")
		}
		if _, err := sdk.Once(c, "nan", sdk.OnceOptions{Again: true}, func() (float64, error) { return 1, nil }); code(err) != "once.no_answer" {
			t.Errorf("the next call: %v", err)
		}
	})
}

// The host sees what work did, in nested calls too, although the work replaces the error.
// What a parallel call does at the same time does not count.
func TestOnceTracksEffects(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ops := sdktest.State(t, "")
	ops["http.request"] = func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return json.RawMessage(`{"status":200,"headers":{"set-cookie":"a=1\nb=2"}}`), nil
	}
	started, paid := make(chan struct{}), make(chan struct{})
	pay := func(c *sdk.Ctx) {
		if a, err := c.HTTPDo("p", sdk.HTTPRequest{Method: "POST"}); err != nil || len(a.Headers["set-cookie"]) != 2 {
			t.Errorf("the response is %+v, %v", a, err)
		}
	}
	works := map[string]func(*sdk.Ctx){
		"direct":  pay,
		"nested":  func(c *sdk.Ctx) { good(sdk.InvokeAs[nothing](c, "plain", "direct"))(t) },
		"read":    func(c *sdk.Ctx) { good(c.HTTPDo("p", sdk.HTTPRequest{}))(t) },
		"idle":    func(*sdk.Ctx) { close(started); <-paid },
		"sibling": func(c *sdk.Ctx) { <-started; pay(c); close(paid) },
	}
	plain := good(sdk.Func("plain", func(c *sdk.Ctx, name *string) (*nothing, error) { works[*name](c); return &nothing{}, nil }))(t)
	fail := good(sdk.Func("fail", func(c *sdk.Ctx, name *string) (*nothing, error) {
		return sdk.Once(c, *name, sdk.OnceOptions{}, func() (*nothing, error) { works[*name](c); return nil, errors.New("replaced") })
	}))(t)
	root := good(sdk.Func("root", func(c *sdk.Ctx, _ *nothing) (*nothing, error) {
		var calls []map[string]string
		for name := range works {
			calls = append(calls, map[string]string{"service": "fail", "input": name})
		}
		if err := c.Host("parallel", map[string]any{"calls": calls}, nil); err != nil {
			return nil, err
		}
		for name, want := range map[string]string{"direct": "once.lost", "nested": "once.lost", "sibling": "once.lost", "read": "", "idle": ""} {
			if _, err := sdk.Once(c, name, sdk.OnceOptions{}, func() (int, error) { return 1, nil }); code(err) != want {
				t.Errorf("after %s: %v, want %q", name, err, want)
			}
		}
		return &nothing{}, nil
	}))(t)
	if err := sdktest.New(t, ops, plain, fail, root).Invoke("root", nothing{}, nil); err != nil {
		t.Fatal(err)
	}
}
