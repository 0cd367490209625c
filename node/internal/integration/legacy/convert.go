package legacy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// Convert returns the model for the content of [File] and the spec of its channel. The channel's
// settings take precedence, because an operator may have changed them. Without a channel, the
// model gets a disabled one.
func Convert(file []byte, channel json.RawMessage) (model.Model, error) {
	s, err := parse[mapping](file)
	if err != nil {
		return model.Model{}, err
	}
	var spec map[string]any
	if len(channel) > 0 {
		if err := json.Unmarshal(channel, &spec); err != nil {
			return model.Model{}, fmt.Errorf("read the channel of %s: %w", s.Mapping.Name, err)
		}
	}
	c := newConverter(s.Mapping)
	target, err := c.target()
	if err != nil {
		return model.Model{}, err
	}
	m := model.Model{Version: model.Version, Name: c.Name, Service: c.Service, Targets: []model.Target{target}, OnInvalid: "fail"}
	m.Keys = c.keys(spec)
	m.Source = c.source(spec, m.Keys)
	if c.Report && c.batched() {
		m.OnInvalid = "reject"
	}
	if c.wholeArray {
		m.Steps = []model.Step{{Name: "message", Compute: &model.Value{Constant: "all"}}, {Group: &model.Group{By: []string{"$message"}}}}
	}
	return m, nil
}

type converter struct {
	mapping
	used       []path // by fields and business keys
	records    path   // the list whose elements are the records
	wholeArray bool   // the message is a JSON array that produces one result
}

func newConverter(m mapping) converter {
	c := converter{mapping: m, used: slices.Clone(m.Track)}
	for _, f := range m.Fields {
		c.used = append(c.used, f.From...)
	}
	list := m.Each[:slices.Index(m.Each, model.Segment{List: true})+1]
	outside := slices.ContainsFunc(c.used, func(p path) bool { return !hasPrefix(p, list) })
	addressable := !strings.ContainsAny(model.Path(list).String(), " \t\n/:")
	if len(list) == 1 || m.Inbox != "" && addressable && !outside {
		c.records = list
	}
	if root := (path{{List: true}}); len(m.Each) == 0 && len(c.used) > 0 && hasPrefix(c.used[0], root) {
		c.records, c.wholeArray = root, true
	}
	return c
}

func (c converter) batched() bool { return c.Inbox != "" && len(c.records) > 0 && !c.wholeArray }

func (c converter) isTable() bool { return c.Reading.Format == "csv" || c.Reading.Format == "xlsx" }

// inRecord converts a path in the message to one in its record.
func (c converter) inRecord(p path) string {
	if hasPrefix(p, c.records) {
		p = p[len(c.records):]
	}
	return model.Path(p).String()
}

// fieldPath is inRecord for a value. A record that is a scalar has the field value.
func (c converter) fieldPath(p path) string { return cmp.Or(c.inRecord(p), "value") }

func (c converter) target() (model.Target, error) {
	old := c.Target
	t := model.Target{Name: old.Kind, Connection: c.Connection, Each: c.inRecord(c.Each), Example: old.Example}
	for _, f := range c.Fields {
		t.Fields = append(t.Fields, c.field(f))
	}
	switch old.Kind {
	case "sql":
		t.SQL = &model.SQL{Driver: old.Driver, Schema: old.Schema, Table: old.Table, Mode: "insert"}
		if len(old.Key) > 0 {
			t.SQL.Mode, t.SQL.Key = "upsert", old.Key
		}
		if slices.ContainsFunc(c.Fields, func(f field) bool { return f.Type == "dateTime" && !f.Quoted }) {
			t.Zone = "UTC" // as in the table's existing rows
		}
	case "http":
		t.HTTP = &model.HTTP{Method: old.Method, Path: old.Path, MediaType: old.Operation.MediaType, Operation: old.Operation.ID}
	case "soap":
		t.SOAP = &model.SOAP{Operation: old.Operation.ID}
	case "file":
		t.File = c.output()
	default:
		return t, fmt.Errorf("%s has the unknown target kind %.50q; restore it from an earlier version of the package", File, old.Kind)
	}
	return t, nil
}

func (c converter) output() *model.Output {
	out := &model.Output{Format: "json", IfExists: "replace"}
	header, _, _ := strings.Cut(strings.TrimSpace(c.Target.Example), "\n")
	if strings.IndexAny(header, "[{") != 0 {
		out.Format, out.Delimiter = "csv", ","
		if i := strings.IndexAny(header, ";\t|"); i >= 0 {
			out.Delimiter = header[i : i+1]
		}
	}
	out.Name = "{$meta.run}." + out.Format
	if out.Format == "json" && len(c.Each) == 0 {
		out.Per, out.Name = "record", "{$meta.run}-{$meta.line}.json"
	}
	return out
}

// createdTypes are the column types of a SQLite table that the mapper created.
var createdTypes = map[string]string{"text": "text", "integer": "integer", "decimal": "numeric", "date": "date", "dateTime": "timestamp", "boolean": "boolean"}

func (c converter) field(f field) model.Field {
	out := model.Field{
		To: model.Path(f.Target).String(), Value: c.value(f), Type: strings.ToLower(f.Type), Declared: f.Declared, Quoted: f.Quoted,
		Required: f.Required, Needed: f.Needed, MaxLength: f.MaxLength, Groups: f.Groups, RequiredInGroup: f.RequiredInGroup,
	}
	switch f.Type { // the mapper ignored options that remained from another type
	case "decimal":
		out.Scale, out.Round = f.Scale, f.Places
		if f.Quoted && f.Write != "" {
			out.Write = "comma"
		}
	case "date", "dateTime":
		if f.Quoted {
			out.Write = f.Write
		}
	}
	switch {
	case c.Target.Kind != "sql":
	case f.Declared == "money":
		out.Type, out.Quoted, out.Write = "decimal", false, ""
	case f.Declared == "" && !f.Quoted:
		out.Declared, out.Guessed = createdTypes[f.Type], f.Type == "integer"
	}
	return out
}

func (c converter) value(f field) *model.Value {
	if len(f.From) == 0 {
		if f.Value == "" {
			return nil
		}
		return &model.Value{Constant: f.Value}
	}
	var parts []model.Value
	for _, p := range f.From {
		from := c.fieldPath(p)
		if c.wholeArray {
			from = "$rows[]." + from
		}
		parts = append(parts, model.Value{From: from})
	}
	v := parts[0]
	if len(parts) > 1 {
		v = model.Value{Op: "join", Args: append([]model.Value{{Constant: f.Separator}}, parts...)}
	}
	if f.Prefix != "" {
		v = model.Value{Op: "prefix", Args: []model.Value{{Constant: f.Prefix}, v}}
	}
	if f.Lookup != nil {
		v.Dictionary = &model.Dictionary{Name: f.Lookup.Dictionary, From: f.Lookup.From, To: f.Lookup.To}
	}
	v.Default = f.Value
	if f.Type != "text" && f.Type != "boolean" {
		v.Read = f.Read
	}
	return &v
}
