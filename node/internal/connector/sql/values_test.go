package sql

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestValuesBindLikeTheirJSON(t *testing.T) {
	columns := paramColumns{names: []string{"b", "a"}, index: map[string]int{"b": 0, "a": 1}}
	rows := []any{"no object", value.Of("a", 1), value.Of("a", 1, "c", 2), value.Of("b", 1, "a", 2, "c", nil), value.Of("b", 1, "a", 2)}
	for _, v := range []any{
		nil, value.Null, true, "", "ü\"\x00", "\xff", "\xed\xa0\x80", value.Date("2027-01-08T10:00:00.000Z"),
		value.Number("-7"), value.Number("1.5"), value.Number("1e+21"), value.Number("12345678901234567890"),
		value.Of("base64", "AP8="), value.Of("x", 1),
		[]any{"x"},
	} {
		rows = append(rows, value.Of("a", "first", "b", v))
	}
	for _, row := range rows {
		objects := []any{value.Of("a", 1, "b", 2), row}
		got, gotErr := paramRowsOf(objects, columns)
		want, wantErr := readParamRows(value.Append(nil, objects), columns)
		if !reflect.DeepEqual(got, want) || fmt.Sprint(gotErr) != fmt.Sprint(wantErr) {
			t.Errorf("%s: got %#v and %v, want %#v and %v", value.JSON(row), got, gotErr, want, wantErr)
		}
	}
}

func TestStoredValuesAreReadLikeTheirJSON(t *testing.T) {
	for _, stored := range []any{
		nil, false, "ü\n", "\xff",
		[]byte{1},
		json.RawMessage(`{"b":6.30,"1":[null]}`), uint64(math.MaxUint64),
		int64(-maxExact), int64(maxExact + 1), 0.1, 1e21, 1e-7, math.Copysign(0, -1), math.NaN(), math.Inf(-1),
	} {
		got, _ := valueOf(stored)
		want, err := value.Parse(appendValue(nil, stored))
		if err != nil || reflect.TypeOf(got) != reflect.TypeOf(want) || value.JSON(got) != value.JSON(want) {
			t.Errorf("%#v: got %#v, want %#v; %v", stored, got, want, err)
		}
	}
}
