package service

import (
	"slices"

	"signalbox.internal/node/library/ordered"
)

// nodeMessage is a kind of JSON object that the node builds for services. It is recognized by its
// fields, because stored messages and those that a service passes on do not name their origin.
type nodeMessage struct {
	is    func(object map[string]any) bool
	added []string // since its first release; they are omitted for an input type that lacks them
}

// nodeMessages lists the messages that have gained fields. A field is not listed if omitting it would
// hide a loss or alter data, as with a mail's defects. Such a field may occur only with a new setting,
// or in a message that was rejected before.
var nodeMessages = []nodeMessage{
	{isOPCUAChange, []string{"received", "unit", "id", "channel"}},
	{isModbusReading, []string{"units", "id", "channel"}},
	{isReadingBatch, []string{"channel"}},
	{isAlert, []string{"affected", "url"}},
	{isHL7Message, []string{"layout"}}, // see [Call.OmittedLayout]
}

// nodeChannels are the values of [Call.Channel] whose input comes from the node or from a service.
var nodeChannels = []string{"modbus", "opcua", "alert", "topic", "workflow", "async"}

func isOPCUAChange(object map[string]any) bool {
	return hasFields(object, "name", "node", "value", "quality", "status", "time")
}

func isModbusReading(object map[string]any) bool {
	return hasFields(object, "time", "quality", "values")
}

func isReadingBatch(object map[string]any) bool {
	readings, _ := object["readings"].([]any)
	if len(readings) == 0 {
		return false
	}
	first, _ := readings[0].(map[string]any)
	return isOPCUAChange(first) || isModbusReading(first)
}

func isAlert(object map[string]any) bool {
	return hasFields(object, "status", "incident", "cluster", "rule", "condition", "object", "severity", "message", "since")
}

func hasFields(object map[string]any, names ...string) bool {
	for _, name := range names {
		if _, ok := object[name]; !ok {
			return false
		}
	}
	return true
}

// isAddedField reports whether value is a message of the node to which a release has added that field.
func isAddedField(value any, name string) bool {
	object, _ := value.(map[string]any)
	return slices.ContainsFunc(nodeMessages, func(m nodeMessage) bool { return slices.Contains(m.added, name) && m.is(object) })
}

// containsAddedField reports whether there is an added field at any depth of value.
func containsAddedField(value any) bool {
	switch v := value.(type) {
	case []any:
		return slices.ContainsFunc(v, containsAddedField)
	case map[string]any:
		for name, field := range v {
			if isAddedField(v, name) || containsAddedField(field) {
				return true
			}
		}
	}
	return false
}

// checkInput is [schema.check] for the input of c, without the added fields that s does not declare.
func (c *Call) checkInput(s *schema) ([]byte, violations) {
	input, faults := s.check(c.Input)
	if len(faults) == 0 || !mayHaveLayout(c.Input) && c.addedByCaller() { // any channel can parse HL7
		return input, faults
	}
	if reduced := s.omitAddedFields(c.Input); reduced != nil {
		return s.check(reduced)
	}
	return nil, faults
}

// addedByCaller reports whether added fields in the input of c count as a caller's, and so as unknown.
// A service cannot make them valid by invoking another one with them.
func (c *Call) addedByCaller() bool {
	if !c.root.External && slices.Contains(nodeChannels, c.root.Channel) {
		return false
	}
	if !c.Nested() {
		return true
	}
	sent, err := ordered.DecodeMaps(c.root.Input)
	return err == nil && containsAddedField(sent)
}
