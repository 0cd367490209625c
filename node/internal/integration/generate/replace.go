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
	keyOf := func(s scope) string { return g.structure(s, t, key, 0) }
	keys, mayLackRows := t.each, t.AllowEmpty || t.When != nil && usesItem(*t.When)
	if mayLackRows { // a parent without rows deletes the stored ones
		keys = loop{list: parent}
	}
	t.envelope = func(s scope, rows string) string {
		if mayLackRows {
			return g.call("rowsByKey", rows, literal(t.SQL.Key), g.repeat(s, keys, keyOf))
		}
		return g.call("rowsByKey", rows, literal(t.SQL.Key))
	}
	t.perResult = func(s scope, value func(scope) string) string {
		values := g.repeat(s, keys, func(s scope) string { return object{"..." + keyOf(s), "$value: " + value(s)}.String() })
		return g.call("rowsByKey", values, literal(t.SQL.Key)) + ".map(({ rows }) => rows[0]?.$value)"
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
