package sqleffect

import "testing"

func TestOf(t *testing.T) {
	catalog := &Catalog{Writing: []string{"Draw", "uuid_generate_v4"}}
	for name, c := range map[string]struct {
		Statement
		want Effect
	}{
		"query":              {Statement{"SELECT upper(a), last_update FROM t WHERE b IN (:update, 'delete') -- insert", "postgres", catalog}, None},
		"locking query":      {Statement{"(SELECT a FROM t FOR NO KEY UPDATE)", "postgres", catalog}, None},
		"keywords as names":  {Statement{"SELECT t.delete, `update`, INSERT(a, 1, 1, 'it\\'s into') FROM t # exec", "mysql", catalog}, None},
		"bracketed name":     {Statement{"SELECT [update], dbo.price(:a) FROM t", "sqlserver", nil}, None},
		"stable function":    {Statement{"SELECT price(:a), draw FROM t", "postgres", catalog}, None},
		"standard functions": {Statement{"WITH w (a) AS (SELECT nvl(a, 0) FROM t) SELECT CAST(a AS number(9)) FROM w", "oracle", nil}, None},
		"update":             {Statement{"UPDATE t SET a = a - :q RETURNING a", "sqlite", catalog}, Writes},
		"common table":       {Statement{"WITH d AS (DELETE FROM t RETURNING a) SELECT * FROM d", "postgres", catalog}, Writes},
		"procedure":          {Statement{"/* select */ CALL p(:a)", "mysql", catalog}, Writes},
		"batch":              {Statement{"SELECT 1; EXEC p", "sqlserver", nil}, Writes},
		"volatile function":  {Statement{`SELECT app."Draw" ()`, "postgres", catalog}, Writes},
		"unknown function":   {Statement{"SELECT billing.draw(:a) FROM dual", "oracle", nil}, Writes},
		"function of a view": {Statement{"SELECT * FROM v", "postgres", &Catalog{Views: []string{"SELECT draw()"}, Writing: []string{"draw"}}}, Writes},
		"sequence":           {Statement{"SELECT nextval('s')", "postgres", catalog}, Varies},
		"sequence of a view": {Statement{"SELECT * FROM v", "postgres", &Catalog{Views: []string{"SELECT nextval('s'::regclass)"}}}, Varies},
		"standard sequence":  {Statement{"SELECT NEXT VALUE FOR s", "sqlserver", nil}, Varies},
		"sequence of Oracle": {Statement{"SELECT s.NEXTVAL FROM dual", "oracle", nil}, Varies},
		"variable":           {Statement{"SELECT @n := @n + 1", "mysql", catalog}, Varies},
		"UUID of an add-on":  {Statement{"SELECT uuid_generate_v4()", "postgres", catalog}, Varies},
		"random bytes":       {Statement{"SELECT hex(randomblob(8))", "sqlite", catalog}, Varies},
	} {
		if got := Of(c.Statement); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func FuzzOf(f *testing.F) {
	f.Add("WITH d AS (DELETE FROM t RETURNING a) SELECT f(:a, 'x') /* c */", "mysql")
	f.Fuzz(func(t *testing.T, sql, dialect string) {
		if got := Of(Statement{SQL: "UPDATE " + sql, Dialect: dialect}); got != Writes {
			t.Errorf("got %s, want %s", got, Writes)
		}
		Of(Statement{SQL: sql, Dialect: dialect})
	})
}
