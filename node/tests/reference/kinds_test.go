package reference

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/odb"
)

func writeKinds(t *testing.T, p *page) {
	if err := all.Declare(); err != nil {
		t.Fatal(err)
	}
	var overview [][]string
	for _, k := range odb.Kinds() {
		overview = append(overview, []string{link(code(k.Name), k.Name), prose(k.Help)})
	}
	p.heading(2, "Kinds")
	p.table([]string{"Kind", "Description"}, overview)
	for _, k := range odb.Kinds() {
		p.heading(2, k.Name)
		p.paragraph(prose(k.Help))
		if k.Fixed {
			p.paragraph("The name is set in code, so a definition of this kind cannot be renamed.")
		}
		p.table([]string{"Field", "Type", "Default", "Description"}, fieldRows("", odb.Fields(k.New())))
	}
}

// fieldRows returns a row for each field, followed by the rows of its nested fields.
func fieldRows(prefix string, fields []odb.Field) [][]string {
	var rows [][]string
	for _, f := range fields {
		standard := code(f.Default)
		if f.Required {
			standard = strings.TrimSpace("**required** " + standard)
		} else if f.Type == odb.TypeBoolean && standard == "" {
			standard = code("false")
		}
		rows = append(rows, []string{code(prefix + f.Name), fieldType(f), standard, fieldDescription(prefix, f)})
		rows = append(rows, fieldRows(prefix+f.Name+".", f.Fields)...)
		if f.Item != nil && f.Type == odb.TypeMap {
			rows = append(rows, fieldRows(prefix+f.Name+".NAME.", f.Item.Fields)...)
		} else if f.Item != nil {
			rows = append(rows, fieldRows(prefix+f.Name+"[].", f.Item.Fields)...)
		}
	}
	return rows
}

func fieldType(f odb.Field) string {
	switch {
	case f.Item != nil:
		return string(f.Type) + " of " + fieldType(*f.Item) + "s"
	case f.Ref != "":
		return link(f.Ref, f.Ref) + " name"
	}
	return string(f.Type)
}

func fieldDescription(prefix string, f odb.Field) string {
	var parts []string
	add := func(format string, args ...any) { parts = append(parts, fmt.Sprintf(format, args...)) }
	if f.WhenField != "" {
		or := ""
		if f.WhenOr != "" {
			or = ", or if " + code(prefix+f.WhenOr) + " is `true`"
		}
		add("*Only if %s is %s%s.*", code(prefix+f.WhenField), strings.ReplaceAll(codes(f.WhenIn), ", ", " or "), or)
	}
	if f.Help != "" {
		add("%s", prose(f.Help))
	} else {
		add("%s.", prose(f.Title))
	}
	if f.Enum != nil {
		add("Values: %s.", codes(f.Enum))
	}
	switch {
	case f.Min != nil && f.Max != nil:
		add("Range: %d to %d.", *f.Min, *f.Max)
	case f.Min != nil:
		add("Minimum: %d.", *f.Min)
	case f.Max != nil:
		add("Maximum: %d.", *f.Max)
	}
	if f.Example != "" {
		add("Example: %s.", code(f.Example))
	}
	if f.Class == odb.ClassSite {
		add("Site field.")
	}
	return strings.Join(parts, " ")
}
