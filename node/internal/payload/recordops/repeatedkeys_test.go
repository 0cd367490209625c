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
