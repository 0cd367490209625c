package integration_test

import (
	"encoding/json"
	"fmt"
	"math/big"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"
)

// columnType has values in plain notation, separated by |.
type columnType struct {
	declared, kind string
	valid          string // must be stored
	edges          string // may be rejected, like the generated values
	selected       string // SQL that returns the column @ as comparable text, if its own text is not
}

const (
	int64Range  = "-9223372036854775808|9223372036854775807"
	someUUID    = "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11"
	someTimes   = "2027-07-15T00:30:00|2027-07-14T22:30:00Z|2027-10-31T02:30:00"
	edgeTimes   = "2027-03-28T02:30:00|2027-10-31T01:30:00Z|1880-01-01T12:00:00|9999-12-31T23:30:00Z|2027-12-31T23:59:59.9999999"
	numericText = "01067|+49351|1.10|1e3"
)

var commonTypes = []columnType{
	{"smallint", "number", "-32768|32767", "32768|1.5", ""},
	{"integer", "number", "2147483647|12.0", "-2147483649", ""},
	{"bigint", "number", int64Range, "9223372036854775808", ""},
	{"decimal(12,2)", "number", "12.5|-9999999999.99|1249.500", "1.005|10000000000", ""},
	{"decimal(3,3)", "number", "0.999", "1", ""},
	{"decimal(38,10)", "number", "0.0000000001", "1234567890123456789.0123456789", ""},
	{"double precision", "number", "0.1|123456789012.345", "0.30000000000000004|9007199254740993", ""},
	{"boolean", "boolean", "true|false", "2|maybe", ""},
	{"char(5)", "text", "a|01067", "abcdef", ""},
	{"varchar(3)", "text", "😀äß", "abcd", ""},
	{"text", "text", numericText + "|NULL|2027-07-15T00:30:00+02:00", "", ""},
	{"date", "time", "2028-02-29|9999-12-31", "2027-02-29|0000-00-00|2027-03-01T10:00:00", ""},
	{"time(3)", "time", "23:59:59.999", "23:59:59.9999|25:00:00", ""},
	{"uuid", "token", someUUID, "12345678123412341234123456789012", ""},
}

var ownTypes = map[string][]columnType{
	"postgres": {
		{"money", "number", "12.50|-1250", "0.005|92233720368547758.08", "@::numeric"},
		{"numeric", "number", "1.10|123456789012345678901234567890.5", "", ""},
		{"numeric(3,-2)", "number", "99900", "150", ""},
		{"real", "number", "81.5|12345.67", "16777217|0.123456789", ""},
		{"timestamp", "time", someTimes, edgeTimes, ""},
		{"timestamp(0)", "time", someTimes, edgeTimes, ""},
		{"timestamptz", "time", someTimes, edgeTimes, ""},
		{"json", "json", `{"a":[1,"x"]}`, "", ""},
		{"jsonb", "json", "[12345678901234567890]", "", ""},
		{"bytea", "text", `\x41`, "", "convert_from(@, 'UTF8')"},
		{"name", "text", "a", strings.Repeat("ä", 32), ""},
		{`"char"`, "text", "a", "ab|ä", ""},
		{"bit varying(4)", "text", "0101", "xF", ""},
		{"mood", "token", "ok", "OK", ""},
		{"amount", "number", "12.50", "1.005", ""},
	},
	"mysql": {
		{"tinyint", "number", "-128", "128", ""},
		{"mediumint unsigned", "number", "16777215", "-1|16777216", ""},
		{"bigint unsigned", "number", "18446744073709551615", "18446744073709551616", ""},
		{"decimal(5,2) unsigned", "number", "0.5", "-1", ""},
		{"float", "number", "81.5", "12345.67", ""},
		{"float(10,4)", "number", "81.5", "1.00005|99999.9|9999.99", ""},
		{"double(30,20)", "number", "81.5", "0.1|1234.56|-0.088329", ""},
		{"bit(1)", "boolean", "true|false", "", "@ + 0"},
		{"bit(10)", "number", "1|1023", "1024", "@ + 0"},
		{"year", "number", "2027", "27|0|2156", ""},
		{"datetime", "time", someTimes, edgeTimes, ""},
		{"datetime(6)", "time", someTimes, edgeTimes, ""},
		{"timestamp(3) null", "time", someTimes, edgeTimes, "concat(@, 'Z')"},
		{"enum('Ok','it''s','5')", "token", "ok|it's|5", "1", ""},
		{"set('a','b')", "token", "b,a", "a,c|3", ""},
		{"json", "text", `{"a": 1}`, "", ""},
		{"tinytext", "text", "a", strings.Repeat("ä", 128), ""},
		{"varbinary(4)", "text", "😀", "äöü", ""},
		{"blob", "text", `\0`, "", ""},
	},
	"sqlite": {
		{"numeric", "number", "1.10|" + int64Range, "9223372036854775808|0.12345678901234567", ""},
		{"real", "number", "81.5", int64Range, ""},
		{"timestamp", "time", someTimes, edgeTimes, ""},
		{"json", "json", `{"a":1}`, "", ""},
		{"string", "text", "a|12", numericText, ""},
		{"blob", "text", numericText, "", ""},
		{"", "text", numericText, "", ""},
	},
}

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomText(r *rand.Rand, alphabet string, length int) string {
	text := make([]rune, length)
	for i := range text {
		text[i] = pick(r, []rune(alphabet)...)
	}
	return string(text)
}

