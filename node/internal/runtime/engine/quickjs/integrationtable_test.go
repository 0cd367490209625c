package quickjs_test

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/service"
)

const tableWrites = `import { service } from "@signalbox/sdk";
import { toTable } from "@signalbox/sdk/integration";
export default service({ name: "write", handle(ctx, { mode, cast }) {
  const row = { k: 1, "v 1": 2 };
  const writer = toTable({ connection: "db", driver: "postgres", schema: "s", table: "t", mode, key: ["k"], columns: [{ name: "v 1", cast }, { name: "k" }] });
  ctx.conn.sql("db").transaction((tx) => writer.write(tx, [mode === "replace" ? { key: row, rows: [row] } : row]));
} });`

// A table target lets the node combine its rows, unless it updates or a cast may read the table.
func TestTableTargetNamesItsTable(t *testing.T) {
	t.Parallel()
	var got string
	began := func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return map[string]string{"transaction": "tx"}, nil
	}
	n := newNode(t, quickjs.Config{}, map[string]service.Operation{
		"sql.begin": began, "sql.commit": began,
		"sql.execMany": func(_ context.Context, _ *service.Call, raw json.RawMessage) (any, error) {
			got += gjson.Get(string(raw), "table").Raw + ";"
			return map[string]int{"affected": 1}, nil
		},
	})
	n.deploy(source(tableWrites))
	const (
		insert = `{"schema":"s","name":"t","columns":["v 1","k"],"key":[]};`
		upsert = `{"schema":"s","name":"t","columns":["v 1","k"],"key":["k"]};`
		remove = `{"schema":"s","name":"t","columns":["k"],"key":[]};`
	)
	generated := func(driver, declared string) string {
		return columns.Placeholder(driver, model.Field{Declared: declared})
	}
	for _, tc := range []struct{ mode, cast, want string }{
		{"insert", "?", insert},
		{"upsert", generated("postgres", "money"), upsert},
		{"mirror", generated("postgres", "bytea"), upsert},
		{"replace", generated("mysql", "bit(3)"), remove + insert},
		{"update", "?", ";"},
		{"upsert", "(SELECT max(v) + ? FROM t)", ";"},
		{"upsert", `"next"(?)`, ";"},
	} {
		got = ""
		input, _ := json.Marshal(map[string]string{"mode": tc.mode, "cast": tc.cast})
		if _, err := n.call("write", string(input)); err != nil || got != tc.want {
			t.Errorf("%s with %s names the tables %s, %v, want %s", tc.mode, tc.cast, got, err, tc.want)
		}
	}
}
