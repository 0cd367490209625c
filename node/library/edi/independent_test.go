package edi_test

import (
	"encoding/json"
	"os/exec"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/edi"
)

// TestAgainstIndependentParsers compares the values of random interchanges with those that npm's parsers find.
func TestAgainstIndependentParsers(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	modules, random := testkit.NPM(t, "node-x12@1.7.1", "edifact@1.2.12"), testkit.Rand(t)
	for _, format := range []string{edi.EDIFACT, edi.X12} {
		texts := make([]string, 200)
		for i := range texts {
			texts[i], _ = interchange(random, format, true)
		}
		script := exec.CommandContext(t.Context(), "node", "testdata/independent.cjs", modules, format)
		script.Stdin = strings.NewReader(strings.Join(texts, "\n"))
		out, err := script.CombinedOutput()
		var theirs [][]message
		if err != nil || json.Unmarshal(out, &theirs) != nil || len(theirs) != len(texts) {
			t.Fatalf("%s: %v: %.1000s", format, err, out)
		}
		for i, text := range texts {
			if ours, err := read(format, text); err != nil || !reflect.DeepEqual(ours, theirs[i]) {
				t.Fatalf("%q: got %v, %v; the other parser has %v", text, ours, err, theirs[i])
			}
		}
	}
}
