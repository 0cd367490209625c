package propose

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
	"signalbox.internal/node/library/edi"
)

// Sample describes the records of a sample.
type Sample struct {
	Fields   []model.SourceField
	Examples map[string][]string // up to three values by path
	Lists    []string            // outer ones first
	// NumericText lists the fields that are text only because their numbers are JSON strings.
	NumericText []string

	// Decimal and DateFormat are empty unless the values prove them.
	Decimal, DateFormat string
	// The sample has values such as 1.250 or 01/02/2027, and neither it nor the source settles their meaning.
	AmbiguousDecimal, AmbiguousDate bool
	// If the columns have different notations, Deviating lists the fields that got their own, and Undecided those that
	// have only such values.
	Deviating, Undecided []string
	Truncated            bool // it has more fields than are listed
}

// Analyze finds the fields of records. An XML element or HL7 segment stays a list if source.Fields marks it as one.
func Analyze(records []json.RawMessage, source model.Source) (Sample, error) {
	var parsed []any
	for i, text := range records {
		record, err := parseJSON(text)
		if err != nil {
			return Sample{}, fmt.Errorf("record %d of the sample is not JSON: %w", i+1, err)
		}
		if o, _ := record.(object); o.get("$unparsed") == nil {
			parsed = append(parsed, record)
		}
	}
	w := walker{xml: source.Format == "xml"}
	if w.xml {
		w.repeated = listsIn(slices.Concat(source.Fields, renamedListFields(parsed, source.Fields)))
	}
	switch source.Format {
	case "hl7":
		w.visitHL7(parsed, source.Fields)
	case edi.EDIFACT, edi.X12:
		w.visitEDI(parsed, source)
	case "bytes":
		return Sample{Fields: []model.SourceField{{Path: "size", Type: "integer"}}}, nil
	default:
		w.visit(parsed, nil, false)
	}
	return w.sample(source), nil
}

func (w *walker) sample(source model.Source) Sample {
	sample := Sample{Examples: map[string][]string{}, Truncated: w.truncated}
	w.followLayout(source)
	var numbers, dates []column
	for i, l := range w.leaves {
		field := model.SourceField{Path: l.path.String(), Type: l.typeIn(source.Format), Optional: l.optional}
		switch { // a target may convert text too
		case l.declared.Type != "":
			field.Type, field.Read = l.declared.Type, l.declared.Read
		case edi.IsStandard(source.Format): // the standard fixes its notation
		case field.Type == "decimal":
			numbers = append(numbers, column{field: i, texts: l.texts()})
		case field.Type == "date" || field.Type == "datetime":
			dates = append(dates, column{field: i, texts: l.texts()})
		}
		if field.Type == "decimal" && l.isQuoted(source) {
			field.Type, sample.NumericText = "text", append(sample.NumericText, field.Path)
		}
		sample.Fields, sample.Examples[field.Path] = append(sample.Fields, field), l.examples()
	}
	sample.Lists = listsIn(sample.Fields)
	if source.Query == nil { // a database returns plain notation
		sample.Decimal, sample.AmbiguousDecimal = sample.findNotation(numbers, source.Decimal, decimalMark, ambiguousNumber)
	}
	sample.DateFormat, sample.AmbiguousDate = sample.findNotation(dates, source.DateFormat, dateFormat, localDate)
	return sample
}

// followLayout makes the columns of a source's layout the leaves, including those of lines that the sample lacks.
func (w *walker) followLayout(source model.Source) {
	columns := layout.FieldsOf(source)
	if columns == nil {
		return
	}
	found := w.leaves
	w.leaves = nil
	for _, c := range columns {
		l := leaf{path: c.Path}
		if i := slices.IndexFunc(found, func(other leaf) bool { return slices.Equal(other.path, c.Path) }); i >= 0 {
			l.values = found[i].values
		}
		switch isCount := c.Column.Total != nil && c.Column.Total.Op != "sum"; {
		case isCount || c.Column.Decimals != nil && *c.Column.Decimals == 0:
			l.declared.Type = "integer"
		case c.Column.IsNumber:
			l.declared.Type = "decimal"
		case c.Column.Align != "":
			l.declared.Type = "text"
		case IsDateColumn(l.texts()):
			l.declared = model.SourceField{Type: "date", Read: "yyyyMMdd"}
		}
		w.leaves = append(w.leaves, l)
	}
}

