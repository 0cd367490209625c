package odb

import (
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	mqttVersion    = message.Template{Code: "mqtt_version", Text: "must be 5 for MQTT 5, or 3 for MQTT 3.1.1"}
	mqttClientName = message.Template{Code: "mqtt_client_name", Text: "must have 1 to 200 bytes and no control characters"}
)

// MQTTConnection holds the settings of an outgoing connection of type mqtt.
type MQTTConnection struct {
	Version        int      `json:"version" title:"Protocol version" help:"5 for MQTT 5, or 3 for MQTT 3.1.1." default:"5" min:"3" max:"5" class:"portable"`
	KeepAlive      Duration `json:"keep_alive" title:"Keep-alive interval" help:"How often the broker is pinged. A connection is replaced if the broker does not respond within another interval." default:"30s" class:"portable"`
	ClientID       string   `json:"client_id" title:"Client ID prefix" help:"Start of the generated client IDs, for brokers that grant permissions by client ID." default:"signalbox" class:"site"`
	ClientIDSuffix string   `json:"client_id_suffix" title:"Client ID suffix" help:"What follows the prefix in the client ID for publishing and health checks. random: random characters; node: a hyphen and the node's name; none: nothing, so several nodes disconnect each other." enum:"random,node,none" default:"random" advanced:"true" class:"site"`
}

func (s *OutgoingSpec) validateMQTT(f *Faults) {
	s.validateServer(f, false)
	m := &s.MQTT
	if m.Version != 3 && m.Version != 5 {
		f.Report("/mqtt/version", mqttVersion.New())
	}
	if keep := m.KeepAlive.Std(); keep < time.Second || keep > math.MaxUint16*time.Second {
		f.Report("/mqtt/keep_alive", invalid.Between.New("min", "1s", "max", "18h"))
	}
	if m.ClientID == "" || !ValidMQTTString(m.ClientID) || len(m.ClientID) > 200 {
		f.Report("/mqtt/client_id", mqttClientName.New())
	}
	if m.Version == 3 && s.Username == "" && !s.Password.IsZero() {
		f.Report("/username", invalid.RequiredWithPassword.New().Extended(" in MQTT 3.1.1"))
	}
}

// ValidMQTTString reports whether MQTT can carry text as a topic, client ID or property.
// Brokers close the connection of a client that sends any other.
func ValidMQTTString(text string) bool {
	return len(text) <= math.MaxUint16 && utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool {
		return unicode.IsControl(r) || unicode.Is(unicode.Noncharacter_Code_Point, r)
	})
}
