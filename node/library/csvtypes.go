package library

import (
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/library/shape"
)

// columnSchemas are the values of the types option of csv.parse. An empty field is null.
var columnSchemas = map[string]string{
	"string":   `{"type":"string"}`,
	"int":      `{"type":["integer","null"]}`,
	"number":   `{"type":["number","null"]}`,
	"boolean":  `{"type":["boolean","null"]}`,
	"decimal":  `{"type":["string","null"],"format":"decimal","pattern":"."}`,
	"int64":    `{"type":["string","null"],"format":"int64","pattern":"."}`,
	"date":     `{"type":["string","null"],"format":"date"}`,
	"dateTime": `{"type":["string","null"],"format":"date-time"}`,
}

// columnTypes converts the fields of a table.
type columnTypes struct {
	notation shape.Notation
	columns  []columnType
}

type columnType struct {
	name  string // empty if the rows are arrays
	index int
	kind  string // a key of columnSchemas
}

// columnTypes reads the arguments types, decimal and dateFormat. named says that rows are objects.
func (a *arguments) columnTypes(named bool) columnTypes {
	var c columnTypes
	switch a.textOr("decimal", "") {
	case "":
	case ",", "comma":
		c.notation.Decimal = ','
	case ".", "point":
		c.notation.Decimal = '.'
	default:
		a.wrong("decimal", `must be "comma" or "point"`)
	}
	var err error
	if c.notation.Dates, err = shape.ParseDateFormat(a.textOr("dateFormat", "")); err != nil {
		a.wrong("dateFormat", "is invalid: "+err.Error())
	}
	if !named {
		for i, kind := range a.texts("types") {
			c.columns = append(c.columns, columnType{index: i, kind: kind})
		}
	} else if raw, ok := a.get("types"); ok && !ordered.Members(raw, func(name string, value json.RawMessage) {
		kind, _ := ordered.Text(value)
		c.columns = append(c.columns, columnType{name: name, kind: kind})
	}) {
		a.wrong("types", "must be an object that maps column names to types")
	}
	if len(c.columns) == 0 && c.notation != (shape.Notation{}) {
		a.wrong("types", "is required with decimal and dateFormat, because untyped fields stay strings")
	}
	for _, column := range c.columns {
		if columnSchemas[column.kind] == "" {
			a.wrong("types", "must contain only string, int, int64, number, decimal, boolean, date and dateTime")
			break
		}
	}
	return c
}

// convert converts the rows in place, and stops at the first field that it cannot read.
func (c columnTypes) convert(t *CSVTable) error {
	if len(c.columns) == 0 {
		return nil
	}
	c.notation.CommaLikely = t.Delimiter == ';'
	shapes := map[string]*shape.Shape{}
	for kind, schema := range columnSchemas {
		shapes[kind] = shape.Of(json.RawMessage(schema)).In(c.notation)
	}
	for i, row := range t.Rows {
		var err error
		read := func(column columnType, field any) any {
			return shapes[column.kind].Convert(field, func(m shape.Mismatch) { err = column.mismatch(t.Lines[i], m) })
		}
		if o, ok := row.(*Object); ok {
			for _, column := range c.columns {
				field, ok := o.Get(column.name)
				if !ok {
					return fault.New("csv.header", "types names the column %s, which the table does not have", fault.Quote(column.name))
				}
				o.Set(column.name, read(column, field))
			}
		} else {
			fields := make([]any, len(row.([]string)))
			for j, field := range row.([]string) {
				fields[j] = field
				if j < len(c.columns) {
					fields[j] = read(c.columns[j], field)
				}
			}
			t.Rows[i] = fields
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c columnType) mismatch(line int, m shape.Mismatch) error {
	field := c.name
	if field == "" {
		field = strconv.Itoa(c.index + 1)
	}
	parts, details := []string{m.Message}, ordered.Of("line", line, "field", field)
	if option := map[shape.Option]string{shape.DecimalOption: "decimal", shape.DatesOption: "dateFormat"}[m.Option]; option != "" {
		parts = append(parts, "see the option "+option)
		details.Set("option", option)
	}
	return fault.New("csv.value", "line %d, field %s: %s", line, field, strings.Join(parts, "; ")).With(details)
}
