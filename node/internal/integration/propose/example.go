package propose

import (
	"encoding/csv"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb/textfile"
)

const (
	maxTargetFields = 300
	maxTargetDepth  = 12
)

var (
	errLarge      = fmt.Errorf("the example has more than %d fields or %d levels; remove those that you do not map", maxTargetFields, maxTargetDepth)
	pathParameter = regexp.MustCompile(`\{([\w.-]+)\}`)
	quotedName    = regexp.MustCompile(`"[^"]*"`)
	isoDate       = regexp.MustCompile(`^\d{4}-\d\d-\d\d(T|$)`)
)

// Example returns the unmapped fields of a JSON or XML document, or those of a header line with its delimiter.
func Example(text string) (fields []model.Field, delimiter string, err error) {
	if text = strings.TrimSpace(textfile.TrimMark(text)); text == "" {
		return nil, "", nil
	}
	var document any
	w := walker{}
	switch text[0] {
	case '{', '[':
		document, err = parseJSON([]byte(text))
	case '<':
		d := xml.NewDecoder(strings.NewReader(text))
		d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // the text is already decoded
		document, err = parseElement(d, xml.StartElement{}, 0)
	default:
		document, delimiter, err = parseHeader(text)
	}
	if err != nil {
		return nil, "", fmt.Errorf("cannot read the example: %w", err)
	}
	w.visit([]any{document}, nil, false)
	if w.truncated || len(w.leaves) > maxTargetFields || slices.ContainsFunc(w.leaves, func(l leaf) bool { return len(l.path) > maxTargetDepth }) {
		return nil, "", errLarge
	}
	for _, l := range w.leaves {
		f := model.Field{To: l.path.String(), Type: "text", Quoted: true}
		if len(l.values) > 0 {
			if text, quoted := l.values[0].(string); !quoted || isoDate.MatchString(text) {
				f.Type, f.Quoted = valueType(l.values[0]), quoted
			}
		}
		fields = append(fields, f)
	}
	return fields, delimiter, nil
}

func parseHeader(text string) (object, string, error) {
	line, _, _ := strings.Cut(quotedName.ReplaceAllString(text, ""), "\n")
	r := csv.NewReader(strings.NewReader(text))
	if i := strings.IndexAny(line, ";\t|"); i >= 0 {
		r.Comma = rune(line[i])
	}
	r.LazyQuotes, r.TrimLeadingSpace = true, r.Comma != '\t'
	names, err := r.Read()
	var header object
	for _, name := range names {
		header = append(header, member{name: strings.TrimSpace(name)})
	}
	return header, string(r.Comma), err
}

// parseElement reads the content of an element, without namespaces. At depth 0, it reads the document.
func parseElement(d *xml.Decoder, start xml.StartElement, depth int) (any, error) {
	var element object
	for _, attribute := range start.Attr {
		if attribute.Name.Space != "xmlns" && attribute.Name.Local != "xmlns" {
			element = append(element, member{"@" + attribute.Name.Local, attribute.Value})
		}
	}
	var text []byte
	for depth <= maxTargetDepth && len(element) <= maxTargetFields {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return element, nil
		} else if err != nil {
			return nil, err
		}
		switch token := token.(type) {
		case xml.CharData:
			text = append(text, token...)
		case xml.StartElement:
			child, err := parseElement(d, token, depth+1)
			if err != nil {
				return nil, err
			}
			element = element.withChild(token.Name.Local, child)
		case xml.EndElement:
			if element == nil {
				return string(text), nil
			}
			if !isBlank(string(text)) {
				element = append(element, member{"#text", string(text)})
			}
			return element, nil
		}
	}
	return nil, errLarge
}

// withChild turns an element that repeats into a list.
func (o object) withChild(name string, child any) object {
	i := slices.IndexFunc(o, func(m member) bool { return m.name == name })
	if i < 0 {
		return append(o, member{name, child})
	}
	list, repeated := o[i].value.([]any)
	if !repeated {
		list = []any{o[i].value}
	}
	o[i].value = append(list, child)
	return o
}

// Request returns the unmapped fields of an HTTP request: the {names} in its path, and those of an example body.
func Request(path, example string) ([]model.Field, error) {
	body, delimiter, err := Example(example)
	if err != nil {
		return nil, err
	}
	if delimiter != "" {
		return nil, errors.New(`the example is neither JSON nor XML; enter a body such as {"id": ""}`)
	}
	var fields []model.Field
	var names []string
	for _, match := range pathParameter.FindAllStringSubmatch(path, -1) {
		names = appendNew(names, match[1])
	}
	for _, name := range names {
		fields = append(fields, model.Field{To: model.Path{{Name: "params"}, {Name: name}}.String(), Type: "text", Quoted: true, Required: true, Needed: true})
	}
	for _, f := range body {
		f.To = append(model.Path{{Name: "json"}}, pathOf(f.To)...).String()
		fields = append(fields, f)
	}
	return fields, nil
}
