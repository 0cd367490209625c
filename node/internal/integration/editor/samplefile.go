package editor

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/wire/integrationapi"
)

// SampleFile writes a model's stored records in the format of its source. The result is empty unless the source
// would read the same records from it. pattern is that of a file channel, or "".
func SampleFile(m model.Model, pattern string) integrationapi.SampleFile {
	var records []json.RawMessage
	source := m.Source
	if json.Unmarshal([]byte(m.Sample), &records) != nil || len(records) == 0 || source.Records+source.Entries != "" || len(source.Layout) > 0 {
		return integrationapi.SampleFile{}
	}
	format := cmp.Or(source.Format, "json")
	var text bytes.Buffer
	switch {
	case format == "csv":
		text.Write(csvOf(source, records))
	case format == "jsonl":
		for _, record := range records {
			_ = json.Compact(&text, record) // it was just parsed
			text.WriteByte('\n')
		}
	case format == "json" && len(records) == 1 && records[0][0] == '{':
		_ = json.Indent(&text, records[0], "", "  ") // as above
	case format == "json":
		_ = json.Indent(&text, []byte(m.Sample), "", "  ") // as above
	}
	content, err := charset.Encode(source.Charset, text.Bytes())
	if err != nil || text.Len() == 0 {
		return integrationapi.SampleFile{}
	}
	types := map[string]string{"csv": "text/csv", "jsonl": "application/x-ndjson", "json": "application/json"}
	return integrationapi.SampleFile{Name: sampleName(pattern, format), ContentType: types[format], Content: content}
}

// csvOf returns nil for a layout that the records do not describe.
func csvOf(source model.Source, records []json.RawMessage) []byte {
	named := map[string]string{"": ",", "auto": ",", "tab": "\t", `\t`: "\t"}
	delimiter := []rune(cmp.Or(named[source.Delimiter], source.Delimiter))
	if source.NoHeader || source.Skip+source.SkipLast > 0 || source.Quote+source.Footer != "" || len(delimiter) != 1 {
		return nil
	}
	rows, names := make([]map[string]json.RawMessage, len(records)), map[string]bool{}
	for i, record := range records {
		if json.Unmarshal(record, &rows[i]) != nil {
			return nil
		}
		for name := range rows[i] {
			names[name] = true
		}
	}
	header := slices.Sorted(maps.Keys(names))
	lines := [][]string{header}
	for _, row := range rows {
		lines = append(lines, cellsOf(row, header))
	}
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.Comma = delimiter[0]
	if w.WriteAll(lines) != nil {
		return nil
	}
	return text.Bytes()
}

// patternChoice matches {a,b} and [a-c], and captures the first alternative.
var patternChoice = regexp.MustCompile(`\{([^,}]*)[^}]*\}|\[(.)[^\]]*\]`)

// sampleName returns a name for the first of a channel's patterns.
func sampleName(pattern, format string) string {
	name, _, _ := strings.Cut(patternChoice.ReplaceAllString(cmp.Or(pattern, "*"), "$1$2"), ",")
	name = strings.TrimSpace(name)
	if stem, open := strings.CutSuffix(name, ".*"); open {
		name = stem + "." + format
	} else if path.Ext(name) == "" && strings.HasSuffix(name, "*") {
		name += "." + format
	}
	return strings.NewReplacer("*", "sample", "?", "1").Replace(name)
}
