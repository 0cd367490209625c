package specwarnings

import (
	"encoding/json"
	"maps"
	"slices"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var markerRejected = message.Template{
	Code: "channel_marker_rejected",
	Text: "channel {name}: the service {service} rejects readings in which {value} has a no-value marker, so they will fail; " +
		"let its input type accept null for that value, and the field errors",
}

// markerWarnings reports a Modbus channel whose service rejects the readings with a no-value marker.
func (k Checker) markerWarnings(name string, spec json.RawMessage, after configuration) []*message.Notice {
	var channel struct {
		Transport, Service string
		Readings           struct {
			Batch  odb.Duration
			Values map[string]struct{ Missing []any }
		}
	}
	if json.Unmarshal(spec, &channel) != nil || channel.Transport != "modbus" {
		return nil
	}
	for _, value := range slices.Sorted(maps.Keys(channel.Readings.Values)) {
		if len(channel.Readings.Values[value].Missing) > 0 && rejectsMarker(k.inputOf(channel.Service, after), value, channel.Readings.Batch != 0) {
			return []*message.Notice{markerRejected.New("name", name, "service", channel.Service, "value", value)}
		}
	}
	return nil
}

// rejectsMarker reports whether a marker adds a violation to a sample reading. The sample lacks the other
// values, so its own violations do not count.
func rejectsMarker(input json.RawMessage, value string, batched bool) bool {
	validator, err := service.NewValidator(input)
	if err != nil {
		return false
	}
	violations := func(reading map[string]any) []service.Violation {
		if batched {
			reading = map[string]any{"readings": []any{reading}}
		}
		text, _ := json.Marshal(reading) //nolint:errcheck // plain values
		return validator.Violations(text)
	}
	usual := violations(map[string]any{"values": map[string]any{value: 0}})
	marked := violations(map[string]any{"values": map[string]any{value: nil}, "errors": map[string]any{value: "no value"}})
	return slices.ContainsFunc(marked, func(v service.Violation) bool {
		return !slices.ContainsFunc(usual, func(u service.Violation) bool {
			return slices.Equal(u.Path, v.Path) && (!v.Names || u.Message == v.Message)
		})
	})
}
