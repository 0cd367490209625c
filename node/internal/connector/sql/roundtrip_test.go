package sql_test

import (
	"context"
	"fmt"
	"regexp"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

// The same moment as services and partners write it.
const (
	berlin = `"2026-07-01T00:30:00.5+02:00"`
	zulu   = `"2026-06-30T22:30:00.5Z"`
)

// written is a value that goes into a column of a type, and what comes out.
type written struct{ column, in, want string }

// roundTrips writes each value, reads it, finds the row by it, and writes what was
// read once more.
func roundTrips(t *testing.T, b *box, values []written) {
	t.Helper()
	for i, v := range values {
		table := fmt.Sprintf("trip%d_%s", i, regexp.MustCompile(`\W`).ReplaceAllString(v.column, "_"))
		b.Must("sql.exec", `{"connection":"db","sql":"create table if not exists `+table+` (c `+v.column+`)"}`)
		b.Must("sql.exec", `{"connection":"db","sql":"delete from `+table+`"}`)
		if _, err := b.Do(context.Background(), "sql.exec", `{"connection":"db","sql":"insert into `+table+` (c) values (:p)","params":{"p":`+v.in+`}}`); err != nil {
			t.Errorf("%s does not take %s: %v", v.column, v.in, err)
			continue
		}
		got := b.Must("sql.one", `{"connection":"db","sql":"select c from `+table+` where c = :p","params":{"p":`+v.in+`}}`)
		if got != `{"c":`+v.want+`}` {
			t.Errorf("%s of %s = %s, want %s", v.column, v.in, got, v.want)
		}
		b.Must("sql.exec", `{"connection":"db","sql":"update `+table+` set c = :p","params":{"p":`+v.want+`}}`)
		if got := b.Must("sql.one", `{"connection":"db","sql":"select c from `+table+`"}`); got != `{"c":`+v.want+`}` {
			t.Errorf("%s of its own value %s = %s", v.column, v.want, got)
		}
	}
}

func postgresTimes(t *testing.T, b *box, s *testservers.Server) {
	values := []written{
		{"timestamp", berlin, zulu},
		{"timestamp", zulu, zulu},
		{"timestamp", `"2026-06-30 22:30:00.5"`, zulu},
		{"timestamptz", berlin, zulu},
		{"timestamptz", zulu, zulu},
		{"timestamptz", `"infinity"`, `"infinity"`},
		{"date", berlin, `"2026-07-01"`}, // the day as it was written
		{"date", `"2026-07-01"`, `"2026-07-01"`},
		{"time", berlin, `"00:30:00.5"`},
		{"timetz", `"00:30:00.5+02"`, `"00:30:00.5+02"`},
		{"text", berlin, berlin},
		{"varchar(40)", zulu, zulu},
	}
	roundTrips(t, b, values)
	t.Run("without prepared statements", func(t *testing.T) {
		b := newBox(t)
		b.Vault["PW"] = s.Password
		b.Put(connectortest.Specs{"db": serverSpec("postgres", s, `,"max_open":1,"options":{"prepare":"false"}`)})
		roundTrips(t, b, values)
		if got := b.Must("sql.one", `{"connection":"db","sql":"select count(*) as n from pg_prepared_statements where :a = 1","params":{"a":1}}`); got != `{"n":0}` {
			t.Errorf("prepared statements: %s", got)
		}
		b.Refused("sql.exec", `{"connection":"db","sql":"select 1; select 2"}`, service.CodeSQL, "multiple commands")
	})
}

func postgresNumbers() []written {
	return []written{
		{"real", `11.4`, `11.4`},
		{"real", `16777217`, `16777216`},
		{"float8", `0.1`, `0.1`},
		{"float8", `1e300`, `1e+300`},
		{"float8", `"NaN"`, `"NaN"`},
		{"numeric", `"12.500"`, `"12.500"`},
		{"numeric", `123456789012345678901234567890.123`, `"123456789012345678901234567890.123"`},
		{"numeric", `"NaN"`, `"NaN"`},
		{"bigint", `-9223372036854775808`, `"-9223372036854775808"`},
		{"integer", `1e3`, `1000`},
		{"money", `1234.5`, `"$1,234.50"`},
	}
}

func mariadbTimes() []written {
	return []written{
		{"datetime(1)", berlin, zulu},
		{"datetime(1)", zulu, zulu},
		{"datetime(1)", `"2026-06-30 22:30:00.5"`, zulu},
		{"timestamp(1)", berlin, zulu},
		{"date", berlin, `"2026-07-01"`}, // the day as it was written
		{"date", `"2026-07-01"`, `"2026-07-01"`},
		{"time(1)", berlin, `"00:30:00.5"`},
		{"varchar(40)", berlin, berlin},
		{"text", zulu, zulu},
	}
}

func mariadbNumbers() []written {
	return []written{
		{"double", `0.1`, `0.1`},
		{"decimal(20,4)", `"12.5000"`, `"12.5000"`},
		{"decimal(40,3)", `123456789012345678901234567890.123`, `"123456789012345678901234567890.123"`},
		{"bigint", `-9223372036854775808`, `"-9223372036854775808"`},
		{"bigint unsigned", `18446744073709551615`, `"18446744073709551615"`},
		{"int", `1e3`, `1000`},
	}
}
