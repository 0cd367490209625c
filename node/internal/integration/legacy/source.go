package legacy

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/shape"
)

// source moves the settings for reading from a channel's spec, which may be nil, to the model.
func (c converter) source(spec map[string]any, keys map[string]string) model.Source {
	r := c.Reading
	s := model.Source{Channel: spec, Format: r.Format, Decimal: r.Decimal, DateFormat: r.DateFormat, Zone: r.Zone, Fields: c.sourceFields(keys)}
	if len(c.records) > 1 {
		s.Records = model.Path(c.records).String()
	}
	if c.isTable() {
		s.Delimiter, s.Charset, s.Sheet, s.Skip = r.Delimiter, r.Charset, r.Sheet, r.Skip
	}
	switch {
	case spec != nil:
		c.moveSettings(&s)
	case c.Inbox != "":
		s.Channel = map[string]any{"enabled": false, "transport": "file", "connection": c.Inbox, "file": map[string]any{"pattern": "*." + r.Format}}
	default:
		s.Channel = map[string]any{"enabled": false, "method": "POST", "path": "/" + c.Name}
	}
	s.Zone = cmp.Or(s.Zone, "UTC")
	return s
}

func (c converter) moveSettings(s *model.Source) {
	spec := s.Channel
	csv, _ := spec["csv"].(map[string]any)
	file, _ := spec["file"].(map[string]any)
	if c.isTable() {
		s.Delimiter, s.Charset, s.Sheet = setting(csv["delimiter"], s.Delimiter), setting(csv["charset"], s.Charset), setting(file["sheet"], s.Sheet)
		s.Decimal = strings.NewReplacer(",", "comma", ".", "point").Replace(setting(csv["decimal"], s.Decimal))
		s.DateFormat, s.Zone = setting(csv["date_format"], s.DateFormat), setting(csv["zone"], s.Zone)
		if _, err := shape.ParseDateFormat(s.DateFormat); err == nil { // a channel's pattern can have either case
			s.DateFormat = strings.ReplaceAll(strings.ToLower(s.DateFormat), "m", "M")
		}
		s.Skip = int(setting(csv["skip"], float64(s.Skip)))
		s.Quote, s.NoHeader = setting(csv["quote"], ""), csv["header"] == "absent"
		s.Columns, s.BytePositions, s.RecordLength = setting(file["columns"], ""), file["byte_positions"] == true, int(setting(file["record_length"], 0.0))
	}
	s.Entries = setting(file["entries"], "")
	s.Format, s.MinRecords = c.format(spec), int(setting(file["min_records"], 0.0))
	for _, name := range []string{"batch", "parallel", "record", "bad_records", "sheet", "entries", "min_records", "columns", "byte_positions", "record_length"} {
		delete(file, name)
	}
	for _, name := range []string{"service", "body", "csv", "track"} {
		delete(spec, name)
	}
	if c.batched() { // these limited one batch, and would now limit the whole file
		delete(spec, "timeout")
		delete(spec, "max_body")
	}
}

// format returns the channel's format if that has the same kind of records as the mapping's.
func (c converter) format(spec map[string]any) string {
	switch body := setting(spec["body"], ""); {
	case c.isTable() && slices.Contains([]string{"csv", "xlsx", "fixed"}, body), body == "jsonl" && len(c.records) == 1:
		return body
	}
	return c.Reading.Format
}

// setting returns a value of a spec: zero for the default, and fallback for a variable's binding.
func setting[T any](value any, fallback T) (zero T) {
	if value == nil || value == "auto" {
		return zero
	}
	if v, ok := value.(T); ok {
		return v
	}
	return fallback
}

// sourceFields lists the fields in use. The mapper stored no sample, so a document must have each
// one unless all its uses provide for an empty value.
func (c converter) sourceFields(keys map[string]string) (fields []model.SourceField) {
	add := func(f model.SourceField) {
		if i := slices.IndexFunc(fields, func(known model.SourceField) bool { return known.Path == f.Path }); i >= 0 {
			fields[i].Optional = fields[i].Optional && f.Optional
			return
		}
		fields = append(fields, f)
	}
	for _, f := range c.Fields {
		tolerant := f.Value != "" || len(f.From) > 1 || len(f.Groups) > 0
		for _, p := range f.From {
			source := model.SourceField{Path: c.fieldPath(p), Optional: tolerant && !c.isTable()}
			if len(f.From) == 1 && f.Prefix == "" && f.Lookup == nil {
				source.Type = c.field(f).Type
			}
			add(source)
		}
	}
	for _, p := range slices.Sorted(maps.Values(keys)) {
		add(model.SourceField{Path: p, Optional: true})
	}
	return fields
}

var notInKeyName = regexp.MustCompile(`[^\w.-]+`)

// keys returns the business keys of the channel, or without one those of the mapping.
func (c converter) keys(spec map[string]any) map[string]string {
	keys := map[string]string{}
	track, _ := spec["track"].(map[string]any)
	for name, dotted := range track {
		if names, err := model.ParsePath(setting(dotted, "")); err == nil {
			keys[name] = c.fieldPath(c.withLists(names))
		}
	}
	if spec != nil {
		return keys
	}
	for i, p := range c.Track {
		from := c.fieldPath(p)
		name := strings.Trim(notInKeyName.ReplaceAllString(from[strings.LastIndex(from, ".")+1:], "_"), "_")
		if name == "" || keys[name] != "" {
			name = "key_" + strconv.Itoa(i+1)
		}
		keys[name] = from
	}
	return keys
}

// withLists converts a path of a channel's track, which does not mark lists, to one in the message.
func (c converter) withLists(names model.Path) path {
	p := slices.Clone(c.records)
	for _, name := range names {
		p = append(p, name, model.Segment{List: true})
		if !slices.ContainsFunc(c.used, func(known path) bool { return hasPrefix(known, p) }) {
			p = p[:len(p)-1]
		}
	}
	return p
}
