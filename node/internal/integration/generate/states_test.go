package generate

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestNullInYAML(t *testing.T) {
	m := mustParse(t, `{version: 1, targets: [{fields: [{to: a, value: {constant: null}}, {to: b, value: {constant: "null"}, on_empty: null}, {to: c, value: null}]}]}`)
	fields := m.Targets[0].Fields
	if !fields[0].Value.Null || fields[1].Value.Null || fields[1].OnEmpty != "null" || fields[2].Value != nil {
		t.Errorf("got %+v", fields)
	}
	text, err := Marshal(m)
	if err != nil || !strings.Contains(string(text), "{constant: null}") || !reflect.DeepEqual(mustParse(t, string(text)), m) {
		t.Errorf("got %v, and another model from\n%s", err, text)
	}
}

// The state of the last step depends on that of the first in billions of ways, so each must be evaluated only once.
func TestStatesOfStepsAreReused(t *testing.T) {
	steps := "{name: s0, compute: a}, {name: s1, compute: b}"
	for i := 2; i < maxSteps; i++ {
		steps += fmt.Sprintf(", {name: s%d, compute: {op: first, args: [$s%d, $s%d]}}", i, i-1, i-2)
	}
	in := mustLoad(t, validResult(t, fmt.Sprintf("source: {channel: {}}\nsteps: [%s]\n"+
		"targets: [{name: t, publish: {broker: topic, topic: t}, fields: [{to: a, value: $s%d}, {to: c, value: c}]}]", steps, maxSteps-1)))
	for want, record := range map[string]any{
		`{"a":null,"c":"1"}`: value.Of("a", value.Null, "b", "", "c", "1"),
		`{"c":"1"}`:          value.Of("a", value.Null, "c", "1"),
	} {
		if got := mapRecord(t, in, record); got != `[{"topic":"t","json":`+want+"}]" {
			t.Errorf("%s: got %s, want %s", value.JSON(record), got, want)
		}
	}
}
