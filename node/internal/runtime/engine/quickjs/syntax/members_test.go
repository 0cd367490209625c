package syntax

import (
	"fmt"
	"testing"
)

func TestMembers(t *testing.T) {
	for code, want := range map[string]string{
		`record.a.b + record?.['c d']!.trim()`:          "[[a b] [c d trim]]",
		"`${record.größe}: no record` // record.x":      "[[größe]]",
		`record.$rows.map((record: any) => record.qty)`: "[[$rows map]]",
		`JSON.stringify(record) + record[meta.key]`:     "[[] []]",
		`meta.record + item.a`:                          "[]",
	} {
		if got := fmt.Sprint(Members(code, "record")); got != want {
			t.Errorf("%s: got %s, want %s", code, got, want)
		}
	}
}
