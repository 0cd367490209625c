// Package nodemessage describes the messages that the node builds for services, such as a mail or a reading. Of such
// a message, a service gets the fields that its input type declares. That requires proof of the message's origin,
// because a partner's payload can have the same shape. Without proof, only the node's metadata is omitted.
//
// The message's struct declares the role of a field in the tag "input", separated by commas:
//
//	key        identifies the message, together with its other keys. Stored messages must have it too
//	keep       is never omitted
//	meta       is the node's metadata, so it is also omitted without proof of origin
//	loss       reports a loss, so it is omitted only if it is empty
//	loss=VALUE is like loss, for a field in which VALUE means that nothing was lost
//
// The contents of a map or an interface are the partner's, so nothing in them is omitted.
// node/cmd/declgen collects the descriptions in a table.
package nodemessage

import (
	"reflect"
	"slices"
	"strings"
)

// Message describes one kind of message. A path joins the names of fields with slashes, and has no array indexes.
type Message struct {
	Transport string            // the channel of the calls that get it from the node
	Keys      []string          // the paths by which it is recognized
	Fields    []string          // the paths that can be omitted with any value
	Meta      []string          // those of Fields that are the node's metadata
	Losses    map[string]string // the paths that report a loss, each with the text that means none
}

// Describe returns the description of a message that has the fields of all structs.
func Describe(transport string, structs ...any) Message {
	m := Message{Transport: transport, Losses: map[string]string{}}
	for _, s := range structs {
		m.add("", reflect.TypeOf(s))
	}
	return m
}

func (m *Message) add(prefix string, t reflect.Type) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return
	}
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" && name != "-" {
			m.addField(prefix+name, field.Tag.Get("input"))
			m.add(prefix+name+"/", field.Type)
		}
	}
}

func (m *Message) addField(path, tag string) {
	isOptional := true
	for option := range strings.SplitSeq(tag, ",") {
		switch name, value, _ := strings.Cut(option, "="); name {
		case "key":
			m.Keys = append(m.Keys, path)
		case "loss":
			m.Losses[path], isOptional = value, false
		case "meta":
			m.Meta = append(m.Meta, path)
		case "keep":
			isOptional = false
		}
	}
	if isOptional {
		m.Fields = append(m.Fields, path)
	}
}

// Recognize returns the description of the message whose shape a decoded JSON object has, or nil.
// The shape does not prove that the node has built it.
func Recognize(object map[string]any) *Message {
	for i, m := range table {
		if !slices.ContainsFunc(m.Keys, func(key string) bool { return !has(object, key) }) {
			return &table[i]
		}
	}
	return nil
}

// RecognizeMeta is [Recognize] for an object of unknown origin. Its description permits omitting only metadata.
func RecognizeMeta(object map[string]any) *Message {
	if m := Recognize(object); m != nil && len(m.Meta) > 0 {
		return &Message{Fields: m.Meta}
	}
	return nil
}

// Find returns the objects at any depth of a decoded JSON value that have the shape of a message. Within a message,
// it searches only the fields that contain keys, such as the readings of a batch.
func Find(value any) (found []map[string]any) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			found = append(found, Find(element)...)
		}
	case map[string]any:
		m := Recognize(v)
		if m != nil {
			found = append(found, v)
		}
		for name, field := range v {
			if m == nil || slices.ContainsFunc(m.Keys, func(key string) bool { return strings.HasPrefix(key, name+"/") }) {
				found = append(found, Find(field)...)
			}
		}
	}
	return found
}

// has inspects only the first element of an array.
func has(value any, path string) bool {
	if list, _ := value.([]any); len(list) > 0 {
		value = list[0]
	}
	name, rest, isNested := strings.Cut(path, "/")
	object, _ := value.(map[string]any)
	field, found := object[name]
	return found && (!isNested || has(field, rest))
}

// IsTransport reports whether the node builds the messages of a transport.
func IsTransport(name string) bool {
	return slices.ContainsFunc(table, func(m Message) bool { return m.Transport == name })
}

// CanOmit reports whether the field at path can be omitted with this decoded value.
func (m *Message) CanOmit(path string, value any) bool {
	none, isLoss := m.Losses[path]
	if !isLoss {
		return slices.Contains(m.Fields, path)
	}
	switch v := value.(type) {
	case nil:
		return true
	case string:
		return v == none
	case bool:
		return !v
	case []any:
		return len(v) == 0
	case map[string]any:
		return len(v) == 0
	}
	return false
}
