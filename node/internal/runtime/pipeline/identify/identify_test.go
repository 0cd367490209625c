package identify

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// releasedForm is the canonical form as earlier releases compute it.
func releasedForm(value string, depth int) string {
	if value == "" || depth == maxScanDepth || value[0] != '{' && value[0] != '[' {
		return value
	}
	var fields [][2]string
	for name, element := range gjson.Parse(value).ForEach {
		fields = append(fields, [2]string{name.Raw, element.Raw})
	}
	if value[0] == '{' {
		slices.SortFunc(fields, func(a, b [2]string) int { return strings.Compare(a[0], b[0]) })
	}
	var out strings.Builder
	for _, field := range fields {
		out.WriteString(field[0] + releasedForm(field[1], depth+1) + ",")
	}
	return value[:1] + out.String() + ")"
}

func FuzzCanonicalForm(f *testing.F) {
	var repeatedNames []string // enough for an unstable sort
	for i := range 40 {
		repeatedNames = append(repeatedNames, fmt.Sprintf(`"%d":%d`, i*7%5, i))
	}
	seeds := []string{
		`{"b":1,"a":"x","c":null}`, `{"c":true,"b":-1.5e+3,"a":""}`, `{"a":1,"a":2,"a":3}`, `{"a":1,"a b":2,"":3}`, `{}`, `[]`, `7`, `"a"`, ` {"b":1,"a":2}`,
		"{ \"b\" : [ 1 , { \"z\" : false , \"y\" : [ ] } ] ,\n\t\"a\" : 2\r} ", `{"b\\":"\\\"}","\u0061":"]\\","ü":"a,b:c"}`, `[{"2":"x","10":["a",""]},{"10":1,"2":2}]`,
		strings.Repeat(`{"b":0,"a":[`, 9) + `{"y": "}", "x":1}` + strings.Repeat("]}", 9), "{" + strings.Join(repeatedNames, ",") + "}", `{"a":"\`, `[{"a"`, `{]`,
	}
	for i, seed := range seeds {
		f.Add(seeds[max(i-1, 0)], seed)
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		var c TextForm
		var parser value.Parser
		for _, text := range []string{first, second, second} {
			got, want := string(c.Append(nil, text)), releasedForm(text, 0)
			if !json.Valid([]byte(text)) {
				continue
			}
			if got != want {
				t.Errorf("%s: got %s; want %s", text, got, want)
			}
			if v, members := parser.ParseMembers(text); members != nil && text[0] == '{' {
				if got := string(c.AppendMembers(nil, value.AsObject(v).Shape(), members)); got != want {
					t.Errorf("the members of %s: got %s; want %s", text, got, want)
				}
			}
		}
	})
}

func TestIDsAreThoseOfEarlierReleases(t *testing.T) {
	c := NewCounter(nil)
	check := func(values, want string) {
		t.Helper()
		got, err := c.Values("s", value.AsList(new(value.Parser).ParseValid("["+values+"]")))
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, %v; want %s", values, got, err, want)
		}
	}
	check(`{"b":1,"a":"x"},7,{"a":"x","b":1},{"b":1,"a":"x"}`, "[uajbxAtC-Wo ggyKhahZJ6w uajbxAtC-Ws uajbxAtC-Ww]")
	for i := uint64(0); c.seen.Len() < maxCounted-1; i++ {
		c.occurrence(i * 0x9e3779b97f4a7c15)
	}
	check(`"last","beyond","beyond","last",7`, "[q6g-15JjGTc zvR_J2rxmp8 zvR_J2rxmqA q6g-15JjGTg ggyKhahZJ60]")
}
