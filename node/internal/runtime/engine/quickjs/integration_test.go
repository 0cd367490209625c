package quickjs_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

const integrations = `import { blobs, service } from "@signalbox/sdk";
import { filter, Invalid, message, run } from "@signalbox/sdk/integration";
const fail = (why) => { throw new Invalid(why); };
const api = { kind: "request", start: ({ ctx }) => (result, key) => {
  if (result.v === "api" && result.part === 2) fail("refused");
  ctx.conn.file("api").stat({ path: JSON.stringify({ result, key }) });
} };
const table = { kind: "table", connection: "db", rejection: () => undefined, write(tx, rows) {
  tx.execMany("insert", rows);
  if (rows.some((row) => row.v === "table")) fail("violation");
} };
const declare = (name, parts) => service({ name, handle: (ctx, input) => run(ctx, input, { name, source: message({ format: "csv", expect: ["k", "v"] }), ...parts }) });
const at = (address) => ({ kind: "sql", address });
const parts = {
  keys: { k: (r) => r.k },
  steps: [filter((r) => r.v !== "skip")],
  targets: [
    { name: "table", destination: at("t"), writer: table, map: (r) => [{ k: r.k, v: r.v === "table" ? r.v : "" }] },
    { name: "api", destination: at("a"), writer: api, map: (r) => (r.v === "map" ? fail("bad") : [{ k: r.k, part: 1 }, { k: r.k, v: r.v, part: 2 }]) },
  ],
};
export const load = declare("load", parts);
export const swapped = declare("swapped", { ...parts, name: "load", targets: parts.targets.map((t, i) => ({ ...t, name: parts.targets[1 - i].name })) });
export const comma = declare("comma", { ...parts, notation: "comma" });
export const moved = declare("moved", { ...parts, targets: [{ ...parts.targets[0], destination: at("other") }] });
export const twins = declare("twins", { ...parts, targets: ["x", "y"].map((name) => ({ ...parts.targets[0], name })) });
const last = { name: "last", map: (r) => [r.v], writer: { kind: "request", start: () => (v) => { if (v === "no") fail("refused"); if (v === "down") throw new Error("down"); } } };
const elements = (r) => r.k.split(" ").filter(Boolean).map((k) => ({ k }));
export const insert = declare("insert", { targets: [{ name: "t", writer: table, map: elements }, last] });
export const upsert = declare("upsert", { targets: [{ name: "t", writer: { ...table, keyOf: (r) => r.k[0] }, map: elements }, last] });
const route = (to) => ({ name: "route", targets: [{ name: "t", writer: table, conditional: true, map: (r) => (r.k[0] === to ? [r] : []) }, { ...last, name: "rest", otherwise: true }] });
export const routeA = declare("route-a", route("a"));
export const routeB = declare("route-b", route("b"));
export const strict = declare("strict", { ...parts, onInvalid: "fail" });
export const mail = declare("mail", { ...parts, targets: [{ name: "mail", map: (r) => [r], writer: { kind: "run", start: () => ({ add() {}, finish: () => fail("bounced") }) } }] });
export const group = declare("group", {
  steps: [{ groupBy: (r) => [r.k], rows: true, totals: { $sum: { op: "sum", value: (r) => (r.v === "x" ? fail("no number") : r.v) } } }],
  targets: [{ name: "api", writer: api, map: (g) => [[g.k, g.$sum, g.$rows.length]] }],
});
export const read = service({ name: "read", handle: (ctx, [options, text]) =>
  run(ctx, blobs.from(text), { name: "read", source: message(options), targets: [{ name: "api", writer: api, map: (r, meta) => [[meta.line, r]] }] }) });`

// deliverDespiteCrashes varies the names of the targets, and the form of the input, between attempts.
func (w *world) deliverDespiteCrashes(random *rand.Rand, forms ...any) (string, error) {
	for limit := 8; ; limit += 2 {
		w.crashIn = 1 + random.IntN(limit)
		out, err := w.deliver([]string{"load", "swapped"}[random.IntN(2)], forms[random.IntN(len(forms))])
		if !w.crashed {
			return out, err
		}
	}
}

func (w *world) expect(what string, got, want []string) {
	w.tb.Helper()
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		w.tb.Fatalf("%s:\n got %q\nwant %q", what, got, want)
	}
}

