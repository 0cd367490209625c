package generate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/message"
	"signalbox.internal/node/internal/runtime/pipeline/step/lookup"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/odb/timetable"
)

// The defaults and the limit of the waiting for a lookup's file.
const (
	defaultFileWait   = "10m"
	defaultFileSettle = "10s"
	maxFileWait       = 24 * time.Hour
)

func isTableFormat(format string) bool { return among(format, "csv, xlsx, fixed") }

// rowNotation returns how a lookup's rows write numbers and dates. A file does so like the source.
func (g *generator) rowNotation(l *model.Lookup) notation {
	if l.File != nil && g.m.Source.Format != "hl7" && !g.isEDI() {
		return fromSource
	}
	return plain
}

func (g *generator) lookupFile(at string, step model.Step) *lookup.File {
	f := step.Lookup.File
	g.dependOn("file", f.Connection)
	o := &lookup.File{Connection: g.require(at+".connection", f.Connection), Name: g.lookupFileName(at+".name", step)}
	o.Reading = g.fileReading(at, f)
	o.MaxWait = g.waitingTime(at+".max_wait", cmp.Or(f.MaxWait, defaultFileWait))
	settle := cmp.Or(f.Settle, textSetting(g.m.Source.Channel, "file.settle"), defaultFileSettle)
	o.Settle = g.waitingTime(at+".settle", settle)
	isNamedAfterInput := slices.ContainsFunc(templatePaths(f.Name), func(path string) bool { return among(path, "$meta.file, $meta.stem") })
	isPair := isNamedAfterInput || step.Lookup.Unmatched == "add" && transportOf(g.m.Source) == "file"
	o.IsPair = isPair && !f.Reuse
	g.onlyWith(at+".reuse", f.Reuse && !isPair && !f.Probe, "a name with $meta.stem or $meta.file, or unmatched: add")
	if len(f.Match) == 0 && !f.Probe {
		g.fail(at+".match", "required")
	}
	for _, name := range slices.Sorted(maps.Keys(f.Match)) {
		o.Key = append(o.Key, g.keyColumn(at+".match."+name, step.Lookup, name))
	}
	return o
}

func (g *generator) waitingTime(at, text string) time.Duration {
	duration, err := timetable.ParseDuration(text)
	if err != nil || duration < 0 || duration > maxFileWait {
		g.fail(at, "lookup_wait")
	}
	return duration
}

// fileReading compiles the settings that a file shares with a source, and reports their problems at the file.
func (g *generator) fileReading(at string, f *model.LookupFile) message.Options {
	if g.requireChoice(at+".format", f.Format, "csv, xlsx, json, jsonl, xml, fixed") == "" {
		return message.Options{}
	}
	source := f.Reading()
	source.Decimal = g.m.Source.Decimal // the numeric cells of a workbook get this notation
	own := newGenerator(model.Model{Source: source})
	options := own.reading("source.records", own.m.Source.Records)()
	for _, p := range own.problems {
		p.At = at + strings.TrimPrefix(p.At, "source")
		g.add(p)
	}
	return options
}

// lookupFileName returns the name, which is computed once per run from its metadata alone.
func (g *generator) lookupFileName(at string, step model.Step) pipeline.MetaFunc[string] {
	f := step.Lookup.File
	if strings.HasPrefix(g.require(at, f.Name), "/") || slices.Contains(strings.Split(f.Name, "/"), "..") {
		g.fail(at, "invalid", "reason", "must be a name inside the connection's folder, without .. or a leading slash")
	}
	g.checkOutsideSource(at, f)
	before := g.errors
	name := expr.Func[string](g.template(recordScope(), at, f.Name, true).code)
	needed := map[int]bool{}
	for _, path := range templatePaths(f.Name) {
		if g.errors == before && !g.isOfRun(path, needed) {
			g.fail(at, "field_per_run", "path", path)
		}
	}
	fields := mapped(slices.Sorted(maps.Keys(needed)), g.fieldOfRun)
	return func(run *pipeline.Run, meta *pipeline.Meta) (string, error) {
		record := value.Of()
		for _, field := range fields {
			v, err := field.compute(run, record, meta)
			if err != nil {
				return "", err
			}
			record = record.With(field.name, v)
		}
		return name(run, record, meta)
	}
}

