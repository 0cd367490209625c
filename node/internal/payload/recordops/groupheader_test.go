package recordops

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"
)

// The model knows the meaning of each spelling. A group has the first meaning, and is rejected at the first other one.
func TestHeaderAgreesWithModel(t *testing.T) {
	spellings := []struct{ member, meaning string }{
		{`{}`, ""},
		{`{"a":null}`, ""},
		{`{"a":{"b":" "}}`, ""},
		{`{"a":{"b":null,"c":3}}`, ""},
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
	converter := json.RawMessage(`{"name":"toDecimal","options":{"decimal":"comma"}}`)
	h, err := newHeader([]headerField{{Path: []string{"a", "b"}, Type: "decimal", Converter: converter}})
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var members []string
		var part groupPart
		meaning, fills, conflict := "", 0, int64(0)
		for line := int64(1); line <= 4; line++ {
			next := spellings[random.IntN(len(spellings))]
			members = append(members, next.member)
			h.add(&[storedFields]string{storedLine: fmt.Sprint(line), storedSource: next.member, storedRecord: "null", storedProblem: "null"}, &part)
			switch {
			case conflict != 0 || next.meaning == "" || next.meaning == meaning:
			case meaning != "":
				conflict = line
			default:
				meaning, fills = next.meaning, int(min(line-1, 1))
			}
		}
		h.endGroup()
		got := int64(0)
		if part.Conflict != nil {
			got = part.Conflict.Line
		}
		if got != conflict || len(part.Fill) != fills {
			t.Fatalf("%v: got a conflict in line %d and %d values to fill in, want %d and %d", members, got, len(part.Fill), conflict, fills)
		}
	}
}
