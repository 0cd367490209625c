package propose

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/odb/textfile"
)

// Response returns the body that an example of a response stands for, as JSON, and its fields. Like a run, it puts a
// body that is not an object into the field value. A field that is empty in the example is optional.
func Response(example string, isSOAP bool) (body string, fields []model.SourceField, err error) {
	document, err := parseResponse(strings.TrimSpace(textfile.TrimMark(example)), isSOAP)
	if err != nil {
		return "", nil, fmt.Errorf("cannot read the example: %w", err)
	}
	if _, isObject := document.(object); !isObject {
		document = object{{"value", document}}
	}
	w := walker{}
	w.visit([]any{document}, nil, false)
	if w.truncated {
		return "", nil, errLarge
	}
	for _, l := range w.leaves {
		fields = append(fields, model.SourceField{Path: l.path.String(), Type: l.fieldType(), Optional: l.optional || len(l.values) == 0})
	}
	text, err := json.Marshal(document)
	return string(text), fields, err
}

func parseResponse(text string, isSOAP bool) (any, error) {
	switch {
	case strings.HasPrefix(text, "{"), strings.HasPrefix(text, "["):
		return parseJSON([]byte(text))
	case !strings.HasPrefix(text, "<"):
		return text, nil
	}
	d := xml.NewDecoder(strings.NewReader(text))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // the text is already decoded
	document, err := parseElement(d, xml.StartElement{}, 0)
	if err != nil || !isSOAP {
		return document, err
	}
	return soapContent(document), nil
}

// soapContent returns the content of the element in a SOAP body. The envelope around it is optional.
func soapContent(document any) any {
	content, _ := document.(object)
	if envelope, ok := content.get("Envelope").(object); ok {
		content, _ = envelope.get("Body").(object)
	}
	content = slices.DeleteFunc(content, func(m member) bool { return strings.HasPrefix(m.name, "@") })
	if len(content) == 1 {
		if inner, ok := content[0].value.(object); ok {
			return inner
		}
	}
	return content
}

// MarshalJSON retains the order of the properties.
func (o object) MarshalJSON() ([]byte, error) {
	var members []string
	for _, m := range o {
		name, _ := json.Marshal(m.name) // a string always encodes
		value, err := json.Marshal(m.value)
		if err != nil {
			return nil, err
		}
		members = append(members, string(name)+":"+string(value))
	}
	return []byte("{" + strings.Join(members, ",") + "}"), nil
}

// exampleValues has a value of each type. That of a text is also valid as a number, because IDs often are.
var exampleValues = map[string]any{
	"text": "1001", "integer": json.Number("1001"), "decimal": json.Number("12.5"), "boolean": true, "date": "2027-03-01", "datetime": "2027-03-01T10:00:00Z",
}

// ResponseExample returns an invented JSON document that has the fields, or "" without any.
func ResponseExample(fields []model.SourceField) string {
	var document any
	for _, f := range fields {
		document = withValue(document, pathOf(f.Path), exampleValues[f.Type])
	}
	text, err := json.MarshalIndent(document, "", "  ")
	if err != nil || document == nil {
		return ""
	}
	return string(text)
}

// withValue returns a document with a value at a path. Each list has one element.
func withValue(document any, path model.Path, value any) any {
	switch {
	case len(path) == 0:
		return value
	case path[0].List:
		var element any
		if list, ok := document.([]any); ok {
			element = list[0]
		}
		return []any{withValue(element, path[1:], value)}
	}
	o, _ := document.(object)
	i := slices.IndexFunc(o, func(m member) bool { return m.name == path[0].Name })
	if i < 0 {
		return append(o, member{path[0].Name, withValue(nil, path[1:], value)})
	}
	o[i].value = withValue(o[i].value, path[1:], value)
	return o
}

// MatchResponses maps each field without a value whose name is that of a response's field, together with the
// response's own name: account_id gets $account.id.
func MatchResponses(fields []model.Field, responses []model.SourceField) {
	for i, f := range fields {
		names := pathOf(f.To)
		if f.Value != nil || len(names) == 0 {
			continue
		}
		hasName := func(r model.SourceField) bool { return normalize(r.Path) == normalize(names[len(names)-1].Name) }
		if j := slices.IndexFunc(responses, hasName); j >= 0 && listDepth(pathOf(responses[j].Path)) == 0 {
			fields[i].Value = &model.Value{From: responses[j].Path}
		}
	}
}
