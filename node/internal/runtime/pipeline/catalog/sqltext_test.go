package catalog

import "testing"

func TestStatementsAreJudgedByTheirCode(t *testing.T) {
	for _, c := range []struct {
		sql                  string
		isQuery, changesRows bool
	}{
		{"-- update\n (SELECT 'insert', \"delete\", `into` /* merge\n */)", true, false},
		{"\ufeff\u00a0select * from t FOR NO KEY UPDATE", true, false},
		{"WITH taken AS (DELETE FROM t RETURNING *) TABLE taken", true, true},
		{"SELECT updated FROM t", true, false},
		{"CALL next_orders()", false, false},
		{"exec next_orders", false, true},
	} {
		if isQuery, changesRows := IsQuery(c.sql), ChangesRows(c.sql); isQuery != c.isQuery || changesRows != c.changesRows {
			t.Errorf("%q: is a query: %v, changes rows: %v", c.sql, isQuery, changesRows)
		}
	}
}

func TestMentions(t *testing.T) {
	for _, c := range []struct {
		sql, name string
		want      bool
	}{
		{`SELECT * FROM shop."Orders"`, "orders", true},
		{"SELECT * FROM orders_old, orders", "ORDERS", true},
		{"SELECT * FROM orders_old, preorders, orders2", "orders", false},
		{"SELECT * FROM AUFTRÄGE", "aufträge", true},
		{"SELECT * FROM axb", "a.b", false},
	} {
		if got := Mentions(c.sql, c.name); got != c.want {
			t.Errorf("Mentions(%q, %q) = %v", c.sql, c.name, got)
		}
	}
}

func TestOnlyConverts(t *testing.T) {
	for cast, want := range map[string]bool{
		"":                                  true,
		"CAST(CAST(? AS numeric) AS money)": true,
		"(SELECT id FROM t WHERE code = ?)": false,
		`CONCAT(?, "name")`:                 false,
	} {
		if got := OnlyConverts(cast); got != want {
			t.Errorf("OnlyConverts(%q) = %v", cast, got)
		}
	}
}
