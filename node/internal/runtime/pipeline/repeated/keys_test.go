package repeated

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// listOf parses the elements of a JSON array.
func listOf(elements string) []any {
	return value.AsList(new(value.Parser).ParseValid("[" + elements + "]"))
}

func TestRepeatedKeys(t *testing.T) {
	s := &seenKeys{}
	for _, c := range []struct{ scope, rows, want string }{
		{"0", `{"a":1,"b":2,"v":1},{"a":1,"b":2,"v":1},{"a":12,"b":"","v":2},{"a":1,"b":2,"v":2}`, "[3]"},
		{"0", `{"a":1,"b":2,"v":2},{"a":12,"b":"","v":3}`, "[1]"},
		{"1", `{"a":1,"b":2,"v":9}`, "[]"},
		{"2", `{"v":{"a":"}"},"\u0061":[1],"b":"\""},{"v":{"a":"]"},"\u0061":[2],"b":"\""},{"v":0,"\u0061":[1],"b":"\""}`, "[2]"},
	} {
		got := s.compare(c.scope, []string{"a", "b"}, results{rows: listOf(c.rows)}, nil)
		if fmt.Sprint(got) != "{"+c.want+" []}" {
			t.Errorf("%s: got %v; want %s", c.rows, got, c.want)
		}
	}
}

func TestCollidingKeys(t *testing.T) {
	const rows = `{"a":"1","v":1},{"a":"1","v":2},{"a":"1","v":1}`
	for sources, want := range map[string]string{
		`"1","1 ","1"`:                    "{[] [1]}",
		`"01",1,"1"`:                      "{[] [1 2]}",
		`1,"1",{"@unit":"x","#text":"1"}`: "{[1 2] []}",
		`["1","x"],[1,"x"],["1","x "]`:    "{[1] [2]}",
	} {
		got := new(seenKeys).compare("0", []string{"a"}, results{listOf(rows), listOf(sources)}, nil)
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v; want %s", sources, got, want)
		}
	}
}

func TestCollationAppliesToItsColumn(t *testing.T) {
	collation := &pipeline.KeyCollation{Columns: []string{"a", "b"}, Equal: [][][2]string{{}, {{"US", "us"}, {"Ü", "ü"}, {"ü", "u"}, {"ß", "ss"}}}}
	for rows, want := range map[string]string{
		`{"a":1,"b":"u"},{"b":"Ü","a":1}`:       "{[] [1]}",
		`{"a":1,"b":"SS"},{"a":1,"b":"ß"}`:      "{[] [1]}",
		`{"a":"u","b":"x"},{"a":"U","b":"x"}`:   "{[] []}",
		`{"a":1,"b":"a"},{"a":1,"b":"ä"}`:       "{[] []}",
		`{"a":1,"b":"ü"},{"a":1,"b":"ü","v":2}`: "{[1] []}",
	} {
		got := new(seenKeys).compare("0", nil, results{rows: listOf(rows)}, collation)
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v; want %s", rows, got, want)
		}
	}
}
