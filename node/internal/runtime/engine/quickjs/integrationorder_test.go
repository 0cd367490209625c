package quickjs_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
)

// The requests and the file's rows omit the ID, so different rows have equal results.
const exports = `import { service } from "@signalbox/sdk";
import { Invalid, lookup, query, run } from "@signalbox/sdk/integration";
const partner = (ctx, request) => ctx.conn.file("partner").stat({ path: JSON.stringify(request) });
const item = (row) => [row.item];
const api = { name: "api", map: item, writer: { kind: "request", start: ({ ctx }) => (result, key) => {
  if (result === "bad") throw new Invalid("rejected");
  partner(ctx, { to: "api", key, items: [result] });
} } };
const file = { name: "file", map: item, writer: { kind: "run", arrived: ({ ctx }, key) => partner(ctx, { has: key }) !== null, start({ ctx }) {
  const items = [];
  return { add: (results) => items.push(...results), finish: (key) => partner(ctx, { to: "file", key, items }) };
} } };
const table = (name) => ({ name, map: (row) => [{ id: row.id }], writer: {
  kind: "table", connection: "db", table: name, keyOf: (row) => row.id, rejection: () => undefined, write: (tx, rows) => tx.execMany(name, rows),
} });
const declare = (name, sql, targets, steps) => service({ name, handle: (ctx, input) => run(ctx, input, { name, source: query({ connection: "db", sql }), targets, steps }) });
const [read, claim] = ["SELECT * FROM orders", "UPDATE orders SET done = true RETURNING *"];
export const a = declare("file-mark", read, [file, table("orders")]);
export const b = declare("log-api-mark", read, [table("log"), api, table("orders")]);
export const c = declare("api-file-mark", read, [api, file, table("orders")]);
export const d = declare("file-api-mark", read, [file, api, table("orders")]);
export const e = declare("mark-file", read, [table("orders"), file]);
export const f = declare("claim-file", claim, [file]);
export const g = declare("claim-log-api", claim, [table("log"), api]);
export const h = declare("mark-api-view", "SELECT * FROM due", [table("orders"), api]);
const claimOne = lookup("$m", { query: { connection: "db", sql: "UPDATE orders SET done = true WHERE id = :id RETURNING id" }, params: ({ id }) => ({ id }) });
export const i = declare("claim-api-lookup", read, [api], [claimOne]);
export const j = declare("claim-file-lookup", read, [file], [claimOne]);`

// shop is a database whose query returns the unmarked orders, and partners that honor idempotency keys.
type shop struct {
	*world
	items           []string // by the ID of the order
	tables, changes map[string]map[int64]bool
	unread          []map[string]any
	received        map[string][]string // by target
}

func newShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{world: &world{}}
	const names = "file.stat sql.dialect sql.begin sql.query sql.open sql.fetch sql.exec sql.execMany sql.commit sql.rollback"
	s.start(t, names, func(name string, args gjson.Result) (any, error) { return s.operate(name, args), nil })
	s.deploy(source(exports))
	return s
}

func (s *shop) operate(name string, args gjson.Result) any {
	switch name {
	case "sql.dialect":
		return map[string]any{"dialect": "sqlite"}
	case "sql.begin":
		s.changes = map[string]map[int64]bool{"orders": {}, "log": {}}
	case "sql.query": // the catalog
		views := []any{}
		if strings.Contains(args.Get("sql").Str, "'view'") {
			views = append(views, map[string]any{"name": "due", "reaches": "SELECT * FROM orders"})
		}
		return map[string]any{"rows": views}
	case "sql.open":
		if id := args.Get("params.id"); id.Exists() {
			return s.claim(id.Int(), args.Get("transaction").Exists())
		}
		s.open(strings.HasPrefix(args.Get("sql").Str, "UPDATE"))
		return s.fetch()
	case "sql.fetch":
		return s.fetch()
	case "sql.execMany":
		for _, id := range args.Get("rows.#.id").Array() {
			s.changes[args.Get("sql").Str][id.Int()] = true
		}
	case "sql.commit":
		for table, rows := range s.changes {
			maps.Copy(s.tables[table], rows)
		}
	case "file.stat":
		return s.receive(gjson.Parse(args.Get("path").Str))
	}
	return map[string]any{"transaction": "1"}
}

