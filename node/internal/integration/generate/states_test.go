package generate

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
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

func TestStatesOfStepsGrowLinearly(t *testing.T) {
	size := func(count int) int {
		steps := "{name: s0, compute: a}, {name: s1, compute: b}"
		for i := 2; i < count; i++ {
			steps += fmt.Sprintf(", {name: s%d, compute: {op: first, args: [$s%d, $s%d]}}", i, i-1, i-2)
		}
		return len(Generate(mustParse(t, fmt.Sprintf("{name: x, source: {channel: {}}, steps: [%s], "+
			"targets: [{name: t, publish: {broker: topic, topic: t}, fields: [{to: a, value: $s%d}]}]}", steps, count-1))).Files["src/integration.ts"])
	}
	if small, large := size(10), size(20); large > 3*small {
		t.Errorf("got %d bytes for 10 steps, and %d for 20", small, large)
	}
}
