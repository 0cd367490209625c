package mcp

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"signalbox.internal/node/library/ordered"
)

// This file adapts the schema of a tool's arguments to clients that reject all tools because of one schema.

const (
	maxArgumentName = 64
	suffixLength    = 8
)

var (
	argumentName = regexp.MustCompile(`^[a-zA-Z0-9_.-]{1,64}$`)
	otherLetters = regexp.MustCompile(`[^a-zA-Z0-9_.-]+`)
	accents      = regexp.MustCompile(`\p{Mn}`)
	spelledOut   = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "Ä", "Ae", "Ö", "Oe", "Ü", "Ue", "ß", "ss")
	pointerStep  = strings.NewReplacer("~", "~0", "/", "~1")
)

// aliases are the names under which agents see arguments, by the service's own names. Valid names have none.
type aliases map[string]string

// adaptSchema returns a schema of arguments in which each argument has a valid name, and each array has items.
func adaptSchema(raw json.RawMessage) (json.RawMessage, aliases, error) {
	schema, err := parseSchema(raw)
	if err != nil {
		return nil, nil, err
	}
	eachSubschema(schema, func(s object) bool {
		addItems(s)
		return true
	})
	properties, _ := schema["properties"].(object)
	names := chooseAliases(slices.Sorted(maps.Keys(properties)))
	if len(names) > 0 {
		names.rename(schema, properties)
	}
	text, err := json.Marshal(schema)
	return text, names, err
}

// addItems gives an array the keyword items as an object, without changing what it accepts.
func addItems(schema object) {
	types, _ := schema["type"].([]any)
	if schema["type"] != "array" && !slices.Contains(types, "array") {
		return
	}
	if schema["items"] == false && schema["maxItems"] == nil {
		tuple, _ := schema["prefixItems"].([]any)
		schema["maxItems"] = len(tuple)
	}
	if _, isBoolean := schema["items"].(bool); isBoolean || schema["items"] == nil {
		schema["items"] = object{}
	}
}

// chooseAliases names the invalid ones among the arguments. All that compete for an alias get a digest as a suffix,
// so that no alias passes from one of them to another when the service changes.
func chooseAliases(arguments []string) aliases {
	claims := map[string]int{"": 1, requestIDName: 1}
	for _, name := range arguments {
		claims[simplify(name)]++
	}
	names := aliases{}
	for _, name := range arguments {
		if argumentName.MatchString(name) {
			continue
		}
		alias := simplify(name)
		if claims[alias] > 1 {
			stem := alias[:min(len(alias), maxArgumentName-suffixLength-1)]
			for sum := digest(name); claims[alias] > 0; sum = digest(sum) {
				alias = stem + "_" + sum[:suffixLength]
			}
			claims[alias]++
		}
		names[name] = alias
	}
	return names
}

// simplify returns the closest valid name, or "" if there is none.
func simplify(name string) string {
	if argumentName.MatchString(name) {
		return name
	}
	name = spelledOut.Replace(norm.NFC.String(name))
	name = accents.ReplaceAllString(norm.NFKD.String(name), "")
	name = strings.Trim(otherLetters.ReplaceAllString(name, "_"), "_")
	return name[:min(len(name), maxArgumentName)]
}

// rename applies the aliases to a schema with the given properties.
func (names aliases) rename(schema, properties object) {
	for own, alias := range names {
		if property, ok := properties[own].(object); ok {
			description, _ := property["description"].(string)
			property["description"] = strings.TrimSpace(fmt.Sprintf("The field %q. %s", own, description))
		}
		properties[alias] = properties[own]
		delete(properties, own)
	}
	required, _ := schema["required"].([]any)
	for i, name := range required {
		if own, _ := name.(string); names[own] != "" {
			required[i] = names[own]
		}
	}
	for _, keyword := range []string{"dependentRequired", "dependentSchemas", "dependencies"} {
		delete(schema, keyword) // they have the own names, and the service's schema still enforces them
	}
	eachSubschema(schema, func(s object) bool {
		ref, _ := s["$ref"].(string)
		if path, ok := strings.CutPrefix(ref, "#/properties"); ok {
			s["$ref"] = "#/properties" + names.fragment(path)
		}
		return true
	})
}

// fragment is like [aliases.pointer] for a pointer that is part of a URL.
func (names aliases) fragment(escaped string) string {
	pointer, err := url.PathUnescape(escaped)
	if err != nil || names.pointer(pointer) == pointer {
		return escaped
	}
	return (&url.URL{Fragment: names.pointer(pointer)}).EscapedFragment()
}

// pointer converts a JSON pointer into the service's input to one into the arguments.
func (names aliases) pointer(own string) string {
	for name, alias := range names {
		if rest, ok := strings.CutPrefix(own, "/"+pointerStep.Replace(name)); ok && (rest == "" || rest[0] == '/') {
			return "/" + alias + rest
		}
	}
	return own
}

// describeFault returns a validation error of the service's input in the names that the agent knows.
func (names aliases) describeFault(pointer, message string) string {
	if pointer == "" { // it can quote an argument
		for own, alias := range names {
			message = strings.ReplaceAll(message, strconv.Quote(own), strconv.Quote(alias))
		}
		return message
	}
	return strings.TrimPrefix(names.pointer(pointer), "/") + ": " + message
}

// restore gives the arguments the service's own names, which a caller may also use itself. Values retain their text.
func (names aliases) restore(arguments []byte) (restored []byte, err error) {
	if len(names) == 0 {
		return arguments, nil
	}
	ownNames := make(map[string]string, len(names))
	for own, alias := range names {
		ownNames[alias] = own
	}
	restored = []byte("{")
	given := map[string]bool{}
	ordered.Members(arguments, func(name string, value json.RawMessage) {
		if own, isAlias := ownNames[name]; isAlias {
			name = own
		}
		if alias := names[name]; alias != "" {
			if given[name] {
				err = fmt.Errorf("%s: is given twice, because %q is the same argument; send only one of them", alias, name)
			}
			given[name] = true
		}
		restored = appendMember(restored, name, value)
	})
	return append(restored, '}'), err
}
