package registerlist

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/wire/deviceapi"
)

const (
	noColumn     = "-"
	maxTitleRows = 30
)

// field is what a column can contain. A heading that matches an earlier pattern is preferred.
type field struct {
	name     string
	headings []*regexp.Regexp
}

func newField(name string, patterns ...string) field {
	f := field{name: name}
	for _, pattern := range patterns {
		f.headings = append(f.headings, regexp.MustCompile("^(?:"+pattern+")$"))
	}
	return f
}

var fields = []field{
	newField("name", "(register|signal|tag|point|variable|parameter)?name|tag", "parameter|signal|variable|label|measurement|bezeichnung|messwert|messgröße|datenpunkt", "description|beschreibung", "title|titel"),
	newField("address", "(modbus|start|starting|pdu|hex|dec)*(reg|register|add?r|address|adresse)+(no|nr|number|nummer)?(dec|dez|de[cz]imal|hex|hexade[cz]imal|[01]based)?"),
	newField("table", "table|tabelle|(register|object)(type?|art)|area|bereich|fc|(read)?fun[ck]tions?(code)?"),
	newField("type", "(data|daten)(type?|format)", "type?", "format", "sizeofvariable|(variable|value)(type|size)"),
	newField("length", "(length|size|länge|count|anzahl|quantity|numberof)?(registers|words)|length|size|länge|count|anzahl(register)?"),
	newField("bit", "bit(no|nr|number|position)?"),
	newField("order", "(byte|word|wort)(order|reihenfolge)|endian(ness)?", "order"),
	newField("scale", "(scale|scaling|skalierungs?)(fa[ck]tor)?|fa[ck]tor|multiplier|multiplikator|gain|divisions?fa[ck]tor|divisor|divider|teiler|resolution|auflösung"),
	newField("offset", "(value)?offset|versatz"),
	newField("unit", "(eng|engineering)?units?|uom|einheit"),
	newField("deadband", "deadband|totband"),
	newField("missing", "(no|invalid|missing|nan|notavailable|unavailable|notimplemented)(value|marker|valuemarker)s?|nan|keinwert|ungültigerwert"),
}

// simplify returns the letters and digits of a text in lowercase.
func simplify(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}

func (f field) candidates(header row) (columns []int) {
	for _, pattern := range f.headings {
		for i, cell := range header.cells {
			if pattern.MatchString(simplify(cell.Text)) {
				columns = append(columns, i)
			}
		}
		if len(columns) > 0 {
			break
		}
	}
	return columns
}

// knownHeadings returns how many fields have a heading in r.
func knownHeadings(r row) (n int) {
	for _, f := range fields {
		n += min(1, len(f.candidates(r)))
	}
	return n
}

// findHeader returns the index of the first row that looks most like a header, or -1.
func findHeader(rows []row) int {
	found, best := -1, 1
	for i, r := range rows[:min(len(rows), maxTitleRows)] {
		score := maxColumns * knownHeadings(r)
		for _, cell := range r.cells {
			score += min(1, len(cell.Text))
		}
		isData := slices.ContainsFunc(r.cells, func(c xlsx.Cell) bool { return numericCell.MatchString(c.Text) })
		if score > best && !isData {
			found, best = i, score
		}
		if isData && best > 2*maxColumns {
			break
		}
	}
	return found
}

var numericCell = regexp.MustCompile(`(?i)^(0x)?\d[\da-f]*h?$`)

// findColumns assigns columns to fields. It returns the rows below the header and the unused headings.
func (p *parser) findColumns(all []row) (rows []row, ignored []string, _ error) {
	at := findHeader(all)
	if at < 0 || at == len(all)-1 {
		return nil, nil, errors.New("expected a header, such as Name, Address and Type, with one register in each row below it")
	}
	p.header, rows = all[at], all[at+1:]
	var headings []string
	for i, cell := range p.header.cells {
		for cell.Text == "" || cell.Text == noColumn || slices.Contains(headings, cell.Text) {
			cell.Text += "(" + xlsx.ColumnName(i) + ")"
		}
		headings = append(headings, cell.Text)
	}
	ignored = slices.Clone(headings)
	typeField := fields[slices.IndexFunc(fields, func(f field) bool { return f.name == "type" })]
	types, certain := typeColumn(rows, len(headings), typeField.candidates(p.header))
	if chosen := slices.Index(headings, p.given["column.type"]); chosen >= 0 {
		types = chosen
	}
	for _, f := range fields {
		o := deviceapi.RegisterOption{Name: "column." + f.name, Choices: headings}
		optional := f.name != "name" && f.name != "address"
		if optional {
			o.Choices = append([]string{noColumn}, headings...)
		}
		switch found := slices.DeleteFunc(f.candidates(p.header), func(column int) bool { return column == types }); {
		case f.name == "type" && types >= 0:
			o.Value = headings[types]
		case f.name == "type" && !certain:
		case len(found) == 0 && optional:
			o.Value = noColumn
		case len(found) == 1 && (f.name != "offset" || !resemblesAddresses(rows, found[0])):
			o.Value = headings[found[0]]
		}
		chosen := p.option(o)
		p.columns[f.name] = slices.Index(headings, chosen)
		ignored = slices.DeleteFunc(ignored, func(heading string) bool { return heading == chosen })
	}
	return rows, ignored, nil
}

// resemblesAddresses reports whether a column has many different integers. Vendors also call the
// zero-based address "offset".
func resemblesAddresses(rows []row, column int) bool {
	seen := map[string]bool{}
	for _, r := range rows {
		if column < len(r.cells) && r.cells[column].Text != "0" && numericCell.MatchString(r.cells[column].Text) {
			seen[r.cells[column].Text] = true
		}
	}
	return 4*len(seen) >= len(rows)
}

// cell returns a field of a row. A placeholder such as a dash is empty.
func (p *parser) cell(r row, field string) xlsx.Cell {
	i := p.columns[field]
	if i < 0 || i >= len(r.cells) || slices.Contains([]string{"-", "--", "–", "—", "n/a"}, strings.ToLower(r.cells[i].Text)) {
		return xlsx.Cell{}
	}
	return r.cells[i]
}

func (p *parser) heading(field string) string { return simplify(p.cell(p.header, field).Text) }
