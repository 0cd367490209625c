package quickjs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

type historyKey struct{}

// workflowNode deploys code on a node whose workflow.start and workflow.signal return their arguments.
func workflowNode(tb testing.TB, code string) *node {
	tb.Helper()
	echo := func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) { return args, nil }
	n := newNode(tb, quickjs.Config{}, map[string]service.Operation{
		"workflow.start": echo, "workflow.signal": echo,
		"workflow.history": func(ctx context.Context, _ *service.Call, _ json.RawMessage) (any, error) {
			return json.RawMessage(fmt.Sprintf(`{"id":"r1","history":[%s]}`, ctx.Value(historyKey{}))), nil
		},
	})
	n.deploy(source(`import { service, StepError, workflow } from "@signalbox/sdk";` + "\n" + code))
	return n
}

// replay returns a workflow's next request, or its error.
func (n *node) replay(name, history string) string {
	ctx := context.WithValue(n.tb.Context(), historyKey{}, history)
	out, err := n.invoker.Invoke(ctx, &service.Call{CID: "cid", Service: name, Channel: "workflow.replay", Input: []byte(`{"n":12345678901234567890,"p":6.30}`)})
	if err != nil {
		return fmt.Sprint("error: ", err, service.AsError(err).Cause)
	}
	return string(out)
}

func TestWorkflowReplay(t *testing.T) {
	t.Parallel()
	const (
		done     = `["step","a","s","null",{"x":1.50},null]`
		rejected = `["step","b","s","null",null,{"code":"no","message":"m","status":409,"details":[1]}]`
		first    = `{"used":0,"steps":[{"name":"a","service":"s","input":"null"}]}`
		both     = `w.parallel([{name: "a", service: "s"}, {name: "b", service: "s"}])`
	)
	cases := map[string]struct{ body, history, want string }{
		"options":          {`w.step("a", "s", 1, {undo: "u", lost: "again", attempts: 2, delay: "1m"})`, "", `"input":"1","lost":"again","attempts":2,"undo":"u","delay":"1m"`},
		"input digits":     {`w.step("a", "s", input)`, "", `{\"n\":12345678901234567890,\"p\":6.30}`},
		"result digits":    {`return w.step("a", "s")`, done, `{"used":1,"result":"{\"x\":1.50}"}`},
		"equal JSON":       {`w.step("a", "s", input)`, `["step","a","s","{\"p\":6.30,\"n\":12345678901234567890}",1,null]`, `{"used":1,"result":"null"}`},
		"last digit":       {`w.step("a", "s", input)`, `["step","a","s","{\"p\":6.30,\"n\":12345678901234567891}",1,null]`, `{"used":0,"steps"`},
		"other service":    {`w.step("a", "t")`, done, `{"used":0,"steps"`},
		"caught rejection": {`try { w.step("b", "s") } catch (e) { return StepError.is(e, "no") && e.step + e.status }`, rejected, `b409`},
		"parallel rejects": {both, done + "," + rejected, `{"used":2,"fail":{"code":"no","message":"m","status":409,"details":[1]}}`},
		"parallel partly":  {both, done, `{"used":1,"steps":[{"name":"b",`},
		"parallel empty":   {`return w.parallel([])`, "", `"result":"[]"`},
		"wait":             {`w.sleep("1h"); w.wait(["x", "y"], {timeout: "3d"})`, `["sleep","","","",null,null]`, `{"used":1,"wait":{"names":["x","y"],"timeout":"3d"}}`},
		"restart":          {`w.restart(w.wait(["x", "y"]) ?? w.id)`, `["wait","x,y","","",null,null]`, `{"used":1,"restart":"\"r1\""}`},
		"values":           {`new Date(w.now()); w.uuid()`, `["now","","","","2027-01-01T00:00:00Z",null]`, `{"used":1,"value":"uuid"}`},
		"catch all":        {`try { w.step("a", "s") } catch { w.fail("no") }`, "", first},
		"catch in a loop":  {`for (;;) try { w.step("a", "s") } catch {}`, "", "keeps catching"},
		"caught mistake":   {`try { w.step("a", "s", 1, {atempts: 1}) } catch { w.fail("no") }`, "", `unknown option "atempts"`},
		"bug":              {`input.a.b`, "", "TypeError"},
		"blob":             {`w.step("a", "s", [{$blob: "sbxblob_1"}])`, "", "is a blob"},
		"promise":          {`return (async () => w.now())()`, "", "returned a promise"},
		"clock":            {`try { Date.now() } catch {}`, "", "Date.now() is not deterministic"},
		"date":             {`new Date()`, "", "new Date() is not deterministic"},
		"random":           {`Math.random()`, "", "Math.random() is not deterministic"},
	}
	var code strings.Builder
	code.WriteString(`export const plain = service({name: "plain", handle: () => new Date().constructor === Date && Date.now() > Math.random()});`)
	for name, c := range cases {
		fmt.Fprintf(&code, "export const w%d = workflow({name: %q, run(w, input) { %s }});\n", code.Len(), name, c.body)
	}
	n := workflowNode(t, code.String())
	for name, c := range cases {
		if got := n.replay(name, c.history); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
		n.want("plain", "null", "true")
	}
}

