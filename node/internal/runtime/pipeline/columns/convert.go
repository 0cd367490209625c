package columns

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/edi"
)

// Output is the representation of numbers and empty values in a result.
type Output int

// The outputs.
const (
	Text Output = iota // strings and undefined: SOAP, XML and operands
	Row                // strings and null: SQL and CSV
	JSON               // numbers and undefined
	Cell               // numbers and null: workbooks, and the parameters of a statement
)

// Context is the origin and the destination of a value.
type Context struct {
	Source model.Source
	Plain  bool   // the value is in plain notation instead of the source's
	Driver string // of a SQL target
	Zone   string // of the target
	Key    bool   // the column identifies a row
	Output Output
	// OmitsEmpty makes an empty value undefined in any output.
	OmitsEmpty bool
	// MarksNumbers lets a table tell the number 1.125 from text with a thousands separator.
	MarksNumbers bool
	// RetainsOffset makes a time in a Cell an instant, instead of a local time.
	RetainsOffset bool
}

// Conversion has a factory of package convert, and its options.
type Conversion struct {
	Factory string
	Options []Option
}

// Option is a string, int, bool or []string.
type Option struct {
	Name  string
	Value any
}

// Settings returns the options as package convert takes them.
func (c *Conversion) Settings() *value.Object {
	var settings value.Builder
	for _, option := range c.Options {
		settings.Set(option.Name, value.From(option.Value))
	}
	return settings.Object()
}

// set adds an option unless it is empty.
func (c *Conversion) set(name string, setting any) {
	switch v := setting.(type) {
	case *int:
		if v != nil {
			c.Options = append(c.Options, Option{name, *v})
		}
	case []string:
		if v != nil {
			c.Options = append(c.Options, Option{name, v})
		}
	default:
		if !slices.Contains([]any{"", 0, false}, v) {
			c.Options = append(c.Options, Option{name, v})
		}
	}
}

var factories = map[string]string{
	"integer": "toInteger", "decimal": "toDecimal", "date": "toDate", "time": "toTime", "datetime": "toDateTime", "boolean": "toBoolean", "json": "toJson",
}

// Convert returns the conversion that produces what the target stores for a field.
func Convert(f model.Field, in Context) Conversion {
	f.Value = cmp.Or(f.Value, &model.Value{})
	var s storage
	if in.Driver != "" {
		s = storageFor(in.Driver, f)
		f.Guessed = f.Guessed || f.Type == "text" || in.isText(f.Value)
		if f.Type == "text" && s.zeros == "trim" {
			s.zeros = "reject"
		}
		f.Type, f.Quoted = s.convertedType(f.Type), s.fieldType == "text" && s.kind == ""
	} else if in.Output == Cell && !f.Quoted {
		s = storage{local: !in.RetainsOffset} // a number that no cell can hold is written as text
	}
	if !f.Quoted && (in.Driver != "" || in.Output >= JSON) {
		f.Write = ""
	}
	c := Conversion{Factory: cmp.Or(factories[f.Type], "toText")}
	switch f.Type {
	case "integer", "decimal":
		c.number(f, s, in)
	case "date", "time", "datetime":
		c.date(f, s, in)
	case "boolean":
		if f.Quoted {
			c.set("as", "text")
		} else if in.Driver != "" && (in.Driver != "postgres" || s.fieldType != "boolean") {
			c.set("as", "number")
		}
	default:
		if f.Type == "json" && (f.Quoted || in.Output == Row || in.Output == Cell) {
			c.set("as", "text")
		}
		if in.MarksNumbers {
			c.set("as", "number")
		}
		c.set("exact", f.Exact && f.Type != "json" && s.kind == "" && s.values == nil)
		c.set("kind", s.kind)
		c.set("values", s.values)
	}
	c.set("maxLength", min(cmp.Or(f.MaxLength, s.maxLength), cmp.Or(s.maxLength, f.MaxLength)))
	c.set("maxBytes", s.maxBytes)
	c.set("default", f.Value.Default)
	required := f.Required && !f.Retain
	c.set("required", required)
	c.set("nullable", !required && !in.OmitsEmpty && (in.Output == Row || in.Output == Cell))
	return c
}

// isText reports whether a value is copied from a source field that has the type text.
func (in Context) isText(v *model.Value) bool {
	return !in.Plain && slices.ContainsFunc(in.Source.Fields, func(f model.SourceField) bool { return f.Path == v.From && f.Type == "text" })
}

var decimalMarks = map[string]string{"comma": "comma", ",": "comma", "point": "point", ".": "point"}

func (c *Conversion) number(f model.Field, s storage, in Context) {
	mark := decimalMarks[f.Value.Read]
	if mark == "" && !in.Plain {
		mark = decimalMarks[in.Source.Decimal]
		if slices.Contains([]string{"csv", "fixed", "xlsx"}, in.Source.Format) {
			mark = cmp.Or(mark, "unknown")
		} else if in.Source.Format == edi.EDIFACT {
			mark = "either"
		}
	}
	c.set("decimal", mark)
	c.set("guessed", f.Guessed)
	if f.Type == "integer" && f.Round != nil {
		f.Round = new(0)
	}
	c.set("round", f.Round)
	if f.Scale != nil && (s.scale == nil || *f.Scale < *s.scale) {
		s.scale = f.Scale
	}
	c.set("scale", s.scale)
	c.set("zeros", s.zeros)
	c.set("min", s.min)
	c.set("max", s.max)
	c.set("digits", s.digits)
	c.set("int64", s.exactInteger)
	if !f.Quoted && in.Output >= JSON {
		c.set("as", "number")
	} else if decimalMarks[f.Write] == "comma" {
		c.set("as", "comma")
	}
}

func (c *Conversion) date(f model.Field, s storage, in Context) {
	read := f.Value.Read
	switch {
	case read != "" || in.Plain:
	case in.Source.Format == "hl7":
		read = "hl7"
	case edi.IsStandard(in.Source.Format) && (f.Type == "time" || in.Source.DateFormat == ""):
		read = "edi"
	case f.Type != "time":
		read = in.Source.DateFormat
	}
	c.set("read", read)
	c.set("write", f.Write)
	if f.Type == "date" {
		return
	}
	if f.Value.From == "$meta.time" { // its precision is that of the node's clock, not part of the data
		f.Round = cmp.Or(f.Round, s.clockScale, s.scale)
	}
	c.set("truncate", f.Round)
	c.set("scale", s.scale)
	if f.Type == "time" {
		return
	}
	c.set("zone", in.Source.Zone)
	if s.local || f.Write != "" {
		c.set("localZone", cmp.Or(in.Zone, in.Source.Zone, "UTC"))
		c.set("unique", in.Key)
	}
	c.set("min", s.min)
	c.set("max", s.max)
}

var (
	plainNumber  = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?$`)
	plainLayouts = map[string][]string{
		"date":     {time.DateOnly},
		"time":     {time.TimeOnly, "15:04"},
		"datetime": {time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly},
	}
)

// ValidConstant reports whether text is a value of a field type in plain notation.
func ValidConstant(fieldType, text string) bool {
	switch fieldType {
	case "integer", "decimal":
		return plainNumber.MatchString(text) && (fieldType == "decimal" || !strings.Contains(text, "."))
	case "boolean":
		return text == "true" || text == "false"
	}
	layouts := plainLayouts[fieldType]
	return layouts == nil || slices.ContainsFunc(layouts, func(layout string) bool {
		_, err := time.Parse(layout, strings.Replace(text, " ", "T", 1))
		return err == nil
	})
}