// runField is a computed field that depends only on the metadata of the run.
type runField struct {
	name    string
	compute pipeline.Func[any]
}

func (g *generator) fieldOfRun(step int) runField {
	s, computing := recordScope(), g.m.Steps[step]
	s.mark = sourceMark
	o := g.value(s, index("steps", step)+".compute", *computing.Compute, "")
	return runField{name: "$" + computing.Name, compute: expr.Func[any](o.code)}
}

// isOfRun reports whether a field is known when a run starts. It adds the steps that compute it to needed.
func (g *generator) isOfRun(path string, needed map[int]bool) bool {
	if path == "" {
		return true
	}
	if strings.HasPrefix(path, "$meta.") {
		ofAttachment := g.m.Source.Attachments != "" && isFileMetadata(path)
		return !variesInRun(g.m.Source, path) && !ofAttachment
	}
	step, isComputed := g.computeStepOf(g.quietPath(path))
	if !isComputed || g.m.Steps[step].Each != "" || hasExpression(*g.m.Steps[step].Compute) {
		return false
	}
	if needed[step] {
		return true
	}
	needed[step] = true
	return !slices.ContainsFunc(pathsIn(*g.m.Steps[step].Compute), func(input string) bool { return !g.isOfRun(input, needed) })
}

// pathsIn returns the fields that a value reads, including those of its conditions. Some can be empty.
func pathsIn(v model.Value) []string {
	paths := append(templatePaths(v.Template), v.From, v.Each)
	if v.If != nil {
		paths = append(paths, conditionPaths(*v.If)...)
	}
	for _, arg := range v.Args {
		paths = append(paths, pathsIn(arg)...)
	}
	return paths
}

// checkOutsideSource rejects a name that the source's channel evidently picks up, and thereby moves away.
func (g *generator) checkOutsideSource(at string, f *model.LookupFile) {
	source := g.m.Source
	if transportOf(source) != "file" || f.Name == "" || f.Connection != textSetting(source.Channel, "connection") {
		return
	}
	example := templatePart.ReplaceAllStringFunc(f.Name, func(part string) string {
		if strings.HasPrefix(part, "{") {
			return "~"
		}
		return part
	})
	text := cmp.Or(textSetting(source.Channel, "file.pattern"), "*")
	pattern, err := glob.Compile(text)
	isPolled := !strings.Contains(example, "/") || readsSubfolders(source)
	if err == nil && isPolled && pattern.MatchPath(example) {
		g.fail(at, "lookup_in_source", "pattern", text)
	}
}

// columnPath returns the path of a key of file.match in a row.
func (g *generator) columnPath(at string, f *model.LookupFile, name string) model.Path {
	if isTableFormat(f.Format) {
		return child(nil, columnName(name))
	}
	return g.path(at, name)
}

// keyField returns the declaration of a matched column if that is compared as a date, and otherwise one without a type.
func keyField(l *model.Lookup, name string) model.SourceField {
	i := slices.IndexFunc(l.Fields, func(f model.SourceField) bool { return columnName(f.Path) == columnName(name) && isDate(f.Type) })
	if i < 0 {
		return model.SourceField{}
	}
	return l.Fields[i]
}

func (g *generator) keyColumn(at string, l *model.Lookup, name string) lookup.KeyColumn {
	p, declared := g.columnPath(at, l.File, name), keyField(l, name)
	if lists := listsOf(p); lists != nil {
		g.fail(at, "field_repeated", "path", name, "list", lists[0].String())
	}
	cell := operand{code: access(expr.Record, p), label: name, notation: g.rowNotation(l), read: declared.Read}
	return lookup.KeyColumn{Name: name, Path: namesOf(p), Read: expr.Func[any](asText(g.convert(at, cell, declared.Type)))}
}

