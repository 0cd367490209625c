package columns

import "testing"

func TestMayChange(t *testing.T) {
	for _, c := range []struct {
		driver, wide, narrow string
		changes              bool
	}{
		{"postgres", "numeric(10,2)", "numeric(10,1)", true},
		{"postgres", "numeric", "numeric(10,2)", true},
		{"postgres", "numeric", "integer", true},
		{"postgres", "double precision", "real", true},
		{"postgres", "text", "integer", true},
		{"postgres", "timestamp", "timestamp(0) without time zone", true},
		{"postgres", "timestamp", "date", true},
		{"postgres", "timestamptz", "timestamp with time zone", false},
		{"postgres", "text", "varchar(3)", false},
		{"postgres", "bigint", "integer", false},
		{"mysql", "text", "varchar(3)", true},
		{"mysql", "bigint", "int(11)", true},
		{"mysql", "enum('a','b')", "enum('a')", true},
		{"mysql", "decimal(12,2)", "decimal(10,2)", true},
		{"sqlite", "TEXT", "NUMERIC", true},
	} {
		if got := MayChange(c.driver, c.wide, c.narrow); got != c.changes {
			t.Errorf("%+v: got %v", c, got)
		}
		if MayChange(c.driver, c.narrow, c.wide) || MayChange(c.driver, c.narrow, c.narrow) {
			t.Errorf("%+v: a wider or equal column is reported", c)
		}
	}
	if !MayChange("postgres", "timestamp", "timestamptz") || !MayChange("postgres", "numeric(10,2)", "money") {
		t.Error("a type that interprets the text differently is not reported")
	}
}
