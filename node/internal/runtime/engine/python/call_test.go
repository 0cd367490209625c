package python_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

func TestCalls(t *testing.T) {
	t.Parallel()
	src := testdata(t, "calls.py")
	broken := func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return nil, &service.Error{Code: "outgoing_failed", Message: "erp failed", Status: 502, Cause: errors.New("connection refused")}
	}
	r := newRig(t, python.Config{Threads: 1}, map[string]service.Operation{"broken": broken}).deploy(src)
	large := `"` + strings.Repeat("ä", 2<<20) + `"`
	for name, tc := range map[string]struct{ service, input, want string }{
		"numbers": {"echo", `[1.5,123456789012345678901234567890,0.12345678901234567890123,1E+400]`, ""},
		"text":    {"echo", `{"ä":"😀\u0000\ud800"}`, ""},
		"large":   {"echo", large, ""},
		"types": {
			"order", `{"lines":[{"price":12345678901234567890.10,"parts":[{"price":"1"}]}],"at":"2026-03-29T01:02:03.5+02:00","discount":0.10,"from":"shop"}`,
			`{"lines":[{"price":"24691357802469135780.20","quantity":1,"unit":"piece","parts":[{"price":"1","quantity":1,"unit":"piece","parts":[]}]}],` +
				`"at":"2026-03-29T01:02:03.500000+02:00","due":null,"discount":"0.10","from":"shop"}`,
		},
		"async":                     {"awaits", "null", "[1,2]"},
		"threads share a context":   {"threads", "null", "4950"},
		"nested on the same thread": {"nests", "20", "true"},
		"parallel":                  {"fans", "null", `[1,"order.unknown",true]`},
		"nested timeout":            {"survives", "null", `["timeout","next"]`},
	} {
		if tc.want == "" {
			tc.want = tc.input
		}
		if got := r.must(tc.service, tc.input); got != tc.want {
			t.Errorf("%s: got %.300s, want %.300s", name, got, tc.want)
		}
	}
	worker := r.must("where", "null")
	for name, tc := range map[string]struct{ service, input, want, mark string }{
		"exception":    {"fails", `""`, "500 internal: the service failed (ZeroDivisionError: division by zero)", "divides"},
		"own error":    {"fails", `"own"`, `404 order.unknown: no such order {"id":7}`, ""},
		"sys.exit":     {"fails", `"exit"`, "SystemExit: 3", "exits"},
		"recursion":    {"fails", `"recursion"`, "500 stack_overflow", ""},
		"not JSON":     {"fails", `"object"`, "500 invalid_output", ""},
		"NaN":          {"fails", `"nan"`, "nan is not a JSON number", ""},
		"huge result":  {"fails", `"huge"`, "too_large", ""},
		"operation":    {"fails", `"operation"`, "502 outgoing_failed: erp failed (connection refused)", "operates"},
		"too deep":     {"nests", "40", "508 invoke_too_deep", ""},
		"constraint":   {"order", `{"lines":[{"price":"1.234"}],"at":"2026-01-01T00:00:00Z"}`, "/lines/0/price", ""},
		"leap second":  {"order", `{"lines":[],"at":"2016-12-31T23:59:60Z"}`, `400 invalid_input: the input of order does not match the schema [{"pointer":"/at"`, ""},
		"deep nesting": {"echo", strings.Repeat("[", 5000) + strings.Repeat("]", 5000), "400 invalid_input", ""},
	} {
		_, err := r.call(t.Context(), tc.service, tc.input)
		if err == nil {
			t.Fatalf("%s: no error", name)
		}
		details, _ := json.Marshal(err.Details)
		if got := fmt.Sprintf("%d %v %s", err.HTTPStatus(), err, details); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
		if tc.mark != "" && err.Fault().Place != placeOf(t, src, tc.mark) {
			t.Errorf("%s: got the place %q, want %s", name, err.Fault().Place, placeOf(t, src, tc.mark))
		}
	}
	if now := r.must("where", "null"); now != worker {
		t.Errorf("errors replaced the worker or its thread: %s, then %s", worker, now)
	}

	r.must("logs", "null")
	for _, want := range []string{`cid=cid-1 message="printed 1"`, `message="logged 2" fields=map[logger:orders]`, "message=structured", "message=incomplete"} {
		r.logged(want)
	}
	out, err := r.invoker.Invoke(t.Context(), &service.Call{
		CID: "c", Service: "context", Channel: "http", User: &service.User{Name: "ann"}, Job: &service.Job{Planned: time.Unix(0, 0).UTC()},
		HTTP: &service.HTTPInfo{Query: map[string][]string{"a": {"1", "2"}}},
	})
	if want := `["c","context","http",{"db":"erp"},"ann",{"a":["1","2"]},1970,null]`; string(out) != want {
		t.Errorf("context: got %s, %v, want %s", out, err, want)
	}
}

func TestRedeployUnderLoad(t *testing.T) {
	t.Parallel()
	version := func(n int) string {
		return fmt.Sprintf("import signalbox\n@signalbox.service('v')\ndef v(ctx, x): return [%d, x]", n)
	}
	r := newRig(t, python.Config{Threads: 4}).deploy(source("v.py", version(0)))
	ctx, stop := context.WithCancel(t.Context())
	var callers sync.WaitGroup
	defer callers.Wait()
	defer stop()
	for i := range 8 {
		callers.Go(func() {
			for ctx.Err() == nil {
				if out, err := r.call(t.Context(), "v", fmt.Sprint(i)); err != nil || !strings.HasSuffix(out, fmt.Sprintf(",%d]", i)) {
					t.Errorf("caller %d got %s, %v", i, out, err)
					return
				}
			}
		})
	}
	for n := 1; n <= 2; n++ {
		if got := r.deploy(source("v.py", version(n))).must("v", "0"); got != fmt.Sprintf("[%d,0]", n) {
			t.Errorf("version %d returned %s", n, got)
		}
	}
	stop()
	callers.Wait()
	r.deploy(source("v.py", version(3)+"\nprint('importing 3')"))
	if got := strings.Count(r.log.String(), "importing 3"); got != 2 {
		t.Errorf("the new version was imported %d times before its first call, want once to inspect it and once to serve", got)
	}
	r.workers(1)
}
