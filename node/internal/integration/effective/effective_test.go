package effective_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
)

const (
	topic = "{name: t, publish: {broker: topic, topic: t}, fields: [{to: id, value: id}]}"
	api   = "{name: t, connection: c, http: {method: POST}, fields: [{to: json.id, value: id}], queue: %t}"
	files = "channel: {transport: file, connection: in}"
	query = "job: {interval: 1h}, query: {connection: db, sql: SELECT 1 AS id}"
)

func yaml(source, target string) string {
	return fmt.Sprintf("{name: a, source: {%s}, targets: [%s]}", source, target)
}

func packageOf(t testing.TB, text string) map[string][]byte {
	t.Helper()
	m, err := generate.Parse([]byte(text))
	result := generate.Generate(m)
	if err != nil || !generate.Valid(result.Problems) {
		t.Fatalf("%s: %v %v", text, err, result.Problems)
	}
	out := map[string][]byte{}
	for path, content := range result.Files {
		out[path] = []byte(content)
	}
	return out
}

func TestChangedModel(t *testing.T) {
	for _, c := range []struct{ before, after, wantError string }{
		{yaml(files+", format: csv", topic), yaml(files+", format: xlsx", topic), ""},
		{yaml(files+", format: csv", topic), yaml(files+", format: csv, charset: windows-1252", topic), ""},
		{yaml("channel: {}, format: csv", topic), yaml("channel: {}, format: jsonl", topic), ""},
		{yaml("channel: {}", topic), yaml("channel: {}, format: json", fmt.Sprintf(api, false)), ""},
		{yaml(query, topic), yaml("job: {interval: 1h}, request: {connection: c}", topic), ""},

		{yaml("channel: {}", topic), yaml("channel: {}, format: xml", topic), "other settings of its channel"},
		{yaml("channel: {}, format: text", topic), yaml("channel: {}, format: text, charset: windows-1252", topic), "other settings of its channel"},
		{yaml(files+", format: json", topic), yaml(query, topic), "another kind of channel or job"},
		{yaml(query, topic), yaml(files+", format: json", topic), "another kind of channel or job"},
		{yaml("channel: {}", fmt.Sprintf(api, false)), yaml("channel: {}", fmt.Sprintf(api, true)), "other queues"},
		{yaml("channel: {}", fmt.Sprintf(api, true)), yaml("channel: {}", fmt.Sprintf(api, false)), "other queues"},
		{yaml("channel: {}", topic), strings.Replace(yaml("channel: {}", topic), "name: a", "name: a, service: b", 1), "another service"},
		{yaml("channel: {}", topic), yaml("channel: {}, format: pdf", topic), "integration.yaml:1:1: source.format"},
		{yaml("channel: {}", topic), "name: [", "read integration.yaml: line"},
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			stored := packageOf(t, c.before)
			for path, content := range stored {
				stored[path] = []byte(strings.ReplaceAll(string(content), "\n", lineEnd))
			}
			stored[model.File] = []byte(c.after)
			got := effective.Code(stored)
			if c.wantError != "" {
				if got.Files != nil || !strings.Contains(fmt.Sprint(got.Errors), c.wantError) {
					t.Errorf("%s: got the errors %v, want %q and no code", c.after, got.Errors, c.wantError)
				}
				continue
			}
			if want := packageOf(t, c.after)[generate.IntegrationFile]; string(got.Files[generate.IntegrationFile]) != string(want) {
				t.Errorf("%s: got the errors %v and the code\n%s", c.after, got.Errors, got.Files[generate.IntegrationFile])
			}
		}
	}
}

func TestEditedPackages(t *testing.T) {
	edit := func(path string) func(map[string][]byte) {
		return func(f map[string][]byte) { f[path] = append(f[path], "// mine\n"...) }
	}
	for name, c := range map[string]struct {
		change             func(map[string][]byte)
		replaced, warnings int
	}{
		"unedited":       {func(map[string][]byte) {}, 3, 0},
		"added file":     {edit("src/mine.ts"), 3, 0},
		"edited test":    {edit("src/main.test.ts"), 2, 0},
		"edited service": {edit(generate.MainFile), 0, 0},
		"edited mapping": {edit(generate.IntegrationFile), 0, 0},
		"own service":    {func(f map[string][]byte) { delete(f, generate.MainFile) }, 0, 1},
		"edited, with an invalid model": {func(f map[string][]byte) {
			edit(generate.IntegrationFile)(f)
			f[model.File] = []byte("name: [")
		}, 0, 1},
		"unrelated file of that name": {func(f map[string][]byte) {
			clear(f)
			f[model.File], f["src/main.ts"] = []byte("partner: acme"), []byte("export {};")
		}, 0, 0},
	} {
		stored := packageOf(t, yaml("channel: {}", topic))
		c.change(stored)
		if got := effective.Code(stored); len(got.Files) != c.replaced || len(got.Warnings) != c.warnings || got.Errors != nil {
			t.Errorf("%s: got %d files, the warnings %v and the errors %v", name, len(got.Files), got.Warnings, got.Errors)
		}
	}
}

// BenchmarkCode measures what loading a package with 50 fields costs in addition to compiling it.
func BenchmarkCode(b *testing.B) {
	var fields []string
	for i := range 50 {
		fields = append(fields, fmt.Sprintf("{to: f%d, value: f%[1]d, type: decimal}", i))
	}
	stored := packageOf(b, yaml(files+", format: csv", strings.Replace(topic, "{to: id, value: id}", strings.Join(fields, ", "), 1)))
	b.ReportAllocs()
	for b.Loop() {
		effective.Code(stored)
	}
}
