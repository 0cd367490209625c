package service

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/nodemessage"
)

// layoutPrefix starts the member "layout" of a parsed HL7 message, which records how the message was written.
const layoutPrefix = "er7_"

// hl7Message describes a parsed HL7 message. Its segments are the partner's.
var hl7Message = nodemessage.Message{Fields: []string{"layout"}}

func recognizeHL7(object map[string]any) *nodemessage.Message {
	layout, _ := object["layout"].(string)
	if object["segments"] == nil || !strings.HasPrefix(layout, layoutPrefix) {
		return nil
	}
	return &hl7Message
}

// mayHaveLayout is a quick test for a JSON text with an HL7 message that has a layout.
func mayHaveLayout(text []byte) bool { return bytes.Contains(text, []byte(`"`+layoutPrefix)) }

// lacksLayout reports whether a schema describes HL7 messages without their layout.
func lacksLayout(schema json.RawMessage) bool {
	return bytes.Contains(schema, []byte(`"segments"`)) && !bytes.Contains(schema, []byte(`"layout"`))
}

// OmittedLayout returns, as JSON, the layout of the HL7 message with a control ID that this service or a calling
// one has received through an input type without that member. It returns "" unless exactly one message matches.
func (c *Call) OmittedLayout(controlID string) string {
	for ; c != nil; c = c.parent {
		var layouts []string
		for _, message := range gjson.ParseBytes(c.withLayout).Array() { // an object counts as a list of one
			if message.Get("segments.0.MSH.10").Str == controlID {
				layouts = append(layouts, message.Get("layout").Raw)
			}
		}
		if len(layouts) == 1 && layouts[0] != "" {
			return layouts[0]
		}
	}
	return ""
}
