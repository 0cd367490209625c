package editor

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

// newReceiver returns the connection of a new HL7 target.
func newReceiver(name string) integrationapi.NewDefinition {
	return integrationapi.NewDefinition{Kind: "outgoing", Name: name + ".receiver", Spec: object{
		"type": "tcp", "port": hl7Port, "tls": object{"mode": "none"},
	}}
}

func toHL7(m *model.Model) {
	m.Targets = append(m.Targets, model.Target{Name: "receiver", Connection: m.Name + ".receiver", HL7: &model.HL7{}})
}

// flattenHL7 shows the messages of a preview with the names of their fields, such as PID-3.1.
func flattenHL7(data *integrationapi.PreviewData) {
	for _, stage := range append([]integrationapi.PreviewStage{data.Source}, data.Steps...) {
		for i, record := range stage.Records {
			stage.Records[i] = flatMessage(record)
		}
	}
	for i, rejected := range data.Rejected {
		data.Rejected[i].Record = flatMessage(rejected.Record)
	}
}

func flatMessage(record json.RawMessage) json.RawMessage {
	var members []byte
	message, seen := gjson.ParseBytes(record), map[string]int{}
	for name, value := range message.ForEach {
		if name.Str != "" && name.Str[0] == '$' { // the result of a step
			members = fmt.Appendf(members, ",%s:%s", name.Raw, value.Raw)
		}
	}
	for _, segment := range message.Get("segments").Array() {
		for key, fields := range segment.ForEach {
			name := key.Str
			if seen[name]++; seen[name] > 1 {
				name = fmt.Sprintf("%s[%d]", name, seen[name])
			}
			if strings.HasPrefix(name, "$") { // the result of a step for this segment
				members = fmt.Appendf(members, ",%s:%s", toJSON(name), fields.Raw)
				continue
			}
			for number, value := range fields.ForEach {
				members = appendField(members, name+"-"+number.Str, value)
			}
		}
	}
	if len(members) == 0 {
		return record
	}
	return fmt.Appendf(nil, "{%s}", members[1:])
}

// appendField adds the components of a field's first repetition.
func appendField(members []byte, name string, value gjson.Result) []byte {
	switch {
	case value.IsArray():
		for i, component := range value.Array() {
			members = appendField(members, fmt.Sprintf("%s.%d", name, i+1), component)
		}
	case value.IsObject():
		members = appendField(appendField(members, name, value.Get("repeat.0")), name, value.Get("escaped"))
	case value.Str != "" && name != "MSH-1" && name != "MSH-2":
		members = fmt.Appendf(members, ",%s:%s", toJSON(name), value.Raw)
	}
	return members
}
