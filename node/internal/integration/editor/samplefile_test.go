package editor

import (
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestSampleFile(t *testing.T) {
	t.Parallel()
	const sample = `[{"a":"x;y","b":12345678901234567890.10}]`
	for name, tc := range map[string]struct {
		source                 model.Source
		pattern, file, content string
	}{
		"CSV":           {model.Source{Format: "csv", Delimiter: ";"}, "ORD??_*.{csv,txt}, *.dat", "ORD11_sample.csv", "a;b\n\"x;y\";12345678901234567890.10\n"},
		"JSON lines":    {model.Source{Format: "jsonl"}, "[a-c]*", "asample.jsonl", sample[1:len(sample)-1] + "\n"},
		"JSON":          {model.Source{}, "", "sample.json", "{\n  \"a\": \"x;y\",\n  \"b\": 12345678901234567890.10\n}"},
		"skipped lines": {source: model.Source{Format: "csv", Skip: 1}},
		"inner list":    {source: model.Source{Records: "items[]"}},
		"workbook":      {source: model.Source{Format: "xlsx"}},
	} {
		got := SampleFile(model.Model{Source: tc.source, Sample: sample}, tc.pattern)
		if got.Name != tc.file || string(got.Content) != tc.content {
			t.Errorf("%s: got %q with %q; want %q with %q", name, got.Name, got.Content, tc.file, tc.content)
		}
	}
}
