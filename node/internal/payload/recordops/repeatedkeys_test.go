package recordops

import (
	"fmt"
	"testing"

	"github.com/tidwall/gjson"
)

func TestRepeatedKeys(t *testing.T) {
	s := &session{}
	for _, c := range []struct{ scope, rows, want string }{
		{"0", `{"a":1,"b":2,"v":1},{"a":1,"b":2,"v":1},{"a":12,"b":"","v":2},{"a":1,"b":2,"v":2}`, "[3]"},
		{"0", `{"a":1,"b":2,"v":2},{"a":12,"b":"","v":3}`, "[1]"},
		{"1", `{"a":1,"b":2,"v":9}`, "[]"},
		{"2", `{"v":{"a":"}"},"\u0061":[1],"b":"\""},{"v":{"a":"]"},"\u0061":[2],"b":"\""},{"v":0,"\u0061":[1],"b":"\""}`, "[2]"},
	} {
		got, err := s.compareKeys(gjson.Parse(`{"scope":"` + c.scope + `","key":["a","b"],"rows":[` + c.rows + `]}`))
		if err != nil || fmt.Sprint(got) != "{"+c.want+" []}" {
			t.Errorf("%s: got %v, %v; want %s", c.rows, got, err, c.want)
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
		got, err := new(session).compareKeys(gjson.Parse(`{"scope":"0","key":["a"],"rows":[` + rows + `],"sources":[` + sources + `]}`))
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, %v; want %s", sources, got, err, want)
		}
	}
}

func TestCollationAppliesToItsColumn(t *testing.T) {
	const collation = `{"columns":["a","b"],"equal":[[],[["US","us"],["Ü","ü"],["ü","u"],["ß","ss"]]]}`
	for rows, want := range map[string]string{
		`{"a":1,"b":"u"},{"b":"Ü","a":1}`:       "{[] [1]}",
		`{"a":1,"b":"SS"},{"a":1,"b":"ß"}`:      "{[] [1]}",
		`{"a":"u","b":"x"},{"a":"U","b":"x"}`:   "{[] []}",
		`{"a":1,"b":"a"},{"a":1,"b":"ä"}`:       "{[] []}",
		`{"a":1,"b":"ü"},{"a":1,"b":"ü","v":2}`: "{[1] []}",
	} {
		got, err := new(session).compareKeys(gjson.Parse(`{"scope":"0","collation":` + collation + `,"rows":[` + rows + `]}`))
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, %v; want %s", rows, got, err, want)
		}
	}
}
