package generate

import (
	"strings"
	"testing"
)

func TestWarnsOfHeldWrites(t *testing.T) {
	parts := strings.NewReplacer(
		"FILE", "{name: file, file: {format: csv}}", "API", "{name: api, http: {}}",
		"LOG", "{name: log, connection: db, sql: {table: log}}", "MARK", "{name: mark, connection: db, sql: {table: orders}}",
		"UPDATING", "{name: mark, connection: db, sql: {table: base, mode: update}}",
		"SECOND", "{name: mark, connection: db2, sql: {table: orders, mode: update}}",
		"CLAIM", "{name: m, lookup: {query: {connection: db, sql: 'DELETE FROM t RETURNING id'}}}",
		"QUERY", "source: {query: {connection: db, sql: SELECT * FROM Orders}}")
	for text, want := range map[string]string{
		"QUERY, targets: [FILE, MARK]":     "",
		"QUERY, targets: [LOG, API, MARK]": "",
		"QUERY, targets: [MARK, LOG, API]": "mark_early api",
		"QUERY, targets: [UPDATING, API]":  "mark_early api",
		"QUERY, targets: [API, UPDATING]":  "",

		"QUERY, targets: [SECOND, API]": "",

		"QUERY, steps: [CLAIM]":                                                       "query_writes",
		"source: {channel: {}}, steps: [CLAIM]":                                       "",
		"source: {query: {connection: other, sql: SELECT 1}}, steps: [CLAIM]":         "query_writes",
		"QUERY, steps: [{name: m, lookup: {query: {connection: db, sql: SELECT 1}}}]": "",

		"source: {query: {sql: 'WITH d AS (DELETE FROM t RETURNING id) SELECT * FROM d'}}": "query_writes",
		"source: {query: {sql: 'CALL next_orders()'}}":                                     "query_writes",
		`source: {query: {sql: "SELECT 'insert', last_update FROM t FOR UPDATE"}}`:         "",
	} {
		var got []string
		for _, p := range Validate(mustParse(t, "{"+parts.Replace(text)+"}")) {
			if p.Code == "mark_early" || p.Code == "query_writes" {
				got = append(got, strings.TrimSpace(p.Code+" "+p.Args["name"]))
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
