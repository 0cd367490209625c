package quickjs_test

import (
	"context"
	"encoding/json"
	"testing"

	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

// The operations that services run most go the short way; what arrives is what the long way brings.
func TestShortWays(t *testing.T) {
	t.Parallel()
	same := func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
		var asked map[string]any
		if err := json.Unmarshal(args, &asked); err != nil {
			return nil, err
		}
		return map[string]any{"rows": []any{asked}}, nil
	}
	n := newNode(t, quickjs.Config{}, map[string]service.Operation{"sql.query": same, "sql.one": same})
	n.deploy(source(`import { service, decimal } from "@signalbox/sdk";
export const ask = service({ name: "ask", handle(ctx, { sql, params, options }) { return ctx.conn.sql("a \"db\"").query(sql, params, options)[0]; } });
export const one = service({ name: "one", handle(ctx, { sql, params }) { return ctx.conn.sql("db").one(sql, params).rows[0]; } });
export const divide = service({ name: "divide", handle(ctx, { a, b, scale }) {
  try { return decimal.div(a, b, scale); } catch (e) { return e.code; }
} });`))
	for _, c := range [][3]string{
		{
			"ask", `{"sql":"SELECT 'é\"\\\n\u0001'","params":{"a":1.50,"b":null,"c":"x\"y"}}`,
			`{"connection":"a \"db\"","params":{"a":1.5,"b":null,"c":"x\"y"},"sql":"SELECT 'é\"\\\n\u0001'"}`,
		},
		{"ask", `{"sql":"SELECT 1","options":{"maxRows":3}}`, `{"connection":"a \"db\"","max_rows":3,"sql":"SELECT 1"}`},
		{"one", `{"sql":"SELECT 1"}`, `{"connection":"db","sql":"SELECT 1"}`},
		{"one", `{"sql":7}`, `{"connection":"db","sql":7}`},
		{"divide", `{"a":"10","b":"3","scale":2}`, `"3.33"`},
		{"divide", `{"a":10,"b":"4","scale":1}`, `"2.5"`},
		{"divide", `{"a":"10","b":"0","scale":2}`, `"decimal.zero"`},
		{"divide", `{"a":"ten","b":"1","scale":2}`, `"decimal.invalid"`},
		{"divide", `{"a":"10","b":"3","scale":0.5}`, `"library.arguments"`},
	} {
		n.want(c[0], c[1], c[2])
	}
}
