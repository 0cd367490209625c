package python_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

const workflowCode = `from signalbox import Step, service, workflow
@workflow("f", id=lambda _: "VERSION", concurrency=3)
def f(run):
    for i in range(500):
        run.step("a", "s", {"i": i})
    run.parallel([Step("VERSION", "t", undo=approve)])
@service("approve")
def approve(ctx):
    ctx.signal(f, 1, "ok")
`

// workflowRig returns a rig whose runs have a history of 500 steps.
func workflowRig(tb testing.TB) *rig {
	tb.Helper()
	entries := make([]string, 500)
	for i := range entries {
		entries[i] = fmt.Sprintf(`["step","a","s","{\"i\":%d}",{"ok":true},null]`, i)
	}
	entries[0] = `["step","a","s","{ \"i\": 0.0 }",null,null]`
	history := json.RawMessage(`{"id":"r","history":[` + strings.Join(entries, ",") + "]}")
	return newRig(tb, python.Config{}, map[string]service.Operation{
		"workflow.start":   func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) { return args, nil },
		"workflow.history": func(context.Context, *service.Call, json.RawMessage) (any, error) { return history, nil },
	}).deploy(source("f.py", workflowCode))
}

func (r *rig) replay(wantStep string) {
	r.t.Helper()
	want := `{"used":500,"steps":[{"name":"` + wantStep + `","service":"t","input":"null","undo":"approve"}]}`
	got, err := r.invoker.Invoke(r.t.Context(), &service.Call{CID: "cid", Service: "f", Channel: "workflow.replay", Input: []byte("null")})
	if err != nil || string(got) != want {
		r.t.Fatalf("got %s, %v, want %s", got, err, want)
	}
}

func TestWorkflowVersionsRunSideBySide(t *testing.T) {
	t.Parallel()
	current := workflowRig(t)
	if got := current.must("f", "null"); got != `{"id":"VERSION"}` {
		t.Errorf("workflow.start got %s", got)
	}
	src := source("f.py", strings.NewReplacer("VERSION", "old", `"f"`, `"f.old"`).Replace(workflowCode))
	src.Hash = "0"
	if got := current.deploy(src).must("f.old", "null"); got != `{"id":"old"}` {
		t.Errorf("workflow.start of the old version got %s", got)
	}
	current.replay("VERSION")
}

func TestWorkflowDeclaration(t *testing.T) {
	t.Parallel()
	checked, err := newRig(t, python.Config{}).Check(t.Context(), source("f.py", workflowCode))
	var got []string
	for _, s := range checked.Services {
		got = append(got, fmt.Sprint(s.Workflow))
		for _, use := range s.Uses {
			got = append(got, use.Kind+"/"+use.Name)
		}
	}
	if want := "&{3 <nil>} service/s service/t service/approve <nil> service/f"; err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %q, %v, want %s", got, err, want)
	}
}

func TestWorkflowWarnsAboutUndoTypes(t *testing.T) {
	t.Parallel()
	checked, err := newRig(t, python.Config{}).Check(t.Context(), source("f.py", `from dataclasses import dataclass
from typing import Any
from signalbox import service, workflow
@dataclass
class Order:
    no: str
@dataclass
class Parcel:
    weight: int
@dataclass
class Reservation:
    input: Order
    result: Any
@service("reserve")
def reserve(ctx, order: Order): pass
@service("pack")
def pack(ctx, parcel: Parcel): pass
@service("release")
def release(ctx, step: Reservation): pass
@workflow("f")
def f(w, order):
    w.step("a", reserve, order, undo=release)
    w.step("b", "elsewhere", order, undo="release")
    w.step("c", reserve, order, undo=reserve)
    w.step("d", pack, order, undo=release)
`))
	if err != nil || len(checked.Warnings) != 2 {
		t.Fatalf("got %v, %v, want warnings about c and d", checked.Warnings, err)
	}
	for i, want := range []string{"it requires no;", "it requires input.no;"} {
		if w := checked.Warnings[i]; w.Line != 24+i || !strings.Contains(w.Text, want) {
			t.Errorf("got %v, want %q in line %d", w, want, 24+i)
		}
	}
}

func BenchmarkWorkflowReplay(b *testing.B) {
	r := workflowRig(b)
	r.replay("VERSION")
	for b.Loop() {
		r.replay("VERSION")
	}
}