func (c columnType) generate(r *rand.Rand) string {
	const digits = "001234567899"
	fraction := strings.TrimSuffix("."+randomText(r, digits, pick(r, 0, 0, 0, 1, 2, 3, 6, 9)), ".")
	switch c.kind {
	case "number":
		whole, _ := new(big.Int).SetString(randomText(r, digits, 1+r.IntN(pick(r, 3, 8, 21))), 10)
		return pick(r, "", "-") + whole.String() + fraction
	case "boolean":
		return pick(r, "true", "false", "1", "0")
	case "json":
		return fmt.Sprintf(`{"k":[%d,%q]}`, r.Uint64(), randomText(r, `a"\ä`, 3))
	case "time":
		const spring, autumn = 1806195600, 1824944400 // the clocks change in 2027
		at := time.Unix(pick(r, spring, autumn, r.Int64N(6e9)-3e9)+r.Int64N(20_000)-10_000, 0).UTC()
		switch c.declared {
		case "date":
			return at.Format(time.DateOnly)
		case "time(3)":
			return at.Format(time.TimeOnly) + fraction
		}
		return at.Format("2006-01-02T15:04:05") + fraction + pick(r, "", "", "Z", "-03:30")
	}
	return strings.TrimSpace(randomText(r, `aZ019 .,;"'\<&%?:=^ä€😀`, r.IntN(7)) + pick(r, "x", "0"))
}

// same compares two texts by value, independently of the code under test.
func (c columnType) same(a, b string, zone *time.Location) bool {
	var x, y any
	switch c.kind {
	case "number":
		first, _ := new(big.Rat).SetString(a)
		second, _ := new(big.Rat).SetString(b)
		return first != nil && second != nil && first.Cmp(second) == 0
	case "boolean":
		digit := strings.NewReplacer("true", "1", "false", "0")
		return digit.Replace(a) == digit.Replace(b)
	case "token":
		parts := func(text string) []string {
			return slices.Sorted(strings.SplitSeq(strings.ToLower(strings.ReplaceAll(text, "-", "")), ","))
		}
		return slices.Equal(parts(a), parts(b))
	case "json":
		return decodeExact(a, &x) == nil && decodeExact(b, &y) == nil && reflect.DeepEqual(x, y)
	case "time":
		first, second := parseTime(a, zone), parseTime(b, zone)
		if first.Location() == second.Location() {
			return !first.IsZero() && first.Equal(second)
		}
		const wall = "2006-01-02 15:04:05.999999999"
		return first.Format(wall) == second.Format(wall)
	}
	return a == b
}

// parseTime returns an instant in zone, and a local time in UTC.
func parseTime(text string, zone *time.Location) time.Time {
	for _, layout := range []string{time.DateOnly, time.TimeOnly, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07"} {
		if at, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil {
			if strings.Contains(layout, "Z") {
				return at.In(zone)
			}
			return at
		}
	}
	return time.Time{}
}

func decodeExact(text string, into any) error {
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	return d.Decode(into)
}
