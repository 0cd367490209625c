package editor

import (
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

func readsDevice(source model.Source) bool {
	return source.Channel["transport"] == "modbus" || source.Channel["transport"] == "opcua"
}

// withExampleReadings replaces the fetch of a device's readings with examples, because a preview does not access devices.
// It also sets the list of records.
func withExampleReadings(source *model.Source, s integrationapi.Sample) integrationapi.Sample {
	if !s.Fetch || !readsDevice(*source) {
		return s
	}
	const time = "2027-03-01T10:15:00.012Z"
	modbus, _ := source.Channel["modbus"].(object)
	registers, _ := modbus["registers"].(object)
	records, values := []object{}, object{}
	for name, register := range registers {
		text, _ := register.(string)
		values[name] = exampleValue(text)
	}
	if len(values) > 0 {
		records = append(records, object{"time": time, "quality": "good", "values": values})
	}
	opcua, _ := source.Channel["opcua"].(object)
	nodes, _ := opcua["nodes"].(object)
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		records = append(records, object{"time": time, "quality": "good", "status": "Good", "name": name, "node": nodes[name], "value": exampleNumber})
	}
	source.Records = ""
	if rules, _ := source.Channel["readings"].(object); rules["batch"] != nil && rules["batch"] != "0s" {
		source.Records = "readings[]"
	}
	return integrationapi.Sample{Records: string(toJSON(records)), Meta: s.Meta}
}

// exampleNumber has a fraction, because a scale can give any register one.
const exampleNumber = 21.5

// exampleValue returns a value of a Modbus register such as holding:100:float32.
func exampleValue(register string) any {
	var value any = exampleNumber
	switch {
	case strings.Contains(register, ":string"):
		return "text"
	case strings.HasPrefix(register, "coil"), strings.HasPrefix(register, "discrete"), strings.Contains(register, ":bit"):
		value = 1
	}
	if strings.HasSuffix(register, "]") {
		return []any{value}
	}
	return value
}
