package quickjs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

func parallelService(body string) quickjs.Source {
	return source(`import { service } from "@signalbox/sdk";
export const s = service({ name: "s", handle(ctx, input: any) { ` + body + ` } });`)
}

func TestParallelArguments(t *testing.T) {
	t.Parallel()
	ops := map[string]service.Operation{"http.request": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
		return json.RawMessage(fmt.Sprintf(`{"status":200,"headers":{},"text":%q,"json":{"price":6.30}}`, args)), nil
	}}
	const input = `{"price":1.50,"id":12345678901234567890}`
	for name, tc := range map[string]struct{ body, want string }{
		"the same as a synchronous call": {`const options = { json: input, timeoutMs: 5, contentType: "a/b", query: { a: [1, 2] } };
			return ctx.parallel((p) => [p.conn.http("x").put("/", options)])[0].value.text === ctx.conn.http("x").put("/", options).text;`, `true`},
		"digits of a response": {`return ctx.parallel((p) => [p.conn.http("x").get("/")])[0].value.json;`, `{"price":6.30}`},
		"reused options": {`const query = { page: 0 };
			return ctx.parallel((p) => [1, 2].map((page) => (query.page = page, p.conn.http("x").get("/", { query })))).map((r) => JSON.parse(r.value.text).query.page);`, `[1,2]`},
		"no calls":         {`return ctx.parallel(() => []);`, `[]`},
		"too many":         {`return ctx.parallel((p) => Array(65).fill(p.conn.http("x").get("/")));`, `parallel has 65 calls; at most 64`},
		"call through ctx": {`return ctx.parallel(() => [ctx.conn.http("x").get("/")]);`, `entry 0 was not prepared`},
		"list of results":  {`return ctx.parallel([ctx.conn.http("x").get("/")]);`, `entry 0 names no service`},
		"async":            {`return ctx.parallel(async () => []);`, `must not be async`},
		"transaction":      {`return ctx.parallel((p) => [p.conn.sql("x").transaction([])]);`, `cannot run conn.sql(…).transaction`},
		"unknown type":     {`return ctx.parallel((p) => [p.conn.ftp("x").get()]);`, `cannot run conn.ftp(…).get`},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t, quickjs.Config{}, ops)
			n.deploy(parallelService(tc.body))
			if out, err := n.call("s", input); out != tc.want && (err == nil || !strings.Contains(err.Fault().Message, tc.want)) {
				t.Errorf("got %s, %v; want %s", out, err, tc.want)
			}
		})
	}
}

func TestParallelSharesTheDeadline(t *testing.T) {
	t.Parallel()
	n := newNode(t, quickjs.Config{}, newGate().ops())
	n.deploy(parallelService(`return ctx.parallel((p) => [p.conn.http("x").get("/"), p.conn.http("x").get("/")]);`))
	if out, err := n.callWithin("s", "null", 200*time.Millisecond); err == nil || err.Code != service.CodeTimeout {
		t.Errorf("got %s, %v; want a timeout", out, err)
	}
}

func TestUsesOfParallel(t *testing.T) {
	t.Parallel()
	checked, err := newEngine(t, quickjs.Config{}).Check(t.Context(), parallelService(
		`return ctx.parallel(p => [p.conn.http("crm").post("/", { json: { service: "data" } }), p.conn.sql("erp").one("select 1"), p.invoke("fx.rate")]);`))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, u := range checked.Services[0].Uses {
		got = append(got, u.Kind+" "+u.Name)
	}
	if want := []string{"http crm", "sql erp", "service fx.rate"}; !slices.Equal(got, want) {
		t.Errorf("uses are %q, want %q", got, want)
	}
}
