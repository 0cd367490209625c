package workflow

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
)

// jsonSchema is a decoded schema. An absent or boolean one is nil.
type jsonSchema = map[string]any

// acceptsAll reports whether a new schema evidently accepts every input that the old one did. It understands
// objects, lists and enumerations; any other added or changed constraint counts as a restriction.
func acceptsAll(after, before json.RawMessage) bool {
	var a, b jsonSchema
	_, _ = json.Unmarshal(after, &a), json.Unmarshal(before, &b) // an absent schema accepts everything
	return includes(a, b)
}

func includes(after, before jsonSchema) bool {
	for keyword, value := range after {
		if !reflect.DeepEqual(value, before[keyword]) && !keywordIncludes(keyword, after, before) {
			return false
		}
	}
	if after["additionalProperties"] != false {
		return true
	}
	for name := range maps.Keys(schemaAt(before, "properties")) {
		if _, retained := schemaAt(after, "properties")[name]; !retained {
			return false
		}
	}
	return true
}

// keywordIncludes reports whether a keyword that has changed rejects nothing new.
func keywordIncludes(keyword string, after, before jsonSchema) bool {
	properties := schemaAt(after, "properties")
	switch keyword {
	case "title", "description", "default", "examples", "$schema":
		return true
	case "additionalProperties":
		return after[keyword] == true
	case "items":
		return includes(schemaAt(after, keyword), schemaAt(before, keyword))
	case "enum":
		return before[keyword] != nil && !slices.ContainsFunc(listAt(before, keyword), func(value any) bool { return !hasItem(after, keyword, value) })
	case "required":
		return !slices.ContainsFunc(listAt(after, keyword), func(value any) bool {
			name, _ := value.(string)
			_, hasDefault := schemaAt(properties, name)["default"]
			return !hasDefault && !hasItem(before, keyword, value)
		})
	case "properties":
		for name := range maps.Keys(schemaAt(before, keyword)) {
			if !includes(schemaAt(properties, name), schemaAt(schemaAt(before, keyword), name)) {
				return false
			}
		}
		return true
	}
	return false
}

func schemaAt(s jsonSchema, key string) jsonSchema {
	inner, _ := s[key].(jsonSchema)
	return inner
}

func listAt(s jsonSchema, key string) []any {
	list, _ := s[key].([]any)
	return list
}

func hasItem(s jsonSchema, key string, item any) bool {
	return slices.ContainsFunc(listAt(s, key), func(other any) bool { return reflect.DeepEqual(item, other) })
}