func TestWorkflowStartAndSignal(t *testing.T) {
	t.Parallel()
	n := workflowNode(t, `export const f = workflow({name: "f", id: (o) => o.no, run() {}});
		export const s = service({name: "s", handle: (ctx) => ctx.signal(f, 7, "ok", [1], {id: "x"})});`)
	n.want("f", `{"no":7}`, `{"id":"7"}`)
	n.want("s", `null`, `{"workflow":"f","run":"7","name":"ok","data":[1],"id":"x"}`)
	if _, err := n.call("f", `{}`); err == nil || !strings.Contains(fmt.Sprint(err.Cause), "id returned undefined") {
		t.Errorf("got %v, want an error about the ID", err)
	}
}

func TestWorkflowDeclaration(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]string{
		`concurrency: 3, run() {}`: "&{3 <nil>}",
		`concurrency: 0, run() {}`: "positive integer",
		`async run() {}`:           "cannot be async",
		`handle() {}`:              `unknown option "handle"`,
	} {
		m, err := newEngine(t, quickjs.Config{}).Load(t.Context(), source(`import { workflow } from "@signalbox/sdk"; export const f = workflow({name: "f", `+fields+`});`))
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(m.Services()[0].Spec().Workflow)
			m.Close()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", fields, got, want)
		}
	}
}

func BenchmarkWorkflowReplay(b *testing.B) {
	n := workflowNode(b, `export const f = workflow({name: "f", run(w) { for (let i = 0; ; i++) w.step("a", "s", {i}) }});`)
	for _, size := range []int{1, 50, 500} {
		entries := make([]string, size)
		for i := range entries {
			entries[i] = fmt.Sprintf(`["step","a","s","{\"i\":%d}",{"ok":true},null]`, i)
		}
		history := strings.Join(entries, ",")
		b.Run(fmt.Sprint(size, " entries"), func(b *testing.B) {
			for b.Loop() {
				if got := n.replay("f", history); !strings.HasPrefix(got, fmt.Sprintf(`{"used":%d,`, size)) {
					b.Fatal(got)
				}
			}
		})
	}
}

func TestWorkflowUses(t *testing.T) {
	t.Parallel()
	checked, err := newEngine(t, quickjs.Config{}).Check(t.Context(), source(`import { service, workflow } from "@signalbox/sdk";
		const ship = (w, o) => w.step(`+"`ship ${o.no}`"+`, "a", {service: "express"}, {undo: s});
		export const f = workflow({name: "f", run(w, o) {
			ship(w, o);
			w.step([1, 2].join(), "b" + o.kind);
			const more = o.lines.map((input) => ({name: "c", service: "c", input}));
			w.parallel([{name: "d", service: "d", input: o, undo: "e"}, ...more]);
		}});
		export const s = service({name: "s", handle: (ctx, o) => ctx.signal(f, o.step(1, "x"), "ok", {undo: "y"})});`))
	got := map[string][]string{}
	for _, s := range checked.Services {
		for _, use := range s.Uses {
			got[s.Name] = append(got[s.Name], use.Name)
		}
	}
	if want := "map[f:[a s  c d e] s:[f]]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}
}

func TestWorkflowLoopFailsOnlyItsTest(t *testing.T) {
	t.Parallel()
	report, err := newEngine(t, quickjs.Config{}).Test(t.Context(), source("f.ts", `import { workflow } from "@signalbox/sdk"; export const g = workflow({name: "g", run() {}});`, "f.test.ts", `import { workflow } from "@signalbox/sdk";
		import { runWorkflow, test } from "@signalbox/sdk/test";
		test("loops", () => runWorkflow(workflow({name: "f", run(w) { for (;;) try { w.now() } catch {} }})));
		test("next", () => { Date.now() });`), quickjs.TestOptions{Timeout: testkit.Patience})
	if got, _ := json.Marshal(report); err != nil || report.Passed != 1 || !strings.Contains(string(got), "keeps catching") {
		t.Errorf("got %s, %v, want one failure that names the loop", got, err)
	}
}
