package generate

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	filenotation "signalbox.internal/node/internal/payload/notation"
)

// Notations returns the columns that an integration checks in each file before it writes anything.
func Notations(m model.Model) []filenotation.Column {
	g := newGenerator(m)
	g.compile()
	return g.checkedColumns(nil)
}

func TestNotations(t *testing.T) {
	const start = `source: {channel: {transport: file, connection: in}, format: csv, decimal: comma, date_format: dd/MM/yyyy}
steps: [{name: copy, compute: a}]
targets: {name: t, connection: api, http: {method: POST}, fields: [`
	const number = "[{[a] comma []}]"
	for fields, want := range map[string]string{
		"{to: json.x, value: a}":                                                                                   "[]",
		"{to: json.x, value: a, type: integer}":                                                                    number,
		"{to: json.x, value: a, type: date}":                                                                       "[{[a] dd/MM/yyyy []}]",
		"{to: json.x, value: {from: a, read: point}, type: decimal}":                                               "[{[a] point []}]",
		"{to: json.x, value: $copy, type: decimal}":                                                                number,
		"{to: json.x, value: {op: abs, args: a}, type: decimal}":                                                   number,
		"{to: json.x, value: {op: first, args: [a, b]}, type: decimal}":                                            "[{[a] comma []} {[b] comma []}]",
		`{to: json.x, value: {template: "{a}", read: comma}, type: decimal}`:                                       number,
		`{to: json.x, value: {template: "{a},{b}"}, type: decimal}`:                                                "[]",
		"{to: json.x, value: {op: replace, args: [a, {constant: EUR}]}, type: decimal}":                            "[{[a] comma [{{0 false  0} EUR   }]}]",
		`{to: json.x, value: {op: replace, args: [a, {constant: "."}, {constant: ","}]}, type: decimal}`:           "[{[a] comma [{{0 false  0} . ,  }]}]",
		"{to: json.x, value: a, type: decimal}, {to: json.y, value: {from: a, read: point}, type: decimal}":        "[]",
		`{to: json.x, value: {template: "{a}/2027"}, type: date}`:                                                  "[{[a] dd/MM/yyyy [{{0 false  0}    /2027}]}]",
		"{to: json.x, value: {op: replace, args: [a, b]}, type: decimal}":                                          "[]",
		`{to: json.x, value: {op: split, args: [a, {constant: "/"}, -1]}, type: decimal}`:                          "[{[a] comma [{{-1 true / 0}    }]}]",
		`{to: json.x, value: {op: split, args: [a, {constant: "/"}, b]}, type: decimal}`:                           "[{[b] comma []}]",
		"{to: json.x, value: {op: substring, args: [a, 3]}, type: decimal}":                                        "[{[a] comma [{{3 false  0}    }]}]",
		"{to: json.x, value: a, type: date}, {to: json.y, value: {op: substring, args: [a, 7, 4]}, type: integer}": "[{[a] dd/MM/yyyy []} {[a] comma [{{7 false  4}    }]}]",
	} {
		m := mustParse(t, "name: a\n"+start+fields+"]}")
		if got := fmt.Sprint(Notations(m)); got != want || !Valid(Validate(m)) {
			t.Errorf("%s: got %s, %v; want %s", fields, got, Validate(m), want)
		}
	}
}
