package propose

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// member is a property of an object. A parsed value is an object, []any, string, json.Number, bool or nil.
type member struct {
	name  string
	value any
}

// object retains the order of its properties.
type object []member

func (o object) get(name string) any {
	if i := slices.IndexFunc(o, func(m member) bool { return m.name == name }); i >= 0 {
		return o[i].value
	}
	return nil
}

func parseJSON(data []byte) (any, error) {
	// Unmarshal also limits the depth.
	if err := json.Unmarshal(data, new(json.RawMessage)); err != nil {
		return nil, err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	return decode(d)
}

func decode(d *json.Decoder) (any, error) {
	token, err := d.Token()
	if _, opens := token.(json.Delim); !opens {
		return token, err
	}
	elements := []any{}
	for d.More() && err == nil {
		var element any
		element, err = decode(d)
		elements = append(elements, element)
	}
	_, closing := d.Token()
	if err = errors.Join(err, closing); err != nil || token == json.Delim('[') {
		return elements, err
	}
	var o object
	for pair := range slices.Chunk(elements, 2) {
		name, _ := pair[0].(string)
		o = append(o, member{name, pair[1]})
	}
	return o, nil
}

// leaf is a field with its values that are not empty.
type leaf struct {
	path     model.Path
	optional bool
	values   []any
	declared model.SourceField // what a layout says of it
}

const (
	maxSourceFields = 1000
	maxSourceDepth  = 40
)

// walker collects the leaves of documents.
type walker struct {
	xml       bool
	repeated  []string   // lists, even where the documents have a single element
	lists     [][]string // the names that lead to each loop of EDI
	leaves    []leaf
	truncated bool
}

func isBlank(value any) bool {
	text, isText := value.(string)
	return value == nil || isText && strings.TrimSpace(text) == ""
}

func isList(value any) bool {
	_, ok := value.([]any)
	return ok
}

func flatten(values []any) []any {
	var elements []any
	for _, value := range values {
		if list, ok := value.([]any); ok {
			elements = append(elements, list...)
		} else {
			elements = append(elements, value)
		}
	}
	return elements
}

// visit takes all occurrences of one path. An element is a list if it is one anywhere.
func (w *walker) visit(occurrences []any, path model.Path, optional bool) {
	if len(w.leaves) == maxSourceFields || len(path) > maxSourceDepth {
		w.truncated = true
		return
	}
	if slices.ContainsFunc(occurrences, isList) || slices.Contains(w.repeated, path.String()+"[]") || w.isUsualList(path) {
		w.visit(flatten(occurrences), append(slices.Clip(path), model.Segment{List: true}), optional)
		return
	}
	var names []string
	var values []any
	children, filled := map[string][]any{}, 0
	for _, occurrence := range occurrences {
		if isBlank(occurrence) {
			continue
		}
		filled++
		o, isObject := occurrence.(object)
		if !isObject {
			values = append(values, occurrence)
		}
		for _, m := range o {
			if w.xml && m.name == "#text" {
				values = append(values, m.value)
			} else if children[m.name] = append(children[m.name], m.value); len(children[m.name]) == 1 && m.name != "" {
				names = append(names, m.name)
			}
		}
	}
	if values = slices.DeleteFunc(values, isBlank); len(path) > 0 && (len(values) > 0 || len(names) == 0) {
		w.leaves = append(w.leaves, leaf{path: path, optional: optional, values: values})
	}
	for _, name := range names {
		w.visit(children[name], append(slices.Clip(path), model.Segment{Name: name}), optional || len(children[name]) < filled)
	}
}