// WholeColumns replaces the members of a query's JSON column with the column, because later rows can have others.
// It retains them if the stored fields list members, and retains the base64 text of a new binary column.
func WholeColumns(fields, stored []model.SourceField) (columns []model.SourceField) {
	has := func(list []model.SourceField, path string) bool {
		return slices.ContainsFunc(list, func(f model.SourceField) bool { return f.Path == path })
	}
	for _, f := range fields {
		name := pathOf(f.Path)[:1].String()
		isBinary := f.Path == name+".base64" && !has(stored, name)
		switch {
		case f.Type == "" && has(stored, f.Path+".base64"): // NULL in this sample
			columns = append(columns, model.SourceField{Path: f.Path + ".base64", Type: "text"})
		case isBinary || isParent(name, stored) || !isParent(name, fields):
			columns = append(columns, f)
		case !has(columns, name):
			columns = append(columns, model.SourceField{Path: name, Type: "json"})
		}
	}
	return columns
}

func (l leaf) texts() []string {
	var texts []string
	for _, value := range l.values {
		if text, ok := value.(string); ok {
			texts = append(texts, strings.TrimSpace(text))
		}
	}
	return texts
}

func (l leaf) examples() []string {
	examples := []string{}
	for i := 0; i < len(l.values) && len(examples) < 3; i++ {
		if text := fmt.Sprintf("%.80s", fmt.Sprint(l.values[i])); !slices.Contains(examples, text) {
			examples = append(examples, text)
		}
	}
	return examples
}

// Difference lists the paths in which a sample differs from the stored fields.
type Difference struct {
	Missing  []string          // not optional, and absent from some or all records
	Added    []string          // unknown so far
	Repeated []string          // elements that have become lists; see [Repeat]
	Renamed  map[string]string // the probable new path of a missing field; see [Rename]
}

// Compare compares the fields of a new sample with those of a model.
func Compare(stored, sample []model.SourceField) Difference {
	d := Difference{Renamed: map[string]string{}, Repeated: newSegmentLists(stored, sample)}
	storedAt, sampleAt := byNames(stored), byNames(sample)
	var added []model.SourceField
	for _, f := range sample {
		if _, known := storedAt[withoutLists(f.Path)]; !known && (f.Type != "" || !isParent(f.Path, stored)) {
			added, d.Added = append(added, f), append(d.Added, f.Path)
		}
	}
	for _, f := range stored {
		now, found := sampleAt[withoutLists(f.Path)]
		if found {
			d.Repeated = appendNew(d.Repeated, newLists(pathOf(f.Path), pathOf(now.Path))...)
		}
		if f.Optional || found && !now.Optional {
			continue
		}
		match := bestMatch(pathOf(f.Path), candidatesOf(added, nil), false)
		if match != "" {
			d.Renamed[f.Path] = match
		}
		if match != "" || !hasEmptyParent(f.Path, sampleAt) {
			d.Missing = append(d.Missing, f.Path)
		}
	}
	if len(d.Missing) == 1 && len(d.Added) == 1 {
		d.Renamed[d.Missing[0]] = d.Added[0]
	}
	return d
}

func withoutLists(path string) string {
	return slices.DeleteFunc(pathOf(path), func(s model.Segment) bool { return s.List }).String()
}

func byNames(fields []model.SourceField) map[string]model.SourceField {
	index := map[string]model.SourceField{}
	for _, f := range fields {
		index[withoutLists(f.Path)] = f
	}
	return index
}

func isParent(path string, fields []model.SourceField) bool {
	return slices.ContainsFunc(fields, func(f model.SourceField) bool {
		return strings.HasPrefix(f.Path, path+".") || strings.HasPrefix(f.Path, path+"[]")
	})
}

// hasEmptyParent reports whether a path is below a field that has no value in the sample, and therefore no type.
func hasEmptyParent(text string, sample map[string]model.SourceField) bool {
	path := pathOf(withoutLists(text))
	for i := range path {
		if f, ok := sample[path[:i].String()]; ok && f.Type == "" {
			return true
		}
	}
	return false
}

// newLists returns the starts of a stored path that are lists only in the same path of a sample.
func newLists(stored, sample model.Path) []string {
	var lists []string
	i := 0
	for _, segment := range sample {
		for !segment.List && stored[i].List {
			i++
		}
		if i < len(stored) && stored[i] == segment {
			i++
		} else {
			lists = append(lists, stored[:i].String())
		}
	}
	return lists
}
