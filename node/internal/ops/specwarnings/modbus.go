package specwarnings

import (
	"encoding/json"
	"fmt"
	"slices"
)

// modbusWarnings reports a channel whose Modbus connection is not set up for it.
func modbusWarnings(name string, spec json.RawMessage, after configuration) []string {
	var channel struct {
		Transport, Connection, Nodes string
		Modbus                       struct{ Unit int }
	}
	var outgoing struct {
		Modbus struct {
			Framing         string
			ResponseTimeout any `json:"response_timeout"`
			Serial          struct{ Node string }
		}
	}
	if json.Unmarshal(spec, &channel) != nil || channel.Transport != "modbus" || json.Unmarshal(after.connection(channel.Connection), &outgoing) != nil {
		return nil
	}
	var warning string
	switch m := outgoing.Modbus; {
	case m.Serial.Node != "" && !slices.Contains([]string{"", "all", "one", m.Serial.Node}, channel.Nodes):
		warning = fmt.Sprintf("belongs to node %s, so the channel will be down; set nodes=%[1]s", m.Serial.Node)
	case m.Framing != "rtu" && m.ResponseTimeout == nil && channel.Modbus.Unit != 0:
		warning = "has no modbus.response_timeout, so a silent unit blocks the others for the whole timeout; set it to about 1s"
	default:
		return nil
	}
	return []string{fmt.Sprintf("channel %s: the connection %s %s", name, channel.Connection, warning)}
}