func TestIntegrationDeliversEachRecordOnce(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	w := newWorld(t)
	for seed := range uint64(25) {
		w.reset()
		random := rand.New(rand.NewPCG(seed, 0))
		lines, kinds := []string{"k,v", "0,skip"}, map[string]int{"skip": 1}
		var rows, requests []string
		reordered := "v,k\nskip,0"
		for range 12 {
			k, v := fmt.Sprint(random.IntN(3)), []string{"ok", "ok", "skip", "map", "table", "api", "too,long"}[random.IntN(6+int(seed%2))]
			lines = append(lines, k+","+v)
			reordered += "\n" + v + "," + k
			kinds[v]++
			if v != "skip" {
				rows, requests = append(rows, k), append(requests, `{"k":"`+k+`","part":1}`, `{"k":"`+k+`","v":"ok","part":2}`)
			}
		}
		want := fmt.Sprintf(`{"read":13,"written":%d,"skipped":%d,"rejected":%d}`, kinds["ok"], kinds["skip"], 13-kinds["ok"]-kinds["skip"])
		forms := []any{strings.Join(lines, "\n")}
		if kinds["too,long"] == 0 { // an unparsed row is identified by its text
			forms = append(forms, reordered)
		}
		if got, err := w.deliverDespiteCrashes(random, forms...); got != want {
			t.Fatalf("seed %d: got %s, %v; want %s", seed, got, err, want)
		}
		for _, id := range slices.Sorted(maps.Keys(w.rejected)) {
			w.run, w.resend = id, json.RawMessage(w.rejected[id].Raw)
			if _, err := w.deliverDespiteCrashes(random, json.RawMessage(w.rejected[id].Get("record").Raw)); err == nil {
				t.Fatalf("seed %d: the unchanged %s was accepted", seed, w.resend)
			}
			w.resend = json.RawMessage(w.rejected[id].Raw)
			if _, err := w.deliverDespiteCrashes(random, map[string]string{"k": w.rejected[id].Get("record.k").Str, "v": "ok"}); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		w.expect(fmt.Sprint("rows of seed ", seed), w.rows, rows)
		w.expect(fmt.Sprint("requests of seed ", seed), w.requests, requests)
	}
}

func TestIntegrationCorrections(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	w := newWorld(t)
	const rejected, outdated = "k,v\na1,no", "already delivered to t"
	for _, c := range []struct {
		name, service string
		inputs        []string // files, or corrections of the rejected record
		rows, failure string
	}{
		{"dropped column", "insert", []string{"k,v,x\na,ok,1\na,down,2", "v,k\nok,a\nok,a\nok,a"}, "a a a", ""},
		{"equal row added before", "insert", []string{"k,v\na,ok\nb,down", "k,v\na,new\na,ok\nb,ok"}, "a a b", ""},
		{"added", "insert", []string{rejected, `{"k":"b1 a1 a1"}`}, "a1 a1 b1", ""},
		{"changed", "insert", []string{rejected, `{"k":"a2"}`}, "a1", outdated},
		{"other route", "insert", []string{rejected, `{"k":""}`}, "a1", outdated},
		{"skip", "insert", []string{rejected, `{"k":"a2","$targets":{"t":"skip"}}`}, "a1", ""},
		{"send", "insert", []string{rejected, `{"k":"a2","$targets":{"t":"send"}}`}, "a1 a2", ""},
		{"unknown choice", "insert", []string{rejected, `{"k":"a2","$targets":{"t":"CHOICE"}}`}, "a1", outdated},
		{"added, then removed", "insert", []string{rejected, `{"k":"a1 b1","v":"down"}`, `{"k":"a1"}`}, "a1 b1", outdated},
		{"same values", "upsert", []string{rejected, `{"k":"a1"}`}, "a1", ""},
		{"new values", "upsert", []string{rejected, `{"k":"a2"}`}, "a1 a2", ""},
		{"new key", "upsert", []string{rejected, `{"k":"b1"}`}, "a1", outdated},
		{"changed back", "upsert", []string{rejected, `{"k":"a2","v":"down"}`, `{"k":"a1"}`}, "a1 a2 a1", ""},
	} {
		w.reset()
		var err error
		for _, text := range c.inputs {
			var input any = text
			for id, one := range w.rejected {
				record := map[string]any{"v": "ok"}
				if err := json.Unmarshal([]byte(text), &record); err != nil {
					t.Fatal(err)
				}
				w.run, w.resend, input = id, json.RawMessage(one.Raw), record
			}
			_, err = w.deliver(c.service, input)
		}
		if (err == nil) != (c.failure == "") || !strings.Contains(fmt.Sprint(err), c.failure) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.failure)
		}
		w.expect(c.name, w.rows, strings.Fields(c.rows))
	}
	w.reset()
	if _, err := w.deliver("load", "k,v\n1,ok"); err != nil {
		t.Fatal(err)
	}
	if _, err := w.deliver("twins", "k,v\n1,ok"); !strings.Contains(fmt.Sprint(err), "may now be x or y") || len(w.rows) != 1 {
		t.Errorf("ambiguous target: got %v and the rows %v", err, w.rows)
	}
}

