package quickjs_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// handlers makes a package with the service "sN" for each body, on line N+3, and the service "good".
func handlers(bodies ...string) quickjs.Source {
	var code strings.Builder
	code.WriteString(`import { service, ServiceError } from "@signalbox/sdk";
export const good = service({ name: "good", handle: () => 1 });
`)
	for i, body := range bodies {
		fmt.Fprintf(&code, "export const s%d = service({ name: \"s%d\", handle(ctx): any { %s } });\n", i, i, body)
	}
	return source(code.String())
}

func TestUnhandledRejection(t *testing.T) {
	bodies := []string{
		`[1, 2].forEach(async (n) => { throw new Error("boom " + n); }); return 1`,
		`void (async () => { await null; throw new Error("boom 1"); })(); return 1`,
		`return (async () => { void Promise.reject(new Error("boom 1")); await null; return 1; })()`,
		`Promise.resolve().then(() => { throw new Error("boom 1"); }).finally(() => {})`,
		`void Promise.reject(new ServiceError("bad.row", "boom 1", 422))`,
		`void (async () => ctx.invoke("boom 1"))()`,
		`const p = Promise.reject(new Error("handled")); void Promise.reject(new Error("boom 1")); p.catch(() => {})`,
		`return new Promise((resolve) => { Promise.reject(new Error("boom 1")).then(resolve); })`,
	}
	n := newNode(t, quickjs.Config{}, nil)
	n.deploy(handlers(bodies...))
	for i, body := range bodies {
		out, err := n.call(fmt.Sprint("s", i), "null")
		if err == nil {
			t.Errorf("%s returned %s", body, out)
			continue
		}
		line := fmt.Sprintf("src/index.ts:%d:", i+3)
		if text := err.Error(); err.Code != service.CodeInternal || !strings.Contains(text, "unhandled promise rejection") || !strings.Contains(text, "boom 1") || !strings.Contains(err.Stack, line) {
			t.Errorf("%s failed with %v\n%s", body, err, err.Stack)
		}
		n.want("good", "null", "1")
	}
}

func TestHandledRejection(t *testing.T) {
	bodies := []string{
		`Promise.reject(1).catch(() => {}); return 1`,
		`return (async () => { const p = Promise.reject(1); await null; await null; try { await p; } catch { return 1; } })()`,
		`return Promise.all([Promise.reject(1), Promise.reject(2)]).catch((e) => e)`,
		`return Promise.allSettled([Promise.reject(1)]).then((all) => all.length)`,
		`return Promise.any([Promise.reject(2), 1])`,
		`return (async () => { try { for await (const x of (async function* () { throw 1; })()) {} } catch (e) { return e; } })()`,
		`return (async () => { try { for await (const x of [Promise.reject(1)]) {} } catch (e) { return e; } })()`,
		`return (async () => Promise.reject(1))().catch((e) => e)`,
	}
	n := newNode(t, quickjs.Config{}, nil)
	n.deploy(handlers(bodies...))
	for i := range bodies {
		n.want(fmt.Sprint("s", i), "null", "1")
	}
}

// Rejections and promises in unusual places have the right code and leave nothing to the next call.
func TestRejectionCodes(t *testing.T) {
	tests := [][2]string{
		{`void Promise.reject()`, service.CodeInternal},
		{`void Promise.reject(new Error("second")); throw new ServiceError("own", "first")`, "own"},
		{`const f = async (): Promise<void> => { void f(); }; void f()`, service.CodeStack},
		{`return { rows: [1].map(async (n) => n) }`, service.CodeOutput},
		{`return (async () => [Promise.resolve(1)])()`, service.CodeOutput},
	}
	var bodies []string
	for _, tc := range tests {
		bodies = append(bodies, tc[0])
	}
	n := newNode(t, quickjs.Config{StackSize: 200}, nil)
	n.deploy(handlers(bodies...))
	for i, tc := range tests {
		if out, err := n.call(fmt.Sprint("s", i), "null"); err == nil || err.Code != tc[1] {
			t.Errorf("%s = %s, %v, want %s", tc[0], out, err, tc[1])
		}
		n.want("good", "null", "1")
	}
}

// A rejection at the top level is a warning of the package and fails no call.
func TestRejectionAtTopLevel(t *testing.T) {
	src := source(`import { service } from "@signalbox/sdk";
void Promise.reject(new Error("early"));
export const good = service({ name: "good", handle: () => 1 });`)
	n := newNode(t, quickjs.Config{}, nil)
	m, err := n.engine.Load(t.Context(), src)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	warned, ok := m.(interface{ Warnings() []quickjs.Message })
	if !ok {
		t.Fatal("the module has no warnings")
	}
	if w := warned.Warnings(); len(w) != 1 || w[0].Line != 2 || w[0].Text != "unhandled promise rejection: Error: early" {
		t.Errorf("the warnings are %+v", w)
	}
	n.deploy(src)
	n.want("good", "null", "1")
}

func TestRejectionFailsTest(t *testing.T) {
	src := source("src/index.ts", hello, "src/index.test.ts", `import { test } from "@signalbox/sdk/test";
test("forgets", () => { void (async () => { throw new Error("boom"); })(); });
test("next", () => {});`)
	report, err := newEngine(t, quickjs.Config{}).Test(t.Context(), src, quickjs.TestOptions{Timeout: testkit.Patience})
	if err != nil {
		t.Fatal(err)
	}
	if e := report.Tests[0].Error; report.Passed != 1 || e == nil || e.Line != 2 || e.Message != "unhandled promise rejection: Error: boom" {
		t.Errorf("%d passed; the first test failed with %+v", report.Passed, e)
	}
}

// A call that finds free capacity after its deadline is a timeout, not service_busy.
func TestDeadlineBeforeAdmission(t *testing.T) {
	n := newNode(t, quickjs.Config{Memory: 64 << 20}, nil)
	n.deploy(handlers())
	ctx := expiring{context.Background(), make(chan struct{})}
	close(ctx.done)
	for range 50 {
		if _, err := n.callIn(ctx, "good", "null"); err == nil || err.Code != service.CodeTimeout {
			t.Fatalf("the call ended as %v, want a timeout", err)
		}
	}
}
