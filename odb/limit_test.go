package odb_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"signalbox.internal/odb"
)

func TestCountDocuments(t *testing.T) {
	for text, want := range map[string]int{
		"":                               0,
		"# none\n---\n":                  0,
		"kind: a\n---\r\nkind: b\n...\n": 2,
		"kind: a\nlist:\n- x\n- y\n":     1,
		"# list\n- kind: a\n  b:\n  - c\n- kind: b\n": 2,
		` [ ] `:                          0,
		`{"a":[1,2]}`:                    1,
		`[{"a":"\",[","b":[1,2]},{},{}]`: 3,
	} {
		if got := odb.CountDocuments(text); got != want {
			t.Errorf("%q has %d documents, want %d", text, got, want)
		}
	}
}

// Parsing this many documents would allocate several gigabytes.
func TestTooManyDocumentsAreNotParsed(t *testing.T) {
	const job = `{"kind":"job","name":"j","spec":{"service":"s","interval":"1h"}}`
	for name, text := range map[string]string{
		"yaml": strings.Repeat("---\n"+job+"\n", odb.MaxDefinitions+1),
		"list": strings.Repeat("- "+job+"\n", odb.MaxDefinitions+1),
		"json": "[" + strings.Repeat(job+",", odb.MaxDefinitions) + job + "]",
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := odb.ParseDocuments(name, []byte(text))
		runtime.ReadMemStats(&after)
		if err == nil || !strings.Contains(err.Error(), "more than 150000 definitions") {
			t.Errorf("%s: %v, want the limit", name, err)
		}
		if got, limit := after.TotalAlloc-before.TotalAlloc, uint64(10*len(text)); got > limit {
			t.Errorf("%s: allocated %d bytes, want at most %d", name, got, limit)
		}
	}
}

func TestOversizedClusterCanShrinkButNotGrow(t *testing.T) {
	defs := []odb.Definition{{Kind: "cache", Name: "a"}, {Kind: "cache", Name: "b"}}
	for i := range odb.MaxDefinitions {
		defs = append(defs, odb.Definition{Kind: "calendar", Name: fmt.Sprintf("c%06d", i)})
	}
	snap, err := odb.NewSnapshot(1, defs)
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		cache    string
		prune    bool
		rejected bool
	}{
		"update":  {cache: "a"},
		"replace": {cache: "new", prune: true},
		"create":  {cache: "new", rejected: true},
	} {
		plan, err := odb.NewPlan(odb.PlanInput{Current: snap, Prune: tc.prune, Documents: []odb.Document{{Kind: "cache", Name: tc.cache}}})
		if err == nil {
			err = odb.CheckGrowth(snap, odb.Changes(plan))
		}
		if (err != nil) != tc.rejected || tc.rejected && !strings.Contains(err.Error(), "150003 definitions, but the limit is 150000") {
			t.Errorf("%s: %v, want rejected: %v", name, err, tc.rejected)
		}
	}
	if err := odb.CheckGrowth(snap, []odb.Change{{Op: odb.Create}}); odb.KindOf(err) != odb.Invalid {
		t.Errorf("a create returned %v, want the limit", err)
	}
}

func TestYAMLValuesThatNeedQuotes(t *testing.T) {
	for _, value := range []string{"*/5 * * * *", "* * * * *", "@daily", "*.csv", "[*.csv, *.xml]"} {
		_, err := odb.ParseDocuments("f", []byte("kind: job\nname: j\nspec:\n  service: s\n  cron: "+value+"\n"))
		if err == nil || !strings.Contains(err.Error(), "line 5") || !strings.Contains(err.Error(), "put the value in quotes") {
			t.Errorf("%s: %v, want advice to quote line 5", value, err)
		}
	}
}