func TestIntegrationResendsDoNotGuess(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	deliver := func(name string, input any, want string) {
		t.Helper()
		for id, one := range w.rejected {
			w.run, w.resend = id, json.RawMessage(one.Raw)
		}
		if _, err := w.deliver(name, input); !strings.Contains(fmt.Sprint(err), want) {
			t.Fatalf("%s: got %v, want %s", name, err, want)
		}
	}
	deliver("load", "k,v\n1,ok", "<nil>")
	deliver("moved", "k,v\n1,ok\n2,map", "destination has changed")
	deliver("comma", "k,v\n1,ok\n2,map", "<nil>")
	deliver("load", json.RawMessage(`{"k":"2","v":"ok"}`), "from (comma) to (default)")
	w.expect("rows before the confirmation", w.rows, []string{"1"})
	deliver("load", json.RawMessage(`{"k":"2","v":"ok"}`), "<nil>")
	w.expect("rows", w.rows, []string{"1", "2"})
	w.reset()
	deliver("group", "k,v\na,1\nb,x", "<nil>")
	deliver("group", json.RawMessage(`{"$rows":[{"k":"a","v":"2"}]}`), "another group")
	w.expect("groups", w.requests, []string{`["a","1",1]`})
}

func TestIntegrationRouteChangesBetweenAttempts(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	if _, err := w.deliver("route-a", "k,v\na,ok\nb,down"); err == nil {
		t.Fatal("the first attempt succeeded")
	}
	got, err := w.deliver("route-b", "k,v\na,ok\nb,down")
	if want := `{"read":2,"written":1,"skipped":0,"rejected":1}`; got != want {
		t.Fatalf("got %s, %v; want %s", got, err, want)
	}
	for id, one := range w.rejected {
		if reason := one.Get("reason").Str; !strings.Contains(reason, "delivered to t, but its route has changed to rest") {
			t.Errorf("got the reason %q", reason)
		}
		w.run, w.resend = id, json.RawMessage(one.Raw)
		if got, err := w.deliver("route-b", json.RawMessage(one.Get("record").Raw)); !strings.Contains(got, `"written":1`) {
			t.Errorf("resend: got %s, %v", got, err)
		}
	}
	w.expect("rows", w.rows, []string{"a", "b"})
}

func TestIntegrationRejectsRepeatedKeys(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	_, err := w.deliver("load", json.RawMessage(`{"k":{"n":12345678901234567890},"k":{"n":2},"v":"ok"}`))
	if err == nil || service.AsError(err).HTTPStatus() != 422 || !strings.Contains(err.Error(), `the key "k" is repeated`) || len(w.rows) > 0 {
		t.Errorf("got %v and the rows %v", err, w.rows)
	}
}

