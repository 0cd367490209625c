package generate

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	filenotation "signalbox.internal/node/internal/payload/notation"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/target/table"
)

// fieldNotation returns the decimal mark or date pattern of a declared field, or "" if it is invalid. A field of
// text can have either, because its targets convert it.
func (r *report) fieldNotation(at, typ, read string) string {
	if !isParsed(typ) {
		typ = readType(operand{read: read})
	}
	if !r.checkNotation(at, typ, read) {
		return ""
	}
	return read
}

// fieldText is the text of a field of the source or of a lookup, after some edits.
type fieldText struct {
	path  model.Path
	edits []filenotation.Edit
}

// Each choice between two edits of a text doubles the texts that a value can be, so the check follows only the
// simplest ones.
const (
	maxTextsPerField = 8
	maxTexts         = 100
	maxEdits         = 16
)

// simplestTexts returns the distinct texts with the fewest edits, within the limits.
func simplestTexts(fields []fieldText) (simplest []fieldText) {
	fields = slices.Clone(fields)
	slices.SortStableFunc(fields, func(a, b fieldText) int { return len(a.edits) - len(b.edits) })
	editsByPath := map[string][][]filenotation.Edit{}
	for _, f := range fields {
		path := f.path.String()
		known := editsByPath[path]
		isKnown := slices.ContainsFunc(known, func(edits []filenotation.Edit) bool { return slices.Equal(edits, f.edits) })
		if !isKnown && len(known) < maxTextsPerField && len(simplest) < maxTexts && len(f.edits) <= maxEdits {
			editsByPath[path], simplest = append(known, f.edits), append(simplest, f)
		}
	}
	return simplest
}

func withEdit(fields []fieldText, edit filenotation.Edit) []fieldText {
	if edit == (filenotation.Edit{}) {
		return fields
	}
	return mapped(fields, func(f fieldText) fieldText {
		return fieldText{path: f.path, edits: append(slices.Clip(f.edits), edit)}
	})
}

// afterFunction returns what a function makes of its first argument, or nil if the check cannot follow that.
func afterFunction(fields []fieldText, v model.Value) []fieldText {
	varies := func(arg model.Value) bool { return !isBlank(arg) && arg.Constant == "" || arg.Dictionary != nil }
	switch {
	case among(v.Op, "upper, lower"):
		return fields
	case !among(v.Op, "replace, split, substring") || slices.ContainsFunc(v.Args[1:], varies):
		return nil
	case v.Op != "replace":
		return insidePart(fields, v)
	}
	edit := filenotation.Edit{Old: v.Args[1].Constant}
	if len(v.Args) > 2 {
		edit.New = v.Args[2].Constant
	}
	return withEdit(fields, edit)
}

// insidePart is [afterFunction] for split and substring with constant arguments.
func insidePart(fields []fieldText, v model.Value) []fieldText {
	number := func(i int) int {
		n, _ := strconv.Atoi(v.Args[i].Constant) //nolint:errcheck // 0 is rejected below
		return n
	}
	var part filenotation.Part
	switch {
	case v.Op == "split":
		part = filenotation.Part{Split: true, Separator: v.Args[1].Constant, Position: number(2)}
	case len(v.Args) == 2:
		part = filenotation.Part{Position: number(1)}
	case number(2) > 0:
		part = filenotation.Part{Position: number(1), Length: number(2)}
	}
	if part.Position == 0 {
		return nil
	}
	return withEdit(fields, filenotation.Edit{Part: part})
}

// insideTemplate returns what a template makes of its only path, or nil if it has several. parts are its matches of
// [templatePart].
func insideTemplate(fields []fieldText, parts [][]string) []fieldText {
	var edit filenotation.Edit
	paths := 0
	for _, part := range parts {
		switch {
		case part[2] != "":
			paths++
		case paths == 0:
			edit.Before += braceUnescaper.Replace(part[1])
		default:
			edit.After += braceUnescaper.Replace(part[1])
		}
	}
	if paths != 1 {
		return nil
	}
	return withEdit(fields, edit)
}

// notationUse is a column that a conversion reads.
type notationUse struct {
	filenotation.Column
	row model.Path // the field of its lookup; nil for the source
}

// noteNotation records the notation with which a conversion reads some fields.
func (g *generator) noteNotation(fields []fieldText, conversion columns.Conversion) {
	if !among(conversion.Factory, "toInteger, toDecimal, toDate, toDateTime") {
		return
	}
	var read string
	for _, option := range conversion.Options {
		if option.Name == "decimal" || option.Name == "read" {
			read, _ = option.Value.(string)
		}
	}
	for _, field := range fields {
		use := notationUse{filenotation.Column{Path: namesOf(field.path), Read: read, Edits: field.edits}, g.lookupOf(field.path)}
		if read == "" && among(conversion.Factory, "toInteger, toDecimal") && use.row == nil && !readsDatabase(g.m.Source) {
			use.Read = filenotation.Plain
		}
		isKnown := func(other notationUse) bool {
			return other.Read == use.Read && slices.Equal(other.Path, use.Path) && slices.Equal(other.Edits, use.Edits)
		}
		if !slices.ContainsFunc(g.notations, isKnown) {
			g.notations = append(g.notations, use)
		}
	}
}

