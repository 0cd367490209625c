package openapi

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// node is a value of the document with its JSON pointer. A missing value is nil.
type node struct {
	value   any
	pointer string
}

var (
	escapePointer   = strings.NewReplacer("~", "~0", "/", "~1")
	unescapePointer = strings.NewReplacer("~1", "/", "~0", "~")
)

// maxKey bounds a key, and with maxDepth the length of a pointer. Longer keys are not found.
const maxKey = 1000

// get returns a field of an object, or an item of an array by its index.
func (n node) get(key string) node {
	child := node{pointer: n.pointer + "/" + escapePointer.Replace(key[:min(len(key), maxKey)])}
	switch v := n.value.(type) {
	case map[string]any:
		if len(key) <= maxKey {
			child.value = v[key]
		}
	case []any:
		if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(v) {
			child.value = v[i]
		}
	}
	return child
}

func (n node) has(key string) bool {
	fields, _ := n.value.(map[string]any)
	return fields[key] != nil
}

func (n node) text() string {
	text, _ := n.value.(string)
	return text
}

// keys returns the sorted keys of an object, or the indexes of an array.
func (g *generator) keys(n node) []string {
	if g.exhausted() {
		return nil
	}
	fields, _ := n.value.(map[string]any)
	items, _ := n.value.([]any)
	keys := slices.Sorted(maps.Keys(fields))
	for i := range items {
		keys = append(keys, strconv.Itoa(i))
	}
	for _, key := range keys {
		g.work += 32 + len(n.pointer) + len(key)
		if g.exhausted() {
			return nil
		}
	}
	return keys
}

// target returns what the $ref of n points to. It warns and returns false if that is not in
// this document.
func (g *generator) target(n node) (node, bool) {
	ref := n.get("$ref").text()
	g.work += len(ref)
	if g.exhausted() {
		return node{}, false
	}
	pointer, local := strings.CutPrefix(ref, "#/")
	if !local {
		g.warn(n, "the reference %.100q is ignored, because only references that start with #/ are resolved; bundle the document into one file", ref)
		return node{}, false
	}
	if decoded, err := url.PathUnescape(pointer); err == nil {
		pointer = decoded
	}
	found := g.root
	for key := range strings.SplitSeq(pointer, "/") {
		if found = found.get(unescapePointer.Replace(key)); found.value == nil {
			g.warn(n, "the reference %.100q is ignored, because its target does not exist", ref)
			return node{}, false
		}
	}
	return found, true
}

// resolve follows references until it reaches an object that is not one.
func (g *generator) resolve(n node) (node, bool) {
	for range maxDepth {
		if !n.has("$ref") {
			return n, true
		}
		var ok bool
		if n, ok = g.target(n); !ok {
			return n, false
		}
	}
	g.warn(n, "the reference is ignored, because it is circular")
	return node{}, false
}

// flag returns a boolean keyword. Another value is ignored with a warning.
func (g *generator) flag(n node, key string) (value, set bool) {
	if value, set = n.get(key).value.(bool); !set && n.has(key) {
		g.warn(n, "%s is ignored, because it is not true or false", key)
	}
	return value, set
}

// texts returns a keyword that is a string or a list of strings. Another value is ignored with a warning.
func (g *generator) texts(n node, key string) []string {
	if !n.has(key) || g.exhausted() {
		return nil
	}
	values, isList := n.get(key).value.([]any)
	if !isList {
		values = []any{n.get(key).value}
	}
	g.work += textSize(values)
	var texts []string
	for _, value := range values {
		if text, ok := value.(string); ok {
			texts = append(texts, text)
		} else {
			g.warn(n, "%s is ignored, because its value is invalid", key)
		}
	}
	return texts
}

// textSize estimates the size of a value as JSON, which YAML aliases can make far larger than
// the document.
func textSize(value any) int {
	size := 1
	switch v := value.(type) {
	case string:
		size += len(v)
	case []any:
		for _, item := range v {
			size += textSize(item)
		}
	case map[string]any:
		for key, field := range v {
			size += len(key) + textSize(field)
		}
	}
	return size
}
