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

// long has numbers that no 64-bit float holds, and some that it does.
const long = `{"id":7205759403792793601,"amount":90071992547409.937,"price":6.30,"tiny":5e-7,"huge":1e21,"far":1e400,"not":-9007199254740993}`

// TestNumbersKeepTheirValue sends numbers through a script in every way there is.
func TestNumbersKeepTheirValue(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	var sent string
	n := newNode(t, quickjs.Config{}, map[string]service.Operation{
		"http.request": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
			sent = string(args)
			return json.RawMessage(`{"status":200,"headers":{},"json":` + long + `}`), nil
		},
		"sql.one": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
			sent = string(args)
			return json.RawMessage(`{"doc":` + long + `}`), nil
		},
	})
	for name, tc := range map[string]struct{ body, want string }{
		"as it is":    {`return input`, long},
		"async":       {`return Promise.resolve(input)`, long},
		"in a field":  {`return { order: input }`, `{"order":` + long + `}`},
		"changed":     {`input.far = 1; delete input.not; return input`, `{"id":7205759403792793601,"amount":90071992547409.937,"price":6.3,"tiny":5e-7,"huge":1e+21,"far":1}`},
		"invoke":      {`return ctx.invoke("same", input)`, long},
		"parallel":    {`return ctx.parallel([{ service: "same", input }])[0]!`, `{"ok":true,"value":` + long + `}`},
		"a partner":   {`return ctx.conn.http("crm").post("/x", { json: input }).json`, long},
		"a column":    {`return ctx.conn.sql("erp").one("select 1", { id: input.id, amount: input.amount })`, `{"doc":` + long + `}`},
		"json.parse":  {`return json.parse('[1234567890123456789,0.5]')`, `[1234567890123456789,0.5]`},
		"XML and CSV": {`return [xml.format({ a: input.id }), csv.format([{ a: input.amount }])]`, `["<a>7205759403792793601</a>","a\n90071992547409.937\n"]`},
		"decimal":     {`return [decimal.add(input.amount, "0.001"), decimal.sub(input.id, 1)]`, `["90071992547409.938","7205759403792793600"]`},
		"text":        {"return [`${input.id} ${input.amount}`, String(input.far), input.price.toString()]", `["7205759403792793601 90071992547409.937","1e400","6.3"]`},
		"calculates":  {`return [input.price + 1, input.amount * 2, input.amount > 1, Math.floor(input.amount), typeof input.price, typeof input.huge]`, `[7.3,180143985094819.88,true,90071992547409,"number","number"]`},
		"equality":    {`return [input.id === 7205759403792793601n, input.id === 7205759403792793600n, input.id == 7205759403792794000]`, `[true,false,false]`},
		"mixing":      {`try { return input.id + 1 } catch (e) { return (e as Error).name }`, `"TypeError"`},
		"an error":    {`try { return ctx.invoke("fails", input) } catch (e) { return (e as ServiceError).details }`, `{"id":7205759403792793601}`},
	} {
		t.Run(name, func(t *testing.T) {
			n.deploy(source(`import { csv, decimal, json, service, ServiceError, xml } from "@signalbox/sdk";
void [csv, decimal, json, xml, ServiceError];
export const same = service({ name: "same", handle: (_ctx, input) => input });
export const fails = service({ name: "fails", handle(_ctx, input) { throw new ServiceError("no", "no", 400, { id: input.id }); } });
export const s = service({ name: "s", handle(ctx, input): any { void ctx; ` + tc.body + ` } });`))
			sent = ""
			n.want("s", long, tc.want)
			if name == "a partner" && sent != `{"connection":"crm","json":`+long+`,"method":"POST","path":"/x"}` {
				t.Errorf("the partner gets %s", sent)
			}
			if name == "a column" && sent != `{"connection":"erp","sql":"select 1","params":{"id":7205759403792793601,"amount":90071992547409.937}}` {
				t.Errorf("the database gets %s", sent)
			}
		})
	}
	n.want("same", `6.30`, `6.30`)
	n.want("same", `1234567890123456789`, `1234567890123456789`)
}

// TestDeclaredNumbers: what a schema says of numbers, and long ones.
func TestDeclaredNumbers(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n := newNode(t, quickjs.Config{}, nil)
	n.deploy(source(`import { service, t } from "@signalbox/sdk";
export const s = service({ name: "s", input: t.object({
  id: t.optional(t.int64()), price: t.optional(t.decimal({ scale: 2 })), maybe: t.optional(t.nullable(t.int64())), ids: t.optional(t.array(t.int64())),
  n: t.optional(t.int()), x: t.optional(t.number()), any: t.optional(t.any()), d: t.default(t.int(), 3),
}), handle: (_ctx, input) => input });
export const caller = service({ name: "caller", handle: (ctx) => ctx.invoke(s, { id: 7205759403792793601n, price: 1.5 }) });`))
	for in, want := range map[string]string{
		`{"id":7205759403792793601,"price":6.30,"d":1}`:      `{"id":"7205759403792793601","price":"6.30","d":1}`,
		`{"price":"6.30","id":"5","d":1}`:                    `{"price":"6.30","id":"5","d":1}`,
		`{"maybe":7205759403792793601,"ids":[1,"2"]}`:        `{"maybe":"7205759403792793601","ids":["1","2"],"d":3}`,
		`{"x":90071992547409.937,"any":7205759403792793601}`: `{"x":90071992547409.937,"any":7205759403792793601,"d":3}`,
		`{"n":9007199254740992,"x":1e21,"d":1}`:              `{"n":9007199254740992,"x":1e21,"d":1}`,
	} {
		n.want("s", in, want)
	}
	n.want("caller", `null`, `{"id":"7205759403792793601","price":"1.5","d":3}`)
	for in, want := range map[string]string{
		`{"n":7205759403792793601}`: "/n: has too many digits for an integer; the service must declare it as t.int64()",
		`{"x":7205759403792793601}`: "/x: has too many digits for a number; the service must declare it as t.decimal() or t.int64()",
		`{"price":6.301}`:           "/price",
		`{"id":1e400}`:              "/id",
	} {
		_, err := n.call("s", in)
		if err == nil || err.Code != service.CodeInvalid || !strings.Contains(fmt.Sprint(err.Details), want) {
			t.Errorf("%s: %v %v, want %s", in, err, err.Details, want)
		}
	}
}
