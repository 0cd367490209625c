package sorting

import (
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestSort(t *testing.T) {
	row := func(values ...any) any { return values }
	numbers := []any{row("a", "10"), row("b", nil), row("c", "9.5"), row("d", "10.0"), row("e", " ")}
	for name, c := range map[string]struct {
		keys []Key
		rows []any
		want string
	}{
		"numbers":    {[]Key{{Type: "decimal"}}, numbers, `["c","a","d","b","e"]`},
		"descending": {[]Key{{Type: "decimal", Descending: true}}, numbers, `["a","d","c","b","e"]`},
		"text":       {[]Key{{Type: "text"}}, numbers, `["a","d","c","b","e"]`},
		"instants": {
			[]Key{{Type: "datetime"}},
			[]any{row("a", "2027-03-01T09:30:00Z"), row("b", "2027-03-01T10:00:00+01:00")},
			`["b","a"]`,
		},
		"second key": {
			[]Key{{Type: "text"}, {Type: "integer", Descending: true}},
			[]any{row("a", "y", "1"), row("b", "x", "2"), row("c", "x", "11")},
			`["c","b","a"]`,
		},
		"no elements": {[]Key{{Type: "text"}}, nil, `[]`},
	} {
		sorted, err := Sort(c.keys, c.rows)
		if got := value.JSON(sorted); err != nil || got != c.want {
			t.Errorf("%s: got %s, %v; want %s", name, got, err, c.want)
		}
	}
}
