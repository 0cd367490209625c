package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/ops/integration/columns"
	"signalbox.internal/node/internal/ops/integration/model"
	filenotation "signalbox.internal/node/internal/payload/notation"
)

// Notations returns the columns that an integration checks in each file before it writes anything.
func Notations(m model.Model) []filenotation.Column {
	g := newGenerator(m)
	g.integrationCode()
	return g.checkedColumns()
}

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

// retainsNotation reports whether a function leaves the digits and marks of its first argument as they are, as when
// it removes a currency.
func retainsNotation(v model.Value) bool {
	changes := func(arg model.Value) bool {
		return !isBlank(arg) && arg.Constant == "" || strings.ContainsAny(arg.Constant, "0123456789.,/-")
	}
	return among(v.Op, "upper, lower, replace") && !slices.ContainsFunc(v.Args[1:], changes)
}

// noteNotation records the notation with which a conversion reads some fields.
func (g *generator) noteNotation(fields []model.Path, conversion columns.Conversion) {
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
		use := filenotation.Column{Path: namesOf(field), Read: read}
		isKnown := func(other filenotation.Column) bool { return other.Read == read && slices.Equal(other.Path, use.Path) }
		if !slices.ContainsFunc(g.notations, isKnown) {
			g.notations = append(g.notations, use)
		}
	}
}

// checkedColumns omits a field that is read in several notations, because its records then differ on purpose.
func (g *generator) checkedColumns() []filenotation.Column {
	var checked []filenotation.Column
	if g.m.Source.Format == "hl7" { // the standard fixes its notation
		return nil
	}
	for _, use := range g.notations {
		differs := func(other filenotation.Column) bool {
			return other.Read != use.Read && slices.Equal(other.Path, use.Path)
		}
		if filenotation.ClassifierOf(use.Read) != nil && !slices.ContainsFunc(g.notations, differs) {
			checked = append(checked, use)
		}
	}
	return checked
}

// notationsCode returns the list of the checked columns, or "" if there are none.
func (g *generator) notationsCode() string {
	checked := g.checkedColumns()
	if len(checked) == 0 {
		return ""
	}
	return array(mapped(checked, func(column filenotation.Column) string {
		var o object
		o.set("path", literal(column.Path))
		o.set("read", quote(column.Read))
		return o.String()
	}))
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