func (s *shop) open(marks bool) {
	s.unread = nil
	for i, item := range s.items {
		if id := int64(i); !s.tables["orders"][id] {
			s.unread = append(s.unread, map[string]any{"id": id, "item": item})
			if marks {
				s.changes["orders"][id] = true
			}
		}
	}
}

// claim marks one order, as a lookup does.
func (s *shop) claim(id int64, inTransaction bool) any {
	if inTransaction {
		s.changes["orders"][id] = true
	} else {
		s.tables["orders"][id] = true
	}
	return map[string]any{"cursor": nil, "rows": []any{map[string]any{"id": id}}}
}

// fetch returns small batches, so that a run has several.
func (s *shop) fetch() any {
	if len(s.unread) == 0 {
		return map[string]any{"cursor": nil, "rows": []any{}}
	}
	rows := s.unread[:min(len(s.unread), 3)]
	s.unread = s.unread[len(rows):]
	return map[string]any{"cursor": "1", "rows": rows}
}

func (s *shop) receive(request gjson.Result) any {
	if key := request.Get("has"); key.Exists() && !s.keys[key.Str] {
		return nil
	}
	if key, to := request.Get("key").Str, request.Get("to").Str; !s.keys[key] {
		s.keys[key] = true
		for _, item := range request.Get("items").Array() {
			s.received[to] = append(s.received[to], item.Str)
		}
	}
	return map[string]any{}
}

// requireDelivered checks that a target has the item of each marked order.
func (s *shop) requireDelivered(what, target string) {
	s.tb.Helper()
	left := slices.Clone(s.received[target])
	for id := range s.tables["orders"] {
		i := slices.Index(left, s.items[id])
		if i >= 0 {
			left = slices.Delete(left, i, i+1)
		} else if s.items[id] != "bad" {
			s.tb.Fatalf("%s: of %q, the orders %v are marked, but %s has only %q", what, s.items, s.tables["orders"], target, s.received[target])
		}
	}
}

// export runs a job until an attempt has no crash, which the fifth never has. An order arrives after each crash.
func (s *shop) export(what, name string, random *rand.Rand, targets []string) {
	s.tb.Helper()
	s.reset()
	s.items, s.received = []string{"bolt", "nut", "bolt", "bad", "bolt", "nut", "bolt"}, map[string][]string{}
	s.tables = map[string]map[int64]bool{"orders": {}, "log": {}}
	for attempt := 1; ; attempt++ {
		s.crashIn, s.crashed = 1+random.IntN(70), false
		if attempt == 5 {
			s.crashIn = -1
		}
		_, err := s.invoker.Invoke(s.tb.Context(), &service.Call{Service: name, Input: []byte("null"), Job: &service.Job{Name: name, Run: "1"}})
		for _, target := range targets {
			s.requireDelivered(what, target)
		}
		if !s.crashed && err != nil {
			s.tb.Fatalf("%s: %v", what, err)
		}
		if !s.crashed {
			return
		}
		s.items = append(s.items, []string{"bolt", "nut"}[random.IntN(2)])
	}
}

func TestIntegrationMarksOnlyDeliveredRows(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	s := newShop(t)
	for _, name := range []string{
		"file-mark", "log-api-mark", "api-file-mark", "file-api-mark", "mark-file", "claim-file", "claim-log-api",
		"mark-api-view", "claim-api-lookup", "claim-file-lookup",
	} {
		parts := strings.Split(name, "-")
		targets := slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part != "api" && part != "file" })
		for seed := range uint64(12) {
			what := fmt.Sprint(name, ", seed ", seed)
			s.export(what, name, rand.New(rand.NewPCG(seed, 0)), targets)
			valid := slices.DeleteFunc(slices.Clone(s.items), func(item string) bool { return item == "bad" })
			rejects := slices.Contains(parts, "api")
			for _, target := range targets {
				want := s.items
				if rejects && slices.Index(parts, target) >= slices.Index(parts, "api") {
					want = valid
				}
				s.expect(what+": "+target, s.received[target], want)
			}
			marked := len(s.items)
			if rejects && parts[0] != "claim" && parts[0] != "mark" {
				marked = len(valid)
			}
			if len(s.tables["orders"]) != marked || rejects != (len(s.rejected) == 1) || slices.Contains(parts, "log") && len(s.tables["log"]) != len(s.items) {
				t.Fatalf("%s: got the tables %v and %d rejections for %q", what, s.tables, len(s.rejected), s.items)
			}
		}
	}
}
