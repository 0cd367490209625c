package quickjs_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

// The partner receives the name and the rows of each group's file.
const groupFiles = `import { blobs, service } from "@signalbox/sdk";
import { inParts, message, run } from "@signalbox/sdk/integration";
const writer = { kind: "request", start: ({ ctx }) => ({ name, content, spooled }, key) => {
  const rows = spooled ? blobs.text(spooled).trim().split("\n").map(Number) : content;
  ctx.conn.file("api").stat({ path: JSON.stringify({ result: [name, spooled !== undefined, rows], key }) });
} };
const map = inParts((group) => [{ name: group.k, content: group.$rows.map((row) => Number(row.n)) }]);
export const files = service({ name: "files", handle: (ctx, input) => run(ctx, input, {
  name: "files", source: message({ format: "csv" }), steps: [{ groupBy: (r) => [r.k], rows: true, streamed: true }], targets: [{ name: "file", writer, map }],
}) });`

func TestIntegrationDeliversLargeGroupOnce(t *testing.T) {
	testkit.Sequential(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	w := newWorld(t)
	w.deploy(source(groupFiles))
	wide := strings.Repeat("x", 600_000) // four such rows make a group large
	input := strings.ReplaceAll("k,n,text\na,1,\nb,2,W\nb,3,W\nc,4,\nb,5,W\nb,6,W\nb,7,\n", "W", wide)
	// The node dies one operation later in each attempt.
	for limit := 3; limit == 3 || w.crashed; limit++ {
		w.crashIn = limit
		if _, err := w.deliver("files", input); err != nil && !w.crashed {
			t.Fatal(err)
		}
	}
	w.expect("files", w.requests, []string{`["a",false,[1]]`, `["b",true,[2,3,5,6,7]]`, `["c",false,[4]]`})
}

// The step rejects the value "step", and the totals reject "total". The value "number" is not a text.
const groupTotals = `import { service } from "@signalbox/sdk";
import { compute, Invalid, message, run } from "@signalbox/sdk/integration";
const unless = (word, v) => { if (v === word) throw new Invalid(word); return v; };
const value = (r) => (r.w === "number" ? 3 : unless("total", r.w) || undefined);
const totals = { $sum: { op: "sum", value }, $min: { op: "min", value }, $max: { op: "max", value }, $filled: { op: "count", value }, $all: { op: "count" }, $line: { op: "max", value: (_, meta) => String(meta.line) } };
const writer = { kind: "request", start: ({ ctx }) => (result, key) => { ctx.conn.file("api").stat({ path: JSON.stringify({ result, key }) }); } };
export const main = service({ name: "totals", handle: (ctx, input) => run(ctx, input, {
  name: "totals", source: message({ format: "csv" }), steps: [compute("w", (r) => unless("step", r.v)), { groupBy: (r) => [r.k], rows: false, totals }],
  targets: [{ name: "api", writer, map: (g) => [[g.k, ...Object.keys(totals).map((name) => g[name])]] }],
}) });`

func TestIntegrationGroupTotals(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	w.deploy(source(groupTotals))
	const long = "a key that is longer than its digest "
	// The groups a and late each continue in a further batch.
	input := "k,v\na,1.0\nempty,\nlate,1\nfirst,total\nfirst,step\nsecond,step\nsecond,total\n" +
		long + "1,99999999999999999999.5\n" + long + "2,-0.10\n" + long + "1,number\n" +
		strings.Repeat("a,2\nlate,1\n", 1100) + "a,1.00\na,2.000\na,\nlate,step"
	got, err := w.deliver("totals", input)
	if want := `{"read":2214,"written":1108,"skipped":0,"rejected":1106}`; got != want {
		t.Fatalf("got %s, %v; want %s", got, err, want)
	}
	w.expect("totals", w.requests, []string{
		`["a","2204.000","1.0","2",1103,1104,"2214"]`,
		`["empty","0",null,null,0,1,"3"]`,
		`["` + long + `1","100000000000000000002.5",3,"99999999999999999999.5",2,2,"11"]`,
		`["` + long + `2","-0.10","-0.10","-0.10",1,1,"10"]`,
	})
	var rejections []string
	for _, one := range w.rejected {
		rejections = append(rejections, fmt.Sprint(one.Get(`[stage,line,count,record.$rows.#,record.$rows.0]`)))
	}
	w.expect("rejections", rejections, []string{
		`["steps.0",2215,1102,1102,{"k":"late","v":"1"}]`,
		`["steps.1",5,2,2,{"k":"first","v":"total"}]`,
		`["steps.0",7,2,2,{"k":"second","v":"step"}]`,
	})
	w.reset()
	if _, err := w.deliver("totals", "k,v\na,1\na,text"); err == nil || service.AsError(err).Code != "decimal.invalid" {
		t.Errorf("a value that is not a number: got %v, want decimal.invalid", err)
	}
}
