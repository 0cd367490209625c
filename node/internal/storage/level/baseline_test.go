package level

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

var update = flag.Bool("update", false, "rewrite baseline.txt")

// previousRelease returns the folder with the fixtures of the previous release.
func previousRelease() string {
	_, commit, _ := strings.Cut(release.Previous.Version(), ".g")
	return filepath.Join("../../../../build/released", commit)
}

func change(kind, spec string) []odb.Change {
	return []odb.Change{{Op: odb.Create, Kind: kind, Name: "x", Spec: []byte(spec)}}
}

// kindFeatures returns every feature that a definition of a kind can use.
func kindFeatures(kind string, fields []odb.Field) []string {
	return append(fieldFeatures(kind+" field ", fields), "kind "+kind)
}

func fieldFeatures(prefix string, fields []odb.Field) (names []string) {
	for _, f := range fields {
		name := prefix + f.Name
		if f.WhenField == "" {
			names = append(names, name)
		}
		for _, choice := range f.WhenIn {
			names = append(names, name+" with "+f.WhenField+"="+choice)
		}
		for _, value := range f.Enum {
			names = append(names, name+"="+value)
		}
		if f.Item != nil {
			f = *f.Item
		}
		names = append(names, fieldFeatures(name+".", f.Fields)...)
	}
	return names
}

func TestBaselineIsThePreviousRelease(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(previousRelease(), "kind-*.json"))
	must(t, err)
	var released []string
	for _, file := range files {
		var kind struct {
			Name   string
			Fields []odb.Field
		}
		text, err := os.ReadFile(file)
		must(t, err)
		must(t, json.Unmarshal(text, &kind))
		released = append(released, kindFeatures(kind.Name, kind.Fields)...)
	}
	slices.Sort(released)
	want := strings.Join(released, "\n") + "\n"
	if *update {
		must(t, os.WriteFile("baseline.txt", []byte(want), 0o644))
	} else if baselineText != want {
		t.Errorf("baseline.txt differs from the kinds in %s; run this test with -update", previousRelease())
	}
}

// A definition that sets no new field is stored without one, whatever the defaults are.
func TestDefaultsStayWithinTheBaseline(t *testing.T) {
	must(t, all.Declare())
	text, err := os.ReadFile(filepath.Join(previousRelease(), "export.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	docs, err := odb.ParseDocuments("export.yaml", text)
	if err != nil || len(docs) == 0 {
		t.Fatalf("read %d definitions: %v", len(docs), err)
	}
	for _, doc := range docs {
		if len(odb.Bindings(doc.Kind, doc.Spec)) > 0 {
			continue // an export lacks the values of variables
		}
		spec, err := odb.Decode(doc.Kind, doc.Spec)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := odb.Encode(spec)
		if used := featuresUsedBy(change(doc.Kind, string(stored))); err != nil || len(used) > 0 {
			t.Errorf("%s/%s uses %v when it is saved again (%v)", doc.Kind, doc.Name, used.names(), err)
		}
	}
}

func TestUsage(t *testing.T) {
	fields := []odb.Field{
		{Name: "transport", Default: "http", Enum: []string{"http", "pigeon"}},
		{Name: "path", WhenField: "transport", WhenIn: []string{"http", "pigeon"}},
		{Name: "csv", Fields: []odb.Field{{Name: "quote"}, {Name: "new"}}},
		{Name: "rules", Item: &odb.Field{Fields: []odb.Field{{Name: "mode", Enum: []string{"a"}}}}},
	}
	for spec, want := range map[string]string{
		`{"path":"/","csv":{"quote":"none"}}`: "",
		`{"transport":"pigeon"}`:              "transport=pigeon",
		`{"transport":"pigeon","path":"/"}`:   "path with transport=pigeon,transport=pigeon",
		`{"csv":{"new":null}}`:                "csv.new",
		`{"rules":[{"mode":"a"}]}`:            "rules,rules.mode,rules.mode=a",
	} {
		var object map[string]any
		if err := json.Unmarshal([]byte(spec), &object); err != nil {
			t.Fatal(err)
		}
		used := usage{}
		used.addObject("channel field ", fields, object, "x")
		if got := strings.ReplaceAll(strings.Join(used.names(), ","), "channel field ", ""); got != want {
			t.Errorf("%s uses %q, want %q", spec, got, want)
		}
		for name := range used {
			if !slices.Contains(kindFeatures("channel", fields), name) {
				t.Errorf("%s uses %q, which no baseline could list", spec, name)
			}
		}
	}
}

// An asynchronous HTTP channel has the settings of consumers, although its transport does not.
func TestFieldEnabledByAFlag(t *testing.T) {
	fields := []odb.Field{
		{Name: "transport", Default: "http"},
		{Name: "new", WhenField: "transport", WhenIn: []string{"topic"}, WhenOr: "async"},
	}
	used := usage{}
	used.addObject("channel field ", fields, map[string]any{"async": true, "new": 3}, "x")
	if got, want := used.names(), []string{"channel field new with transport=topic"}; !slices.Equal(got, want) {
		t.Errorf("uses %q, want %q", got, want)
	}
}
