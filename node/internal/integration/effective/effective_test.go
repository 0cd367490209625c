package effective_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/effective"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine"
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

func generated(t testing.TB, text string) generate.Result {
	t.Helper()
	m, err := generate.Parse([]byte(text))
	result := generate.Generate(m)
	if err != nil || !generate.Valid(result.Problems) {
		t.Fatalf("%s: %v %v", text, err, result.Problems)
	}
	return result
}

func packageOf(t testing.TB, text string) map[string][]byte {
	t.Helper()
	out := map[string][]byte{}
	for path, content := range generated(t, text).Files {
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
			if want := generated(t, c.after).Module; string(got.Files[engine.ModelModule]) != want {
				t.Errorf("%s: got the errors %v and the module\n%s", c.after, got.Errors, got.Files[engine.ModelModule])
			}
		}
	}
}

// earlierCode is an integration as earlier releases generated it, which does not import its model.
const earlierCode = `import { message } from "@signalbox/sdk/integration";

export const integration: Integration = {
  name: "a",
  source: message({ format: "json" }),
  targets: [],
};
`

func TestCodeOfEarlierRelease(t *testing.T) {
	for source, wantError := range map[string]string{"channel: {}": "", "channel: {}, format: xml": "other settings", query: "another kind"} {
		stored := packageOf(t, yaml(source, topic))
		stored[generate.IntegrationFile] = []byte(generate.Stamp("//", earlierCode))
		got := effective.Code(stored)
		if (got.Files[engine.ModelModule] == nil) != (wantError != "") || !strings.Contains(fmt.Sprint(got.Errors), wantError) {
			t.Errorf("%s: got %d files and the errors %v, want %q", source, len(got.Files), got.Errors, wantError)
		}
	}
}

func TestEditedPackages(t *testing.T) {
	edit := func(path string) func(map[string][]byte) {
		return func(f map[string][]byte) { f[path] = append(f[path], "// mine\n"...) }
	}
	for name, c := range map[string]struct {
		change                     func(map[string][]byte)
		replaced, warnings, errors int
	}{
		"unedited":       {func(map[string][]byte) {}, 4, 0, 0},
		"added file":     {edit("src/mine.ts"), 4, 0, 0},
		"edited test":    {edit("src/main.test.ts"), 3, 0, 0},
		"edited service": {edit(generate.MainFile), 1, 0, 0},
		"wrapped parts":  {edit(generate.IntegrationFile), 1, 0, 0},
		"own service":    {func(f map[string][]byte) { delete(f, generate.MainFile) }, 1, 1, 0},
		"own mapping":    {func(f map[string][]byte) { f[generate.IntegrationFile] = []byte(earlierCode) }, 0, 1, 0},
		"wrapped parts of an invalid model": {func(f map[string][]byte) {
			edit(generate.IntegrationFile)(f)
			f[model.File] = []byte("name: [")
		}, 0, 0, 1},
		"own mapping, with an invalid model": {func(f map[string][]byte) {
			f[generate.IntegrationFile], f[model.File] = []byte(earlierCode), []byte("name: [")
		}, 0, 1, 0},
		"unrelated file of that name": {func(f map[string][]byte) {
			clear(f)
			f[model.File], f["src/main.ts"] = []byte("partner: acme"), []byte("export {};")
		}, 0, 0, 0},
	} {
		stored := packageOf(t, yaml("channel: {}", topic))
		c.change(stored)
		if got := effective.Code(stored); len(got.Files) != c.replaced || len(got.Warnings) != c.warnings || len(got.Errors) != c.errors {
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