// readsDatabase reports whether the records are rows of a database, which returns its decimals as text with a point.
func readsDatabase(s model.Source) bool {
	return s.Query != nil || s.QueryRows || transportOf(s) == "sql"
}

// requireColumnType rejects a SQL channel's column that is read with the source's decimal comma, unless it is declared
// as text. The 2.375 of a numeric column would become 2375.
func (g *generator) requireColumnType(at string, o operand) {
	if g.m.Source.Decimal != "comma" || transportOf(g.m.Source) != "sql" || o.notation&fromSource == 0 {
		return
	}
	for _, field := range o.fields {
		path := field.path.String()
		hasType := func(f model.SourceField) bool { return f.Path == path && f.Type != "" }
		if len(field.edits) == 0 && g.lookupOf(field.path) == nil && !slices.ContainsFunc(g.m.Source.Fields, hasType) {
			g.fail(at, "column_type_required", "path", path)
		}
	}
}

var dayAfterYear = regexp.MustCompile(`(?i)^y+\W*d`)

// noteUntyped records and returns the notation of text that goes unconverted into a column of an unknown type.
func (g *generator) noteUntyped(t *target, f field, o operand) (n convert.Notation) {
	if t.SQL == nil || t.SQL.Create || f.Declared != "" || cmp.Or(f.Type, "text") != "text" {
		return n
	}
	mark, pattern := o.read, o.read
	if o.read == "" && g.hasSourceText(o) {
		mark, pattern = g.m.Source.Decimal, g.m.Source.DateFormat
	}
	n = convert.Notation{Comma: mark == "comma" && !o.computed, DayFirst: dayAfterYear.MatchString(pattern)}
	if n == (convert.Notation{}) {
		return n
	}
	if t.table.Notations == nil {
		t.table.Notations = map[string]table.Notation{}
	}
	t.table.Notations[f.path[0].Name] = table.Notation{Comma: n.Comma, DayFirst: n.DayFirst}
	return n
}

// hasSourceText reports whether an operand can be text in the source's notation. A database returns its decimals as
// text too, so its column must be listed as text.
func (g *generator) hasSourceText(o operand) bool {
	isText := func(field fieldText) bool {
		return slices.ContainsFunc(g.m.Source.Fields, func(f model.SourceField) bool { return f.Path == field.path.String() && f.Type == "text" })
	}
	return o.notation&fromSource != 0 && (!readsDatabase(g.m.Source) || slices.ContainsFunc(o.fields, isText))
}

// commaColumns lists the columns of a query that are read with a decimal comma, so that the numeric ones arrive as numbers.
func (g *generator) commaColumns() (names []string) {
	for _, use := range g.notations {
		if use.Read == "comma" && use.row == nil && len(use.Path) == 1 && len(use.Edits) == 0 {
			names = append(names, use.Path[0])
		}
	}
	return names
}

// lookupOf returns the field of the lookup whose row has a path, or nil.
func (g *generator) lookupOf(p model.Path) model.Path {
	if i := slices.IndexFunc(g.lookups, func(row model.Path) bool { return hasPrefix(p, row) }); i >= 0 {
		return g.lookups[i]
	}
	return nil
}

// checkedColumns returns those of a lookup's row, or with nil those of the source. It omits a field or part that is
// read in several notations, because its records then differ on purpose.
func (g *generator) checkedColumns(row model.Path) []filenotation.Column {
	var checked []filenotation.Column
	if (g.m.Source.Format == "hl7" || g.isEDI()) && row == nil { // the standard fixes its notation
		return nil
	}
	for _, use := range g.notations {
		differs := func(other notationUse) bool {
			return other.Read != use.Read && slices.Equal(other.Path, use.Path) && slices.Equal(other.Parts(), use.Parts())
		}
		if slices.Equal(use.row, row) && filenotation.ClassifierOf(use.Read) != nil && !slices.ContainsFunc(g.notations, differs) {
			use.Path = use.Path[len(namesOf(row)):]
			checked = append(checked, use.Column)
		}
	}
	return checked
}

// fileColumns returns the checked columns of the source: those that are read as a whole, and those with parts.
func (g *generator) fileColumns() (whole, parts []filenotation.Column) {
	for _, column := range g.checkedColumns(nil) {
		if column.Parts() == nil {
			whole = append(whole, column)
		} else {
			parts = append(parts, column)
		}
	}
	return whole, parts
}

// notationOf describes how a source is read. A resend compares it with that of the rejected record.
func notationOf(s model.Source) string {
	parts := []string{s.Decimal, s.DateFormat, s.Zone}
	for _, f := range s.Fields {
		if f.Read != "" {
			parts = append(parts, f.Path+": "+f.Read)
		}
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}
