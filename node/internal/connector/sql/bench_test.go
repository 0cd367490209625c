package sql_test

import "testing"

func BenchmarkSQLiteOne(b *testing.B) {
	box := sqliteBox(b, `,"init":["create table if not exists t (id integer primary key, name text)","insert or ignore into t values (7,'x')"]`)
	box.Bench(b, "sql.one", `{"connection":"db","sql":"select id, name from t where id = :id","params":{"id":7}}`)
}
