package cli_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

func TestTodoCommandsSkipLaterFailures(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	d := newTodoDesk(t, nodetest.Options{})
	d.respond(map[string]int{"wrong": http.StatusNotFound, "down": http.StatusInternalServerError})
	fail := func(id string) {
		d.signalbox("invoke", "ship", "-d", `{"id": "`+id+`", "path": "wrong"}`)
		d.post("/call", `{"path": "down"}`)
	}
	fail("first")
	d.await("failed_runs rerun ship 1", "failed_messages resend call 1")
	kittest.WantText(t, d.signalbox("todo"), "first: ", "wrong returned 404")
	closeRuns, rerun := d.printed("rerun ship", "close"), d.printed("rerun ship", "rerun")
	discard, resend := d.printed("resend call", "discard"), d.printed("resend call", "resend")
	fail("second")
	d.await("failed_runs rerun ship 2", "failed_messages resend call 2")
	d.enterTwice(closeRuns)
	d.enterTwice(discard)
	d.enter(command.ExitConflict, append(rerun, resend...))
	d.await("failed_runs rerun ship 1", "failed_messages resend call 1")

	d.write("code/main.ts", strings.NewReplacer("BUG", "", `name: "ship"`, `name: "send"`).Replace(todoCode))
	d.signalbox("deploy", filepath.Join(d.folder, "code"), "--wait")
	kittest.WantNoText(t, d.signalbox("todo"), "workflow rerun")
	d.enterTwice(d.printed("rerun ship", "migrate"), "NEW_NAME", "send")
	d.respond(nil)
	d.enterTwice(d.printed("rerun send", "rerun"))
	d.wantEffects(map[string]int{"wrong": 1})
}

const strictCode = `import { service, workflow, t } from "@signalbox/sdk";
const Result = t.object({ duplicate: t.boolean() });
const approve = (ctx: any, id: string) => ctx.signal("waits", "1", "go", null, { id });
export const waits = workflow({ name: "waits", id: () => "1", run(w) { for (;;) w.wait("go"); } });
export const note = service({ name: "note", input: Result, handle: (ctx, r) => r });
export const typed = service({ name: "typed", output: Result, handle: (ctx) => approve(ctx, "a") });
export const direct = service({ name: "direct", handle: (ctx) => approve(ctx, "b") });
export const forward = service({ name: "forward", handle: (ctx) => ctx.invoke(note, approve(ctx, "c")) });
export const child = workflow({ name: "child", input: t.object({ currency: t.string() }), run: () => 1 });
export const parent = workflow({ name: "parent", id: () => "1", run: (w) => w.child("c", "child", {}) });`

func TestStrictTypesInWorkflows(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	d := newTodoDesk(t, nodetest.Options{})
	d.write("strict/main.ts", strictCode)
	d.signalbox("deploy", filepath.Join(d.folder, "strict"), "--wait")
	d.signalbox("invoke", "waits", "-d", "{}")
	for _, name := range []string{"typed", "direct", "forward"} {
		out := d.signalbox("invoke", name, "-d", "{}")
		kittest.WantText(t, out, "duplicate")
		kittest.WantNoText(t, out, "consumed")
	}
	d.signalbox("invoke", "parent", "-d", "{}")
	d.await("parked_run fix parent 1")
	kittest.WantText(t, d.signalbox("todo"), "currency")
}