func TestIntegrationFailsTheWholeMessage(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	for _, c := range [][4]string{
		{"load", "k,v\n1,map\n2,table", "no record is valid (2 rejected)", `"keys":{"k":["2"]}`},
		{"load", "k,V\n1,ok", `no column "v"`, `"Unprocessed":{"oo":{"k":["1"]}}`},
		{"load", "k,V\n", `no column "v"`, `"Missing":["v"]`},
		{"strict", "k,v\n1,ok\n2,table\n3,ok", "3: violation", `"Unprocessed":{"oo":{"k":["1","3"]}}`},
		{"strict", "k,v\n1,map\n" + strings.Repeat("2,ok\n", 1000) + "9,ok", "2: bad", `"9"`},
		{"mail", "k,v\n1,ok\n2,ok", "bounced", `"Unprocessed":{"o":{"k":["1","2"]}}`},
		{"group", "k,v\n1,1\n1,2,3", "no group was delivered", `"line":3`},
		{"group", "k,v\n" + strings.Repeat("1,1\n", 10_001), "more than 10,000 records", `"Failed":true`},
	} {
		w.reset()
		_, err := w.deliver(c[0], c[1])
		if err == nil || service.AsError(err).HTTPStatus() != 422 || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%.40q: got %v, want %s", c[1], err, c[2])
		}
		if len(w.rows)+len(w.requests)+len(w.rejected) > 0 || !strings.Contains(strings.Join(w.commits, ""), c[3]) {
			t.Errorf("%.40q: rows %v, requests %v, commits %.500s; want only %s", c[1], w.rows, w.requests, w.commits, c[3])
		}
	}
}

func TestIntegrationGroupsAcrossBatches(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	got, err := w.deliver("group", "k,v\nc,1\n"+strings.Repeat("a,0.1\nb,2\n", 700)+"c,x")
	if want := `{"read":1402,"written":1400,"skipped":0,"rejected":2}`; got != want {
		t.Fatalf("got %s, %v; want %s", got, err, want)
	}
	for id, one := range w.rejected {
		w.run, w.resend = id, json.RawMessage(one.Raw)
		if _, err := w.deliver("group", json.RawMessage(strings.Replace(one.Get("record").Raw, `"x"`, `"5"`, 1))); err != nil || one.Get("line").Int() != 1403 {
			t.Fatalf("resending %s: %v", one, err)
		}
	}
	w.expect("groups", w.requests, []string{`["a","70.0",700]`, `["b","1400",700]`, `["c","6",2]`})
}

func TestIntegrationReadsFormats(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	w := newWorld(t)
	const orders = `{"format":"xml","records":["orders","order"]}`
	for _, c := range [][3]string{
		{`{"format":"csv","skip":1,"skipLast":1}`, "Title\r\na;b\r\n1;2\r\n3;4\r\nTotal\r\n", `[3,{"a":"1","b":"2"}][4,{"a":"3","b":"4"}]`},
		{`{"format":"csv","noHeader":true}`, "x,y", `[1,{"1":"x","2":"y"}]`},
		{`{"format":"json"}`, "\uFEFF [{\"a\":12345678901234567890},\n7]", `[1,{"a":12345678901234567890}][2,{"value":7}]`},
		{`{"format":"json"}`, "\uFEFF{\"a\": [1]}", `[1,{"a":[1]}]`},
		{`{"format":"json"}`, `{"a":{"b":1,"b":2}}`, `the key "b" is repeated`},
		{`{"format":"jsonl"}`, `{"a":1,"a":1}`, `[1,{"a":1}]`},
		{`{"format":"json"}`, `{"a": [1`, "cannot read the input"},
		{`{"format":"json","records":["items"]}`, `{"error":"x"}`, "source.records"},
		{`{"format":"xml"}`, `<a xmlns="urn:x" n="1"><b>2</b></a>`, `[1,{"a":{"@n":"1","b":"2"}}]`},
		{orders, "<orders>\n<order><no>1</no></order></orders>", `[2,{"no":"1"}]`},
		{orders, "<orders/>", ""},
		{orders, "<orders><error>failed</error></orders>", "no orders.order, but error"},
		{`{"format":"lines"}`, "x\ny", `[1,{"text":"x"}][2,{"text":"y"}]`},
		{`{"format":"text"}`, "x\ny", `[1,{"text":"x\ny"}]`},
		{`{"format":"fixed","columns":"a:2,b:1"}`, "007\n", `[1,{"a":"00","b":"7"}]`},
	} {
		w.reset()
		_, err := w.deliver("read", []any{json.RawMessage(c[0]), c[1]})
		if got := strings.Join(w.requests, ""); err == nil && got != c[2] || err != nil && (c[2] == "" || !strings.Contains(err.Error(), c[2])) {
			t.Errorf("%s %q: got %s, %v; want %s", c[0], c[1], got, err, c[2])
		}
	}
}
