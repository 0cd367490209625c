package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// replaceByKey makes a table's results those of the mode replace: a key, and all its rows.
func (g *generator) replaceByKey(t *target, key []field) {
	t.combined = true
	parent := g.parentOfKey(t, key)
	if parent == nil {
		t.envelope = func(s scope, rows string) string {
			return object{"key: " + g.structure(s, t, key, 0), rows}.String()
		}
		return
	}
	t.severalResults = true
	t.envelope = func(s scope, rows string) string {
		args := []string{rows, literal(t.SQL.Key)}
		if t.AllowEmpty || t.each.filter != nil { // a parent without rows deletes the stored ones
			args = append(args, g.repeat(s, loop{list: parent}, func(s scope) string { return g.structure(s, t, key, 0) }))
		}
		return g.call("rowsByKey", args...)
	}
}

// parentOfKey returns the innermost HL7 segment that the key reads, and to which the repeated segment belongs, such as
// OBR[] for OBX[]. A message can have several of it. It returns nil if there is none, or if the key reads the repeated one.
func (g *generator) parentOfKey(t *target, key []field) model.Path {
	repeated := g.segmentList(t.each.list)
	if repeated == "" || len(t.each.list) > 2 {
		return nil
	}
	var read []string
	for _, f := range key {
		for _, path := range inputsOf(*f.Value) {
			read = append(read, path[:min(len(path), len(repeated))])
		}
	}
	if slices.Contains(read, repeated) {
		return nil
	}
	for _, name := range []string{"OBX", "IN1", "OBR", "ORC", "PV1", "PID"} {
		if slices.Contains(read, name) && model.HL7Parent(name, repeated) {
			return new(report).path("", name+"[]")
		}
	}
	return nil
}
