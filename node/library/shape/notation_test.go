package shape

import (
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/odb/timezone"
)

var types = map[string]string{
	"int":      `{"type":"integer"}`,
	"number":   `{"type":"number"}`,
	"decimal":  `{"type":"string","format":"decimal","pattern":"^-?[0-9.]+$"}`,
	"int64":    `{"type":"string","format":"int64","pattern":"^-?[0-9]+$"}`,
	"date":     `{"type":"string","format":"date"}`,
	"dateTime": `{"type":"string","format":"date-time"}`,
	"nullable": `{"anyOf":[{"type":"string","format":"date"},{"type":"null"}]}`,
}

// converted returns the JSON of a converted string, or the option and message of its mismatch.
func converted(t *testing.T, n Notation, kind, text string) string {
	t.Helper()
	problem := ""
	value := Of(json.RawMessage(types[kind])).In(n).Convert(text, func(m Mismatch) {
		problem = []string{"", "decimal: ", "dates: ", "zone: "}[m.Option] + m.Message
	})
	if problem != "" {
		return problem
	}
	return encode(t, value)
}

func TestNotations(t *testing.T) {
	t.Parallel()
	dates := func(pattern string) Notation {
		f, err := ParseDateFormat(pattern)
		if err != nil {
			t.Fatal(err)
		}
		return Notation{Dates: f}
	}
	plain, semicolons, comma, point := Notation{}, Notation{CommaLikely: true}, Notation{Decimal: ','}, Notation{Decimal: '.', CommaLikely: true}
	zone, err := timezone.Load("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	berlin := Notation{Zone: zone}
	const timed = " has a time of day or a UTC offset; expected a date such as 2026-11-23; to accept it, declare the field as a date and time"
	const ambiguous = " is ambiguous: the mark can be a thousands separator or a decimal mark"
	for _, tc := range []struct {
		n                Notation
		kind, text, want string
	}{
		{plain, "int", "12.000", "12"},
		{semicolons, "int", "12.000", `decimal: "12.000"` + ambiguous},
		{semicolons, "int", "12.0", "12"},
		{semicolons, "decimal", "1.250", `decimal: "1.250"` + ambiguous},
		{semicolons, "number", "-1.250", `decimal: "-1.250"` + ambiguous},
		{semicolons, "decimal", "12.50", `"12.50"`},
		{semicolons, "decimal", "0.125", `"0.125"`},
		{semicolons, "decimal", "1234.567", `"1234.567"`},
		{semicolons, "number", "1.2505", "1.2505"},
		{plain, "decimal", "1.250", `"1.250"`},
		{point, "decimal", "1.250", `"1.250"`},
		{comma, "decimal", "1.250", `"1250"`},
		{plain, "int64", "12.000", `decimal: "12.000"` + ambiguous},
		{plain, "int64", "1.23457E+18", `"1.23457E+18" is not an integer such as 1249`},
		{plain, "number", "1,250", `decimal: "1,250"` + ambiguous},
		{plain, "int", "-007", "-7"},
		{plain, "int", "", "is empty; expected an integer such as 1249"},
		{plain, "decimal", "007.50", `"7.50"`},
		{plain, "decimal", "1E-05", `"0.00001"`},
		{plain, "decimal", "1e999", `"1e999" is not a number such as 1249.50`},
		{plain, "decimal", "12,50", `decimal: "12,50" has a decimal comma; expected a number such as 1249.50`},
		{plain, "decimal", "1,249.50", `decimal: "1,249.50" is not a number such as 1249.50`},
		{plain, "decimal", "12 EUR", `"12 EUR" is not a number such as 1249.50`},
		{comma, "int", "12.000", "12000"},
		{comma, "int", "12,00", "12"},
		{comma, "int64", "1.234.567.890.123.456.789", `"1234567890123456789"`},
		{comma, "decimal", "1\u202f249,50-", `"-1249.50"`},
		{comma, "number", "\u22121,5E3", "-1.5E3"},
		{comma, "decimal", "12.50", `decimal: "12.50" is not a number such as 1.249,50`},
		{comma, "decimal", "0.500", `decimal: "0.500" is not a number such as 1.249,50`},
		{comma, "decimal", "1.234 567", `"1.234 567" is not a number such as 1.249,50`},
		{point, "int", "12.000", "12"},
		{point, "decimal", "1'249.50", `"1249.50"`},
		{point, "decimal", "12,50", `decimal: "12,50" is not a number such as 1,249.50`},
		{plain, "date", " 2026-3-4 ", `"2026-03-04"`},
		{plain, "date", "2026-02-30", `"2026-02-30" is not a date such as 2026-11-23`},
		{plain, "date", "01/02/2026", `dates: "01/02/2026" is not a date such as 2026-11-23`},
		{plain, "nullable", "", "null"},
		{dates("dd/MM/yyyy"), "date", "1/02/2026", `"2026-02-01"`},
		{dates("MM/DD/YYYY"), "nullable", "01/02/2026", `"2026-01-02"`},
		{dates("MM/dd/yyyy"), "date", "23/11/2026", `dates: "23/11/2026" is not a date such as 11/23/2026`},
		{dates("dd.MM.yyyy"), "date", "2026-03-04", `"2026-03-04"`},
		{dates("dd.MM.yyyy"), "date", "04.03.26", `dates: "04.03.26" is not a date such as 23.11.2026`},
		{dates("dd-MMM-yy"), "date", "23-NOV-26", `"2026-11-23"`},
		{dates("yyyyMMdd"), "date", "20260304", `"2026-03-04"`},
		{plain, "dateTime", "2026-03-04t10:00:00.120z", `"2026-03-04t10:00:00.120z"`},
		{plain, "dateTime", "2026-12-31T23:59:60-00:00", `"2026-12-31T23:59:60-00:00"`},
		{plain, "dateTime", "2026-03-04 10:00:00+01:00", `"2026-03-04T10:00:00+01:00"`},
		{plain, "dateTime", "2026-03-04 10:00:00.5+01", `"2026-03-04T10:00:00.5+01:00"`},
		{plain, "dateTime", "2026-03-04T10:00+0530", `"2026-03-04T10:00:00+05:30"`},
		{plain, "dateTime", "2026-03-04T10:00:00", `zone: "2026-03-04T10:00:00" has no UTC offset; expected a date and time such as 2026-11-23 10:00:00+01:00`},
		{plain, "date", "2027-03-04T00:00:00", `"2027-03-04"`},
		{plain, "date", "2027-03-04 00:00:00.000", `"2027-03-04"`},
		{dates("M/d/yyyy"), "date", "3/4/2027 12:00:00 AM", `"2027-03-04"`},
		{plain, "date", "2027-03-04T00:00:00.001", `"2027-03-04T00:00:00.001"` + timed},
		{plain, "date", "2027-03-04T10:00:00", `"2027-03-04T10:00:00"` + timed},
		{plain, "date", "2027-03-04T00:00:00Z", `"2027-03-04T00:00:00Z"` + timed},
		{berlin, "dateTime", "2027-03-04T08:30:00", `"2027-03-04T08:30:00+01:00"`},
		{berlin, "dateTime", "2027-07-04 08:30:00.25", `"2027-07-04T08:30:00.25+02:00"`},
		{berlin, "dateTime", "2027-07-04", `"2027-07-04T00:00:00+02:00"`},
		{berlin, "dateTime", "2027-07-04 08:30-05:00", `"2027-07-04T08:30:00-05:00"`},
		{berlin, "dateTime", "2027-03-28 02:30", `"2027-03-28T03:30:00+02:00"`},
		{berlin, "dateTime", "2027-10-31 02:30", `"2027-10-31T02:30:00+02:00"`},
		{berlin, "dateTime", "1890-01-01 12:00", `"1890-01-01T11:06:32Z"`},
		{berlin, "dateTime", "2027-07-04 25:00", `"2027-07-04 25:00" is not a date and time such as 2026-11-23 10:00:00+01:00`},
		{dates("M/d/yyyy"), "dateTime", "3/4/2026 1:05 pm UTC", `"2026-03-04T13:05:00Z"`},
	} {
		if got := converted(t, tc.n, tc.kind, tc.text); got != tc.want {
			t.Errorf("%+v, %s %q:\ngot  %s\nwant %s", tc.n, tc.kind, tc.text, got, tc.want)
		}
	}
}

func TestGroupedNumbersKeepTheirDigits(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		whole, fraction := strconv.FormatUint(r.Uint64()>>r.IntN(64), 10), strconv.Itoa(r.IntN(10000))
		marks := [][2]string{{",", "."}, {",", " "}, {",", "\u00a0"}, {",", ""}, {".", ","}, {".", "'"}}[r.IntN(6)]
		text := whole
		for at := len(whole) - 3; at > 0; at -= 3 {
			text = text[:at] + marks[1] + text[at:]
		}
		text = "-" + text + marks[0] + fraction
		if got, want := converted(t, Notation{Decimal: marks[0][0]}, "decimal", text), `"-`+whole+"."+fraction+`"`; got != want {
			t.Fatalf("%q: got %s, want %s", text, got, want)
		}
	}
}

func FuzzNotation(f *testing.F) {
	f.Add("1.249,50", "dd.MM.yyyy", true)
	f.Add("3/4/26 1:05 PM +01", "M/d/yy", false)
	f.Fuzz(func(t *testing.T, text, pattern string, comma bool) {
		n := Notation{}
		n.Dates, _ = ParseDateFormat(pattern)
		if comma {
			n.Decimal = ','
		}
		for kind := range types {
			got := converted(t, n, kind, text)
			if kind == "number" && !strings.Contains(got, " ") && !json.Valid([]byte(got)) {
				t.Errorf("%q became %s", text, got)
			}
		}
	})
}
