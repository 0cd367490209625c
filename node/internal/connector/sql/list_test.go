package sql

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func listOf(n int) list {
	values := make(list, n)
	for i := range values {
		values[i] = int64(i)
	}
	return values
}

func TestOracleLists(t *testing.T) {
	t.Parallel()
	s := &link{name: "db", spec: &odb.OutgoingSpec{Driver: "oracle"}, dialect: oracleDialect()}
	for size, want := range map[int]string{
		0:    "select 1 from t where a NOT IN (SELECT NULL FROM DUAL WHERE 1 = 0) and b = :1 [x]",
		3:    "select 1 from t where a NOT IN (:1,:2,:3,:4) and b = :5 [0 1 2 2 x]",
		600:  ",:1000) and b = :1001 [0 1 ",
		1000: " 998 999 x]",
		1001: "the list :l has 1001 values, but oracle allows at most 1000",
	} {
		b, err := s.bind(statement{SQL: "select 1 from t where a not in (:l) and b = :b", Params: map[string]any{"l": listOf(size), "b": "x"}})
		if got := fmt.Sprint(b.text, " ", b.values, err); !strings.Contains(got, want) {
			t.Errorf("%d values: %.200s, want %s", size, got, want)
		}
	}
}

// Lists of many lengths share few statements, and keep their values in order.
func TestListsShareStatements(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	for name, d := range dialects() {
		s, texts := &link{spec: &odb.OutgoingSpec{Driver: name}, dialect: d}, map[string]bool{}
		for range 100 {
			values := listOf(1 + random.IntN(256))
			b, err := s.bind(statement{SQL: "select 1 where a in (:l)", Params: map[string]any{"l": values}})
			if err != nil || len(b.values) < len(values) {
				t.Fatalf("%s: %d of %d values, %v", name, len(b.values), len(values), err)
			}
			for i, v := range b.values {
				if want := min(i, len(values)-1); fmt.Sprint(v) != fmt.Sprint(want) {
					t.Fatalf("%s: value %d is %v, want %d", name, i, v, want)
				}
			}
			texts[b.text] = true
		}
		if len(texts) > 9 {
			t.Errorf("%s: %d different statements", name, len(texts))
		}
	}
}

func FuzzLists(f *testing.F) {
	for _, seed := range []string{"select a in (:l)", "a not/**/in(:l)or':l'", "in (:l", ":l)", "x in (:l) and y in (:l)$1"} {
		f.Add(seed, uint8(3))
	}
	f.Fuzz(func(t *testing.T, text string, size uint8) {
		for name, d := range dialects() {
			s := &link{spec: &odb.OutgoingSpec{Driver: name}, dialect: d}
			b, err := s.bind(statement{SQL: text, Params: map[string]any{"l": listOf(int(size))}})
			if err == nil && len(b.values) < int(size) {
				t.Errorf("%s: %q has %d of %d values", name, b.text, len(b.values), size)
			}
		}
	})
}

// The reader of rows agrees with encoding/json.
func FuzzParamRows(f *testing.F) {
	for _, seed := range []string{
		`[]`, ` [ { "b" : -1.5e3 , "a" : "é\"\\\ud800" } , {"a":null,"b":true} ] `, `[{"\u0061":{"base64":"AA=="},"b":9007199254740993}]`,
		`[{"a":[{"x":"]"}],"b":1}]`, `[{"a":1}]`, `[1]`, "[{\"a\":\"\xff\",\"b\":1E2}]",
	} {
		f.Add([]byte(seed))
	}
	columns := paramColumns{names: []string{"a", "b"}, index: map[string]int{"a": 0, "b": 1}}
	f.Fuzz(func(t *testing.T, text []byte) {
		if !json.Valid(text) || bytes.TrimSpace(text)[0] != '[' {
			return
		}
		got, err := readParamRows(text, columns)
		if err != nil {
			return
		}
		var rows []map[string]json.RawMessage
		if err := json.Unmarshal(text, &rows); err != nil || len(rows) != got.count {
			t.Fatalf("%s: read %d rows, want %d, %v", text, got.count, len(rows), err)
		}
		for i, row := range rows {
			want, err := paramsFromJSON(row)
			if err != nil || len(want) != 2 || !reflect.DeepEqual(got.row(i), []any{want["a"], want["b"]}) {
				t.Errorf("%s: row %d is %#v, want %#v, %v", text, i, got.row(i), want, err)
			}
		}
	})
}
