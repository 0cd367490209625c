package records

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/ordered"
)

func TestTextRowsEqualObjects(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	fields := []string{"", " a ", "ü", `"b,""c"""`, "\"two\r\nlines\"", "\\\x01", "\xff", "x,", `"stray`, strings.Repeat("y", blockBytes/8)}
	pick := func() string { return fields[random.IntN(len(fields))] }
	var text strings.Builder
	text.WriteString("id,\"a \"\"name\"\"\",größe,\n")
	for i := range 1000 {
		fmt.Fprintf(&text, "%d,%s,%s\n", i, pick(), pick())
	}
	for _, trim := range []bool{false, true} {
		read := func(textRows bool) (all []Record) {
			r, err := ReadCSV(strings.NewReader(text.String()), Options{CSV: library.CSVOptions{Delimiter: ',', Charset: "utf-8", Trim: trim}, textRows: textRows})
			if err != nil {
				t.Fatal(err)
			}
			for record, err := r.Next(); err == nil; record, err = r.Next() {
				all = append(all, record)
			}
			return all
		}
		got, want := read(true), read(false) // whole, so that a row that a later one overwrites is noticed
		if len(got) != len(want) || len(want) < 900 {
			t.Fatalf("read %d text rows and %d objects", len(got), len(want))
		}
		for i := range want {
			compareTextRow(t, got[i], want[i])
		}
	}
}

func compareTextRow(t *testing.T, got, want Record) {
	t.Helper()
	if want.Err == nil {
		row := got.Value.(*TextRow)
		object, err := ordered.Append(nil, row.Object(), 0)
		wanted, wantedErr := ordered.Append(nil, want.Value, 0)
		if direct := row.AppendJSON(nil); cmp.Or(err, wantedErr) != nil || string(direct) != string(wanted) || string(object) != string(wanted) {
			t.Fatalf("line %d is %.200s, and %.200s as an object; want %.200s", want.Line, direct, object, wanted)
		}
		got.Value, want.Value = nil, nil
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("got %.200v, want %.200v", got, want)
	}
}
