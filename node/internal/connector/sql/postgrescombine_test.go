package sql

import "testing"

func TestUnnestText(t *testing.T) {
	t.Parallel()
	const source = "(SELECT pg_catalog.unnest($1) AS signalbox_1, pg_catalog.unnest($2)::s._t AS signalbox_2) AS signalbox_rows"
	for _, tc := range []struct{ keyword, text, want string }{
		{
			"INSERT", `INSERT INTO "VALUES" ("a)", "WHERE") VALUES (f(:a, ')', :a), :b) ON CONFLICT ("a)") DO NOTHING`,
			`INSERT INTO "VALUES" ("a)", "WHERE") SELECT f(signalbox_rows.signalbox_1, ')', signalbox_rows.signalbox_1), signalbox_rows.signalbox_2 FROM ` +
				source + ` ON CONFLICT ("a)") DO NOTHING`,
		},
		{
			"DELETE", `DELETE FROM "WHERE" WHERE "a" = :a AND "b" = :b`,
			`DELETE FROM "WHERE" USING ` + source + ` WHERE "a" = signalbox_rows.signalbox_1 AND "b" = signalbox_rows.signalbox_2`,
		},
		{"INSERT", `INSERT INTO t DEFAULT VALUES`, ""},
		{"UPDATE", `UPDATE t SET a = :a WHERE b = :b`, ""},
	} {
		got := ""
		var write tableWrite
		write.keyword = tc.keyword
		accepted := new(postgresCombiner).accepts(&write)
		if parts, ok := splitWrite(tc.text, postgresDialect(true).lexis); ok && accepted {
			got = unnestText(tc.keyword, parts, []postgresArray{{}, {cast: "::s._t"}})
		}
		if got != tc.want {
			t.Errorf("%s became\n%s, want\n%s", tc.text, got, tc.want)
		}
	}
}
