package mcp

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// The members that the node adds to arguments and results.
const (
	requestIDName = "request_id"
	inputName     = "input"
	resultName    = "result"

	maxRequestID = 200 // characters
)

type object = map[string]any

// argumentsSchema converts a service's input schema to that of a tool's arguments, which must be one object.
// Any other input is wrapped in one.
func argumentsSchema(raw json.RawMessage, needsRequestID bool) (_ json.RawMessage, wrapped bool, err error) {
	schema, err := parseSchema(raw)
	if err != nil {
		return nil, false, fmt.Errorf("read its input schema: %w", err)
	}
	eachSubschema(schema, func(s object) bool {
		delete(s, "x-mcp-header") // it would make clients repeat arguments in headers
		omitDefaultsFromRequired(s)
		return true
	})
	switch {
	case schema == nil:
		schema = object{"type": "object", "properties": object{}}
	case !isExtensible(schema):
		schema, wrapped = wrap(schema, inputName), true
		if acceptsNull(raw) {
			delete(schema, "required")
		}
	}
	if needsRequestID {
		if err := addRequestID(schema); err != nil {
			return nil, false, err
		}
	}
	text, err := json.Marshal(schema)
	return text, wrapped, err
}

// resultSchema converts a service's output schema to that of a tool's structured content. It returns nil if the
// service has none.
func resultSchema(raw json.RawMessage) (_ json.RawMessage, wrapped bool, err error) {
	schema, err := parseSchema(raw)
	if schema == nil {
		return nil, false, err
	}
	delete(schema, "$schema") // clients compile this schema, and some know no dialect by its name
	eachSubschema(schema, func(s object) bool {
		omitDefaultsFromRequired(s)
		return true
	})
	if schema["type"] != "object" {
		schema, wrapped = wrap(schema, resultName), true
	}
	text, err := json.Marshal(schema)
	return text, wrapped, err
}

// parseSchema returns nil for a schema that is absent or has no keywords.
func parseSchema(raw json.RawMessage) (object, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	value, err := ordered.DecodeMaps(raw)
	schema, _ := value.(object)
	if len(schema) == 0 {
		return nil, err
	}
	return schema, err
}

// isExtensible reports whether a schema describes an object to which a property can be added.
func isExtensible(schema object) bool {
	for keyword := range strings.FieldsSeq("$ref $dynamicRef allOf anyOf oneOf not if enum const propertyNames patternProperties minProperties maxProperties") {
		if schema[keyword] != nil {
			return false
		}
	}
	recursive := false
	eachSubschema(schema, func(s object) bool {
		ref, ok := s["$ref"].(string)
		recursive = recursive || ok && (ref == "#" || ref == schema["$id"])
		return true
	})
	return schema["type"] == "object" && !recursive
}

// wrap returns the schema of an object whose only member has the given schema.
func wrap(schema object, member string) object {
	outer := object{"type": "object", "properties": object{member: schema}, "required": []any{member}, "additionalProperties": false}
	eachSubschema(schema, func(s object) bool {
		if s["$id"] != nil {
			return false // its references are relative to itself
		}
		if ref, _ := s["$ref"].(string); movesWithSchema(ref) {
			s["$ref"] = "#/properties/" + member + ref[1:]
		}
		return true
	})
	if definitions, ok := schema["$defs"]; ok && schema["$id"] == nil { // some clients resolve references only at the root
		outer["$defs"] = definitions
		delete(schema, "$defs")
	}
	if dialect, ok := schema["$schema"]; ok { // it is valid only at the root
		outer["$schema"] = dialect
		delete(schema, "$schema")
	}
	return outer
}

// movesWithSchema reports whether a reference points into the part that [wrap] moves: all but the definitions.
func movesWithSchema(ref string) bool {
	isLocal := ref == "#" || strings.HasPrefix(ref, "#/")
	return isLocal && !strings.HasPrefix(ref, "#/$defs/")
}

func acceptsNull(schema json.RawMessage) bool {
	validator, err := service.NewValidator(schema)
	return err == nil && len(validator.Violations([]byte("null"))) == 0
}

func addRequestID(schema object) error {
	properties, _ := schema["properties"].(object)
	required, _ := schema["required"].([]any)
	if _, own := properties[requestIDName]; own || slices.Contains(required, any(requestIDName)) {
		return errors.New("its input has a field request_id, but the node uses that argument to detect repeated calls; rename the field")
	}
	if properties == nil {
		properties = object{}
	}
	properties[requestIDName] = object{
		"type": "string", "minLength": 1, "maxLength": maxRequestID,
		"description": "A unique ID that you generate for this action, such as a UUID. " +
			"To retry after an error or a timeout, send the same ID with the same arguments: the action is then not performed twice.",
	}
	schema["properties"], schema["required"] = properties, append(required, requestIDName)
	return nil
}

// omitDefaultsFromRequired makes the properties with a default optional, because the node applies it before validation.
func omitDefaultsFromRequired(schema object) {
	required, ok := schema["required"].([]any)
	if !ok {
		return
	}
	properties, _ := schema["properties"].(object)
	schema["required"] = slices.DeleteFunc(required, func(name any) bool {
		text, _ := name.(string)
		property, _ := properties[text].(object)
		_, hasDefault := property["default"]
		return hasDefault
	})
}

// eachSubschema visits a schema and, if visit returns true, its subschemas. Values such as defaults are not schemas.
func eachSubschema(value any, visit func(object) bool) {
	if list, ok := value.([]any); ok {
		for _, item := range list {
			eachSubschema(item, visit)
		}
	}
	schema, _ := value.(object)
	if schema == nil || !visit(schema) {
		return
	}
	for keyword, inner := range schema {
		switch keyword {
		case "properties", "patternProperties", "dependentSchemas", "$defs", "definitions":
			members, _ := inner.(object)
			for _, member := range members {
				eachSubschema(member, visit)
			}
		case "allOf", "anyOf", "oneOf", "prefixItems", "items", "contains", "additionalProperties", "unevaluatedProperties",
			"unevaluatedItems", "propertyNames", "not", "if", "then", "else":
			eachSubschema(inner, visit)
		}
	}
}
