package generate

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestOmitsColumnsCopiedBack(t *testing.T) {
	const all = "SELECT * FROM orders WHERE sent = 0"
	for name, c := range map[string]struct {
		query, connection, schema, id, amount, sent string
		omitted                                     bool
	}{
		"all columns":         {query: all, omitted: true},
		"quoted names":        {query: `SELECT o.id, o."amount" FROM shop."Orders" o`, schema: "shop", omitted: true},
		"default schema":      {query: all, schema: "public", omitted: true},
		"join":                {query: "SELECT id, amount FROM lines JOIN orders USING (id)", omitted: true},
		"qualified by name":   {query: "SELECT orders.* FROM orders, news WHERE orders.id IN (SELECT id FROM orders);", omitted: true},
		"other connection":    {query: all, connection: "other"},
		"other schema":        {query: "SELECT * FROM staging.orders"},
		"archive":             {query: all, schema: "archive"},
		"other field":         {query: all, amount: "total"},
		"default":             {query: all, amount: "{from: amount, default: '0'}"},
		"rounded":             {query: all, amount: "amount, type: decimal, round: 1"},
		"other row":           {query: all, id: "parent"},
		"nothing else":        {query: all, sent: "sent"},
		"computed":            {query: "SELECT id, amount * 2 AS amount FROM orders"},
		"computed without AS": {query: "SELECT id, coalesce(total, amount, 0) amount FROM orders"},
		"other table":         {query: "SELECT o.id, n.amount FROM orders o JOIN news n ON n.amount <> o.amount"},
		"self join":           {query: "SELECT a.id, b.amount FROM orders a JOIN orders b ON b.id = a.parent"},
		"subquery":            {query: "SELECT id, amount FROM news WHERE id IN (SELECT id FROM orders)"},
		"union":               {query: "SELECT id, amount FROM orders UNION SELECT id, amount FROM news"},
		"outer join":          {query: "SELECT id, amount FROM news LEFT JOIN orders USING (id, amount)"},
		"common table":        {query: "WITH orders AS (SELECT * FROM news) SELECT * FROM orders"},
		"comment":             {query: "SELECT * FROM orders_new -- from orders"},
	} {
		text := fmt.Sprintf("{name: x, source: {job: {}, query: {connection: db, sql: %q}}, targets: [{name: mark, connection: %s, "+
			"sql: {driver: postgres, schema: %q, table: orders, mode: update, key: id}, fields: [{to: id, value: %s}, {to: amount, value: %s}, {to: sent, value: %s}]}]}",
			c.query, cmp.Or(c.connection, "db"), c.schema, cmp.Or(c.id, "id"), cmp.Or(c.amount, "amount"), cmp.Or(c.sent, "1"))
		record := value.Of("id", "1", "parent", "1", "amount", "2", "total", "2", "sent", "0")
		row := mapRecord(t, mustLoad(t, Generate(mustParse(t, text))), record)
		if !strings.Contains(row, `"sent":`) || strings.Contains(row, `"amount":`) == c.omitted {
			t.Errorf("%s: want the column to be omitted: %t, got %s", name, c.omitted, row)
		}
	}
}
