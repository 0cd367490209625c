package specwarnings

import (
	"encoding/json"
	"slices"

	"signalbox.internal/odb/message"
)

var (
	serialLineElsewhere = message.Template{
		Code: "channel_serial_line_elsewhere",
		Text: "channel {name}: the connection {connection} belongs to node {node}, so the channel will be down; set nodes={node}",
	}
	noResponseTimeout = message.Template{
		Code: "channel_no_response_timeout",
		Text: "channel {name}: the connection {connection} has no modbus.response_timeout, so a silent unit blocks the others for the whole timeout; set it to about 1s",
	}
)

// modbusWarnings reports a channel whose Modbus connection is not set up for it.
func modbusWarnings(name string, spec json.RawMessage, after configuration) []*message.Notice {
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
	switch m := outgoing.Modbus; {
	case m.Serial.Node != "" && !slices.Contains([]string{"", "all", "one", m.Serial.Node}, channel.Nodes):
		return []*message.Notice{serialLineElsewhere.New("name", name, "connection", channel.Connection, "node", m.Serial.Node)}
	case m.Framing != "rtu" && m.ResponseTimeout == nil && channel.Modbus.Unit != 0:
		return []*message.Notice{noResponseTimeout.New("name", name, "connection", channel.Connection)}
	}
	return nil
}
