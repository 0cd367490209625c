package sql_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
)

const (
	pricesTable  = "create table if not exists prices (id bigint, sku text, name text, price numeric(10,2), day date)"
	pricesInsert = "INSERT INTO prices (id, sku, name, price, day) VALUES "
)

// priceRows returns 1,000 rows of five columns, as values and as the arguments of sql.execMany.
func priceRows(b *testing.B) (values [][]any, args string) {
	var rows []json.RawMessage
	for i := range 1000 {
		row := []any{100_000 + i, fmt.Sprintf("SKU-%06d", i), fmt.Sprint("Desk lamp, model ", i), fmt.Sprintf("%d.%02d", i, i%100), "2026-01-31"}
		values = append(values, row)
		rows = append(rows, fmt.Appendf(nil, `{"id":%d,"sku":%q,"name":%q,"price":%s,"day":%q}`, row...))
	}
	text, err := json.Marshal(params{"connection": "db", "sql": pricesInsert + "(:id, :sku, :name, :price, :day)", "rows": rows})
	if err != nil {
		b.Fatal(err)
	}
	return values, string(text)
}

// BenchmarkExecMany inserts 1,000 rows of five columns per operation. "pgx" is a bare batch insert
// into the same PostgreSQL table, and "combined" is the write of a table target.
func BenchmarkExecMany(b *testing.B) {
	values, args := priceRows(b)
	init := `,"init":["` + pricesTable + `"]`
	on := func(b *testing.B, driver string, s *testservers.Server) {
		box := newBox(b)
		box.Vault["PW"] = s.Password
		box.Put(connectortest.Specs{"db": serverSpec(driver, s, init)})
		b.Run("single", func(b *testing.B) { box.Bench(b, "sql.execMany", args) })
		const table = `{"table":{"name":"prices","columns":["id","sku","name","price","day"]},`
		b.Run("combined", func(b *testing.B) { box.Bench(b, "sql.execMany", table+args[1:]) })
	}
	b.Run("sqlite", func(b *testing.B) { sqliteBox(b, init).Bench(b, "sql.execMany", args) })
	b.Run("mariadb", func(b *testing.B) { on(b, "mysql", testservers.MariaDB(b)) })
	b.Run("postgres", func(b *testing.B) { on(b, "postgres", testservers.Postgres(b)) })
	b.Run("pgx", func(b *testing.B) {
		conn, err := pgx.Connect(b.Context(), testservers.Postgres(b).DSN())
		if err != nil {
			b.Fatal(err)
		}
		defer conn.Close(b.Context())
		if _, err := conn.Exec(b.Context(), pricesTable); err != nil {
			b.Fatal(err)
		}
		b.ReportAllocs()
		for b.Loop() {
			var batch pgx.Batch
			for _, row := range values {
				batch.Queue(pricesInsert+"($1, $2, $3, $4, $5)", row...)
			}
			if err := conn.SendBatch(b.Context(), &batch).Close(); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkList shows how the cost of a list parameter grows with its length.
func BenchmarkList(b *testing.B) {
	for _, size := range []int{3000, 30_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			text, err := json.Marshal(params{"connection": "db", "sql": "select 1 as n where 7 in (:ids)", "params": params{"ids": make([]int, size)}})
			if err != nil {
				b.Fatal(err)
			}
			sqliteBox(b, "").Bench(b, "sql.query", string(text))
		})
	}
}
