package pipeline

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// insideArchive separates an archive from its entry. The path of neither has an empty part.
const insideArchive = "//"

// Meta is the origin of a record, which a model reads as $meta. Each value is the same in a retry and in a resend.
type Meta struct {
	Fields *value.Object // run, time, file and so on; see Meta in the SDK
	Line   int           // the record's line in its file, or else its position from 1; 0 for the whole run
}

// MetaOf returns the metadata whose fields an object has.
func MetaOf(fields *value.Object) *Meta {
	return &Meta{Fields: fields, Line: value.AsInt(fields.Get("line"))}
}

// Get returns a field, or nil.
func (m *Meta) Get(name string) any {
	if name == "line" && m.Line > 0 {
		return value.Int(m.Line)
	}
	return m.Fields.Get(name)
}

// Text returns a field, or "".
func (m *Meta) Text(name string) string { return value.AsString(m.Fields.Get(name)) }

// Object returns all fields, including the line.
func (m *Meta) Object() *value.Object {
	if m.Line == 0 {
		return m.Fields
	}
	return m.Fields.With("line", value.Int(m.Line))
}

// InFile returns a copy with the metadata of a result of [Run.FilePath].
func (m *Meta) InFile(path string) *Meta {
	parts := strings.Split(path, insideArchive)
	var folders []string
	for _, part := range parts {
		folders = append(folders, part[:max(strings.LastIndexByte(part, '/'), 0)])
	}
	file, stem, extension := splitName(path)
	fields := m.Fields.Merge(value.Of("file", file, "stem", stem, "extension", extension))
	if folder := joined(folders...); folder != "" {
		fields = fields.With("folder", folder)
	}
	if len(parts) > 1 {
		_, archive, _ := splitName(parts[0])
		fields = fields.With("archive", archive)
	}
	return &Meta{Fields: fields, Line: m.Line}
}

// ShownFile names the file of a record for an operator, or returns "".
func (m *Meta) ShownFile() string {
	if m.Get("file") == nil {
		return ""
	}
	return joined(m.Text("folder"), m.Text("file"))
}

// FilePath returns a [Batch.File]: that of the run's folder with a name or, unless entry is empty, one of its entries.
func (r *Run) FilePath(name, entry string) string {
	path := joined(r.Meta.Text("folder"), name)
	if entry == "" {
		return path
	}
	return path + insideArchive + entry
}

// EntryOf returns the entry in a result of [Run.FilePath], or "".
func EntryOf(path string) string {
	_, rest, _ := strings.Cut(path, insideArchive)
	entry, _, _ := strings.Cut(rest, insideArchive)
	return entry
}

func splitName(path string) (file, stem, extension string) {
	file = path[strings.LastIndexByte(path, '/')+1:]
	if dot := strings.LastIndexByte(file, '.'); dot > 0 {
		return file, file[:dot], file[dot+1:]
	}
	return file, file, ""
}

func joined(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "/")
}
