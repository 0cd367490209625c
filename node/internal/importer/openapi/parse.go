package openapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"signalbox.internal/odb/textfile"
)

// Limits of a document.
const (
	MaxSize   = 16 << 20 // bytes
	maxDepth  = 100
	maxValues = 1_000_000 // after YAML aliases are expanded
)

var (
	errTooDeep       = fmt.Errorf("it is nested more than %d levels deep", maxDepth)
	errTooManyValues = errors.New("it has more than 1,000,000 values or lines; remove the paths that you do not need")
)

// parse reads JSON or YAML and checks the OpenAPI version. odb.ParseYAML is not used, because
// published documents are larger and deeper than it allows, and some repeat keys.
func parse(document string) (node, error) {
	if len(document) > MaxSize {
		return node{}, errors.New("it is larger than 16 MiB; remove the paths that you do not need")
	}
	separators := 0 // bounds the parser's memory
	for _, s := range []string{"\n", "\r", ",", "[", "{", "- "} {
		separators += strings.Count(document, s)
	}
	if separators > 2*maxValues {
		return node{}, errTooManyValues
	}
	value, err := parseTree(textfile.TrimMark(document))
	if err != nil {
		return node{}, err
	}
	root := node{value: value, pointer: "#"}
	number, _ := root.get("openapi").value.(json.Number) // 3.0 without quotes
	switch version := root.get("openapi").text() + number.String() + "."; {
	case strings.HasPrefix(version, "3.0."), strings.HasPrefix(version, "3.1."):
		return root, nil
	case root.has("swagger"):
		return fromSwagger(root)
	}
	return node{}, errors.New("its openapi field must have the version 3.0 or 3.1")
}

func parseTree(document string) (any, error) {
	budget := maxValues
	if json.Valid([]byte(document)) {
		var value any
		decoder := json.NewDecoder(strings.NewReader(document))
		decoder.UseNumber()
		if err := decoder.Decode(&value); err != nil {
			return nil, err
		}
		return value, checkJSON(value, 0, &budget)
	}
	var root yaml.Node
	if err := yaml.Unmarshal([]byte(document), &root); err != nil {
		return nil, fmt.Errorf("it is not valid JSON or YAML: %s", plain(err.Error()))
	}
	if len(root.Content) == 0 {
		return nil, errors.New("it is empty")
	}
	return fromYAML(root.Content[0], 0, &budget)
}

func spend(depth int, budget *int) error {
	if depth > maxDepth {
		return errTooDeep
	}
	if *budget--; *budget < 0 {
		return errTooManyValues
	}
	return nil
}

func checkJSON(value any, depth int, budget *int) error {
	if err := spend(depth, budget); err != nil {
		return err
	}
	items, _ := value.([]any)
	fields, _ := value.(map[string]any)
	for _, field := range fields {
		items = append(items, field)
	}
	for _, item := range items {
		if err := checkJSON(item, depth+1, budget); err != nil {
			return err
		}
	}
	return nil
}

// fromYAML returns what the same document in JSON would give. Keys such as 200, and dates, stay text.
func fromYAML(n *yaml.Node, depth int, budget *int) (any, error) {
	if err := spend(depth, budget); err != nil {
		return nil, err
	}
	switch n.Kind {
	case yaml.AliasNode:
		return fromYAML(n.Alias, depth+1, budget)
	case yaml.MappingNode:
		return mappingFromYAML(n, depth, budget)
	case yaml.SequenceNode:
		items := make([]any, len(n.Content))
		for i, item := range n.Content {
			var err error
			if items[i], err = fromYAML(item, depth+1, budget); err != nil {
				return nil, err
			}
		}
		return items, nil
	default:
		return scalarFromYAML(n), nil
	}
}

func mappingFromYAML(n *yaml.Node, depth int, budget *int) (any, error) {
	fields := map[string]any{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		value, err := fromYAML(n.Content[i+1], depth+1, budget)
		if err != nil {
			return nil, err
		}
		if n.Content[i].ShortTag() != "!!merge" {
			fields[n.Content[i].Value] = value
			continue
		}
		sources, _ := value.([]any)
		for _, source := range append(sources, value) {
			merged, _ := source.(map[string]any)
			for key, field := range merged {
				if _, set := fields[key]; !set {
					fields[key] = field
				}
			}
		}
	}
	return fields, nil
}

func scalarFromYAML(n *yaml.Node) any {
	switch tag := n.ShortTag(); {
	case tag == "!!null":
		return nil
	case tag == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case (tag == "!!int" || tag == "!!float") && len(n.Value) < 100 && numberPattern.MatchString(n.Value):
		return json.Number(n.Value)
	}
	return n.Value
}
