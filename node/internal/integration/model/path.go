package model

import (
	"fmt"
	"strings"
)

// Path is a location in a record, written as lines[].sku. A backslash escapes the next character. Metadata is below
// $meta, the result of a step is $NAME, and the fields of an HL7 message are single names such as PID-5\.1.
type Path []Segment

// Segment is a name, or every element of a list.
type Segment struct {
	Name string
	List bool
}

// ParsePath parses the text of a path. The empty text is the record itself.
func ParsePath(text string) (Path, error) {
	var path Path
	for rest := text; rest != ""; {
		if after, ok := strings.CutPrefix(rest, "[]"); ok {
			path, rest = append(path, Segment{List: true}), after
			continue
		}
		separated := len(path) == 0
		if !separated {
			rest, separated = strings.CutPrefix(rest, ".")
		}
		var name string
		if name, rest = cutName(rest); name == "" || !separated {
			return nil, fmt.Errorf(`%q is not a path such as lines[].sku; write a dot that is part of a name as \. instead`, text)
		}
		path = append(path, Segment{Name: name})
	}
	return path, nil
}

func cutName(text string) (name, rest string) {
	var b strings.Builder
	for text != "" && text[0] != '.' && !strings.HasPrefix(text, "[]") {
		if text[0] == '\\' && len(text) > 1 {
			text = text[1:]
		}
		b.WriteByte(text[0])
		text = text[1:]
	}
	return b.String(), text
}

var nameEscaper = strings.NewReplacer(`\`, `\\`, `.`, `\.`, `[]`, `\[]`, `{`, `\{`, `}`, `\}`, `|`, `\|`)

// String is the inverse of [ParsePath]. The result is also valid inside a template's braces.
func (p Path) String() string {
	var b strings.Builder
	for i, segment := range p {
		switch {
		case segment.List:
			b.WriteString("[]")
		case i > 0:
			b.WriteByte('.')
		}
		b.WriteString(nameEscaper.Replace(segment.Name))
	}
	return b.String()
}