// fileParameters returns the values that are matched, in the form of their columns.
func (g *generator) fileParameters(s scope, at string, l *model.Lookup) expr.Expr {
	var params expr.Fields
	if !g.limit(at, len(l.File.Match), maxArguments) {
		return params.Object()
	}
	for _, name := range slices.Sorted(maps.Keys(l.File.Match)) {
		here := at + "." + name
		o := g.value(s, here, l.File.Match[name], "")
		params.Set(g.require(here, name), asText(g.convert(here, o, keyField(l, name).Type)))
	}
	return params.Object()
}

// expectedColumns returns the columns that a file with a table must have. It requires all later parts.
func (g *generator) expectedColumns(l *model.Lookup, row model.Path) []string {
	if !isTableFormat(l.File.Format) {
		return nil
	}
	names, row := mapped(slices.Collect(maps.Keys(l.File.Match)), columnName), g.withinRow(row)
	for _, p := range g.demand.named {
		if len(p) <= len(row) || !hasPrefix(p, row) {
			continue
		}
		name := p[len(row)].Name
		isOptional := func(f model.SourceField) bool { return f.Optional && columnName(f.Path) == name }
		if name != "" && name[0] != '$' && !slices.ContainsFunc(l.Fields, isOptional) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// unmatched validates that setting. It returns the record to which an unmatched row is added, or nil without the setting.
func (g *generator) unmatched(at string, step model.Step) deferred[*value.Object] {
	l := step.Lookup
	if g.choice(at, l.Unmatched, "ignore, add") != "add" {
		return func() *value.Object { return nil }
	}
	g.onlyWith(at, l.File == nil, "file")
	if l.File != nil && !l.File.Probe {
		g.checkUnmatched(at, step)
	}
	earlier := mapped(slices.Collect(maps.Keys(g.known)), g.quietPath)
	return func() *value.Object {
		ofSource := slices.DeleteFunc(slices.Clone(g.demand.named), func(p model.Path) bool { return len(p) == 0 || strings.HasPrefix(p[0].Name, "$") })
		return blankRecord(slices.Concat(earlier, ofSource))
	}
}

// checkUnmatched rejects a lookup that does not see every record, or whose rows cannot be records.
func (g *generator) checkUnmatched(at string, step model.Step) {
	earlier := g.m.Steps[:slices.IndexFunc(g.m.Steps, func(s model.Step) bool { return s.Lookup == step.Lookup })]
	switch {
	case step.Each != "":
		g.fail(at, "unmatched_each")
	case among(g.m.Source.Format, "hl7, bytes"):
		g.fail(at, "unmatched_format", "format", g.m.Source.Format)
	case slices.ContainsFunc(earlier, func(s model.Step) bool { return s.Changed != nil || s.Group != nil }):
		g.fail(at, "unmatched_order")
	case slices.ContainsFunc(earlier, func(s model.Step) bool { return s.Lookup != nil && s.Lookup.Unmatched == "add" }):
		g.fail(at, "duplicate", "name", "unmatched: add")
	}
}

// blankRecord returns a record in which the fields at some paths are empty, so that no check finds them missing.
func blankRecord(paths []model.Path) *value.Object {
	var names []string
	for _, p := range paths {
		if len(p) > 0 && !p[0].List {
			names = append(names, p[0].Name)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	return value.NewShape(names...).New(slices.Repeat([]any{any("")}, len(names)))
}

// lookupFileNote names the file of the lookup from which a path reads, or is empty. A rejection otherwise cites only the
// source's file.
func (g *generator) lookupFileNote(path string) string {
	names := namesOf(g.withinRow(g.quietPath(path)))
	for _, step := range g.m.Steps {
		if step.Lookup != nil && step.Lookup.File != nil && slices.Contains(names, "$"+step.Name) {
			return " (" + step.Lookup.File.Name + ")"
		}
	}
	return ""
}

// lastLookupFile returns the file of the last step, or an empty one.
func lastLookupFile(m model.Model) *model.LookupFile {
	if len(m.Steps) == 0 || m.Steps[len(m.Steps)-1].Lookup == nil {
		return &model.LookupFile{}
	}
	return cmp.Or(m.Steps[len(m.Steps)-1].Lookup.File, &model.LookupFile{})
}
