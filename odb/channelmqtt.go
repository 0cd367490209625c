package odb

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	mqttNoTopics     = message.Template{Code: "mqtt_no_topics", Text: "must list at least one topic filter, such as plant/#"}
	mqttSharePrefix  = message.Template{Code: "mqtt_share_prefix", Text: "must not start with $share; set mqtt.shared_group instead"}
	mqttFilter       = message.Template{Code: "mqtt_filter", Text: "must be a topic filter in which + and # each fill a whole level and # comes last"}
	mqttClientSuffix = message.Template{Code: "mqtt_client_suffix", Text: "must have at most 200 bytes and no control characters"}
	mqttGroupName    = message.Template{Code: "mqtt_group_name", Text: "must be a name of at most 200 bytes without /, + or #"}
	mqttSession      = message.Template{Code: "mqtt_session", Text: "must be at least 1s and less than 136 years"}
	mqttNoConversion = message.Template{Code: "mqtt_no_conversion", Text: "does not apply to MQTT, whose payloads stay unchanged; convert the values in the service"}
	mqttBatchBuffer  = message.Template{Code: "mqtt_batch_buffer", Text: "requires readings.buffer=disk on an MQTT channel"}
	mqttBatchBody    = message.Template{Code: "mqtt_batch_body", Text: "must be auto or json with readings.batch, because a batch is a JSON object"}
)

// MQTTSource holds the settings of a channel with the transport mqtt.
type MQTTSource struct {
	Topics      []string `json:"topics" title:"Topic filters" help:"Filters to subscribe to. + matches one level, and a trailing # matches all remaining levels." required:"true" example:"plant/+/temperature" class:"portable"`
	QoS         int      `json:"qos" title:"QoS" help:"1: the broker stores each message until it has been processed, if it was published with QoS 1 or 2; 0: messages can be lost." default:"1" min:"0" max:"1" class:"portable"`
	ClientID    string   `json:"client_id" title:"Client ID" help:"Identifies the channel's session at the broker; no other client may use it. By default, it is derived from the channel's ID. With shared_group, the node's name is appended." advanced:"true" class:"site"`
	Session     Duration `json:"session" title:"Session expiry" help:"How long the broker retains the session and its queued messages while no node is connected. With MQTT 3.1.1, the broker's configuration decides instead." default:"168h" advanced:"true" class:"portable"`
	Retained    string   `json:"retained" title:"Retained messages" help:"deliver: retained messages are delivered once, when a filter is first subscribed to; ignore: only messages published after that are delivered." enum:"deliver,ignore" default:"deliver" advanced:"true" class:"portable"`
	SharedGroup string   `json:"shared_group" title:"Shared subscription group" help:"If set, every node consumes and the broker distributes the messages among them, so order is not preserved. Requires MQTT 5. By default, one node consumes at a time." advanced:"true" class:"site"`
	Prefetch    int      `json:"prefetch" title:"Prefetch" help:"How many unacknowledged messages a node holds, so that other topics proceed while one is being retried. The broker may send fewer." default:"100" min:"1" max:"10000" advanced:"true" class:"portable"`
	Buffer      Size     `json:"buffer" title:"QoS 0 buffer" help:"Memory for QoS 0 messages that wait for the service. When it is full, further QoS 0 messages are dropped and counted." default:"16MiB" advanced:"true" class:"portable"`
}

func (s *ChannelSpec) validateMQTT(f *Faults) {
	m := &s.MQTT
	if len(m.Topics) == 0 {
		f.Report("/mqtt/topics", mqttNoTopics.New())
	}
	for i, filter := range m.Topics {
		at := "/mqtt/topics/" + strconv.Itoa(i)
		switch {
		case strings.HasPrefix(filter, "$share/"):
			f.Report(at, mqttSharePrefix.New())
		case !validMQTTFilter(filter):
			f.Report(at, mqttFilter.New().Extended(", got %.100q", filter))
		case slices.Contains(m.Topics[:i], filter):
			f.Report(at, invalid.Twice.New())
		}
	}
	if !ValidMQTTString(m.ClientID) || len(m.ClientID) > 200 {
		f.Report("/mqtt/client_id", mqttClientSuffix.New())
	}
	if !ValidMQTTString(m.SharedGroup) || strings.ContainsAny(m.SharedGroup, "/+#") || len(m.SharedGroup) > 200 {
		f.Report("/mqtt/shared_group", mqttGroupName.New())
	}
	if expiry := m.Session.Std(); expiry < time.Second || expiry >= math.MaxUint32*time.Second {
		f.Report("/mqtt/session", mqttSession.New())
	}
	if m.Buffer == 0 {
		f.Report("/mqtt/buffer", invalid.Positive.New())
	}
	s.validateMQTTReadings(f)
}

func (s *ChannelSpec) validateMQTTReadings(f *Faults) {
	if len(s.Readings.Values) > 0 {
		f.Report("/readings/values", mqttNoConversion.New())
	}
	if s.Readings.Batch == 0 {
		return
	}
	if !s.Readings.OnDisk() {
		f.Report("/readings/batch", mqttBatchBuffer.New())
	}
	if s.Body != "auto" && s.Body != "json" {
		f.Report("/body", mqttBatchBody.New())
	}
}

func validMQTTFilter(filter string) bool {
	levels := strings.Split(filter, "/")
	for i, level := range levels {
		wildcard := level == "+" || level == "#" && i == len(levels)-1
		if !wildcard && strings.ContainsAny(level, "+#") {
			return false
		}
	}
	return filter != "" && ValidMQTTString(filter)
}
