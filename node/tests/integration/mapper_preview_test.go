package integration_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/nodetest"
)

func TestPreviewSample(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Apply(`{kind: outgoing, name: shop, spec: {type: sql, driver: sqlite, database: shop.sqlite}}
---
{kind: dictionary, name: units, spec: {table: "erp,iso\nST,PCE"}}`)
	const (
		table = `"transport": "file", "connection": "in", "body": "csv", "file": {"batch": 10}, "csv": {"decimal": "comma"}`
		web   = `"method": "POST", "path": "/p", "body": `
	)
	for name, c := range map[string]struct {
		channel, sample, code string
		status                int
		want                  []string
	}{
		"without code":      {table, "a;b\n1,5;x", "", 200, []string{`[{\"a\":\"1,5\",\"b\":\"x\"}]`}},
		"converted by code": {table, "a;b\n1,5;x\nno;y", "rows", 200, []string{`[{\"a\":\"1.5\",\"b\":\"x\"}]`, `"line":3,"field":"a"`}},
		"missing column":    {table, "c;b\n1;x", "rows", 200, []string{`"error":"the columns do not match`}},
		"more records":      {table, "a;b\n" + strings.Repeat("1;x\n", 1001), "rows.length", 200, []string{`"output":"1000"`, `"more":true`}},
		"dictionary":        {table, "a;b\n1;ST", `ctx.dictionary("units").translate({ from: "erp", to: "iso", code: rows[0].b })`, 200, []string{"PCE"}},
		"connection":        {table, "a;b\n1;x", `ctx.conn.sql("shop").exec("CREATE TABLE t (a)")`, 200, []string{`"error":"sql.exec is blocked`}},
		"invalid code":      {table, "a;b\n1;x", "(", 422, []string{"main.ts"}},
		"whole document":    {web + `"xml"`, "<a><b>1</b><b>2</b></a>", "", 200, []string{`{\"a\":{\"b\":[\"1\",\"2\"]}}`}},
		"damaged document":  {web + `"json"`, `{"a":`, "", 200, []string{`"error":"`}},
		"not a workbook":    {web + `"xlsx"`, "a;b", "", 200, []string{`"error":"`}},
		"other format":      {web + `"blob"`, "x", "", 422, []string{"body=blob"}},
		"invalid setting":   {web + `"csv", "csv": {"date_format": "soon"}`, "a", "", 422, []string{"date_format"}},
		"empty":             {table, "", "", 422, []string{"0 bytes"}},
		"too large":         {table, strings.Repeat("a", rehearse.MaxSample+1), "", 422, []string{"2 MiB"}},
	} {
		t.Run(name, func(t *testing.T) {
			in := rehearse.SampleRequest{Channel: json.RawMessage(`{"service": "p.run", ` + c.channel + `}`), Sample: []byte(c.sample)}
			if c.code != "" {
				in.Package = new(api.NewPackage("p", map[string][]byte{"main.ts": fmt.Appendf(nil, `import { service, t } from "@signalbox/sdk";
					export const run = service({ name: "p.run", input: t.array(t.object({ a: t.decimal(), b: t.string() })), handle: (ctx, rows) => %s });`, c.code)}))
			}
			status, got := admin(t, n, "channels/preview", in)
			for _, want := range c.want {
				if status != c.status || !strings.Contains(got, want) {
					t.Errorf("got %d %.500s; want %d with %s", status, got, c.status, want)
				}
			}
		})
	}
	if _, got := admin(t, n, "connections/shop/tables", nil); !strings.Contains(got, `"items":[]`) {
		t.Errorf("tables: got %s; want none, because a preview cannot use connections", got)
	}
}
