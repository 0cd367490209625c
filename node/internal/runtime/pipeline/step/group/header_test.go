package group

import (
	"math/rand/v2"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The model knows the meaning of each spelling. A group has the first meaning, and is rejected at the first other one.
func TestHeaderAgreesWithModel(t *testing.T) {
	spellings := []struct{ member, meaning string }{
		{`{}`, ""},
		{`{"a":null}`, ""},
		{`{"a":{"b":" "}}`, ""},
		{`{"a":{"b":null,"c":3}}`, ""},
		{`{"a":[]}`, ""},
		{`{"a":{"b":[]}}`, ""},
		{`{"a":{"b":{}}}`, ""},
		{`{"a":{"b":[{"x":null,"y":""}]}}`, ""},
		{`{"a":{"b":{"@xsi:nil":"true"}}}`, ""},
		{`{"a":{"b":1}}`, "1"},
		{`{"a":{"b":" 1,0"}}`, "1"},
		{`{"a":{"b":{"@unit":"kg","#text":"1"}}}`, "1"},
		{`{"a":{"b":1.5}}`, "1.5"},
		{`{"a":{"b":"1,50"}}`, "1.5"},
		{`{"a":{"b":"n/a"}}`, "n/a"},
		{`{"a":{"b":"n/a "}}`, "n/a"},
		{`{"a":{"b":[{"x":1,"y":2}]}}`, "list"},
		{`{"a":{"b":[{"y":2,"x":1}]}}`, "list"},
	}
	converter := value.Of("name", "toDecimal", "options", value.Of("decimal", "comma"))
	h, err := newHeader([]pipeline.HeaderField{{Path: []string{"a", "b"}, Type: "decimal", Converter: converter}})
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var members []string
		var p part
		meaning, fills, conflict := "", 0, 0
		for line := 1; line <= 4; line++ {
			next := spellings[random.IntN(len(spellings))]
			members = append(members, next.member)
			h.add(&member{line: line, record: new(value.Parser).ParseValid(next.member)}, &p)
			switch {
			case conflict != 0 || next.meaning == "" || next.meaning == meaning:
			case meaning != "":
				conflict = line
			default:
				meaning, fills = next.meaning, min(line-1, 1)
			}
		}
		h.endGroup()
		got := 0
		if p.conflict != nil {
			got = p.conflict.line
		}
		if got != conflict || len(p.fill) != fills {
			t.Fatalf("%v: got a conflict in line %d and %d values to fill in, want %d and %d", members, got, len(p.fill), conflict, fills)
		}
	}
}
