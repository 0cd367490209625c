package openapi_test

import (
	"fmt"
	"strings"
	"testing"
)

// withBody returns a document whose operation createOrder accepts the schema A.
func withBody(schemas string) string {
	return `openapi: 3.1.0
paths:
  /a/{id}:
    post:
      operationId: createOrder
      parameters: [{name: id, in: path, schema: {type: integer}}, {name: tags, in: query, schema: {items: {}}}]
      requestBody: {content: {application/json: {schema: ` + ref("A") + `}}}
components: {schemas: {` + schemas + `}}`
}

// fanOut returns the schemas A, A1 to A10, each of which has ten properties of the next one.
func fanOut(last string) string {
	var b strings.Builder
	name := "A"
	for level := 1; level <= 10; level++ {
		next := fmt.Sprint("A", level)
		b.WriteString(name + ": {properties: {")
		for i := range 10 {
			fmt.Fprintf(&b, "p%d: %s, ", i, ref(next))
		}
		b.WriteString("}}, ")
		name = next
	}
	return b.String() + name + ": " + last
}

func TestRequestFields(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ schemas, want string }{
		"required first": {
			`A: {required: [z, r], properties: {a: {type: string, format: date}, r: {readOnly: true}, z: {maxLength: 3, enum: [x, 1]}}}`,
			"{[body z] text true 3 [x 1]} {[body a] date false 0 []}",
		},
		"optional parent": {`A: {properties: {a: {required: [b], properties: {b: {type: boolean}}}}}`, "{[body a b] boolean false 0 []}"},
		"list":            {`A: {items: {required: [a], properties: {a: {type: ["null", number]}}}}`, "{[body 0 a] decimal true 0 []}"},
		"allOf":           {`A: {required: [a], allOf: [` + ref("B") + `]}, B: {properties: {a: {}}}`, "{[body a] text true 0 []}"},
		"alternatives":    {`A: {oneOf: [{required: [a], properties: {a: {}}}, {properties: {b: {}}}]}`, "{[body a] text false 0 []} {[body b] text false 0 []}"},
		"nullable":        {`A: {anyOf: [{type: "null"}, {required: [a], properties: {a: {}}}]}`, "{[body a] text true 0 []}"},
		"recursion":       {`A: {allOf: [` + ref("A") + `], properties: {a: {}, map: {type: object}, parent: ` + ref("A") + `}}`, "{[body a] text false 0 []}"},
	} {
		got, err := generate(withBody(c.schemas), "createOrder")
		if want := "[{[path id] integer true 0 []} " + c.want + "]"; err != nil || fmt.Sprint(got.Fields) != want || got.MoreFields {
			t.Errorf("%s:\ngot  %v, %v\nwant %s", name, got.Fields, err, want)
		}
	}
}

func TestRequestFieldLimits(t *testing.T) {
	t.Parallel()
	if _, err := generate(withBody("A: {}"), "other"); err == nil || !strings.Contains(err.Error(), `no operation "other"`) {
		t.Errorf("unknown operation: %v", err)
	}
	if got, err := generate(withBody(fanOut("{}")), "createOrder"); err != nil || !got.MoreFields {
		t.Errorf("10^10 optional fields: got more %t, %v; want more", got.MoreFields, err)
	}
	required := strings.ReplaceAll(fanOut("{}"), "{properties:", "{required: [p0, p1], properties:")
	if _, err := generate(withBody(required), "createOrder"); err == nil || !strings.Contains(err.Error(), "more than 300 fields") {
		t.Errorf("1,024 required fields: %v", err)
	}
	wide := strings.Replace(fanOut("{}"), "A3: {properties:", "A3: {x-unused:", 1)
	if got, err := generate(withBody(wide), "createOrder"); err != nil || len(got.Fields) != 300 || !got.MoreFields {
		t.Errorf("1,000 fields: got %d, more %t, %v; want 300 and more", len(got.Fields), got.MoreFields, err)
	}
}
