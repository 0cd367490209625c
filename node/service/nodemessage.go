package service

import (
	"encoding/json"
	"slices"
	"sync"

	"signalbox.internal/node/library/nodemessage"
	"signalbox.internal/node/library/ordered"
)

// recognizer returns the description of an object if it counts as a message that the node has built, or nil.
type recognizer func(object map[string]any) *nodemessage.Message

var blobMessage = nodemessage.Describe("", Blob{})

// serviceChannels are the values of [Call.Channel] whose input comes from a service.
var serviceChannels = []string{"topic", "workflow", "async"}

// checkInput is [schema.check] for the input of c. Of a message that the node has built, it omits the fields that s
// does not declare. Of an object that only has the shape of one, it omits at most the node's metadata.
func (c *Call) checkInput(s *schema) ([]byte, violations) {
	input, faults := s.check(c.Input)
	if len(faults) == 0 {
		return input, nil
	}
	isCallers := c.hasCallersInput()
	if isCallers && !mayHaveLayout(c.Input) && !HasBlob(c.Input) {
		return nil, faults
	}
	recognize := nodemessage.RecognizeMeta
	if c.hasNodesInput() {
		recognize = nodemessage.Recognize
	}
	reduced := s.omitUndeclared(c.Input, func(object map[string]any) *nodemessage.Message {
		id, _ := object["$blob"].(string)
		if _, isHandle := c.Blobs.find(id); isHandle {
			return &blobMessage
		}
		if m := recognizeHL7(object); m != nil || isCallers { // any channel can parse HL7
			return m
		}
		return recognize(object)
	})
	if reduced == nil {
		return nil, faults
	}
	return s.check(reduced)
}

// noteOrigin records whether the node has built the input of the root call c.
func (c *Call) noteOrigin() {
	c.built = nil
	if !c.External && nodemessage.IsTransport(c.Channel) {
		c.built = sync.OnceValue(func() []string { return messagesIn(c.Input) })
	}
}

// hasNodesInput reports whether the node has provably built all messages in the input of c: they are the root call's
// input, or equal a message in it.
func (c *Call) hasNodesInput() bool {
	if c.root.built == nil {
		return false
	}
	if !c.Nested() {
		return true
	}
	passed := messagesIn(c.Input)
	for _, message := range passed {
		if _, isBuilt := slices.BinarySearch(c.root.built(), message); !isBuilt {
			return false
		}
	}
	return len(passed) > 0
}

// messagesIn returns the messages in a JSON text, sorted. They are normalized, because a service's runtime can
// reorder fields and reformat numbers.
func messagesIn(text []byte) (messages []string) {
	var value any
	if json.Unmarshal(text, &value) != nil {
		return nil
	}
	for _, message := range nodemessage.Find(value) {
		normalized, _ := json.Marshal(message) // a decoded value always encodes
		messages = append(messages, string(normalized))
	}
	slices.Sort(messages)
	return messages
}

// hasCallersInput reports whether what resembles a message of the node in the input of c may be a caller's payload.
// A service cannot make such a payload valid by invoking another one with it.
func (c *Call) hasCallersInput() bool {
	root := c.root
	if root.built != nil || !root.External && slices.Contains(serviceChannels, root.Channel) {
		return false
	}
	if !c.Nested() {
		return true
	}
	sent, err := ordered.DecodeMaps(root.Input)
	return err == nil && recognizer(nodemessage.Recognize).findsIn(sent)
}

// findsIn reports whether there is a message at any depth of value.
func (r recognizer) findsIn(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, r.findsIn)
	case map[string]any:
		for _, field := range v {
			if r.findsIn(field) {
				return true
			}
		}
		return r(v) != nil
	}
	return false
}

// canOmit reports whether the field at path in value can be omitted. The outermost message decides, so a partner's
// payload within it is never taken for another message.
func (r recognizer) canOmit(value any, path []string) bool {
	var m *nodemessage.Message
	field := "" // the path within m
	for i, segment := range path {
		if object, ok := value.(map[string]any); ok {
			if m != nil {
				field += "/" + segment
			} else {
				m, field = r(object), segment
			}
		}
		value = valueAt(value, path[i:i+1])
	}
	return m != nil && m.CanOmit(field, value)
}
