package quickjs

import (
	"cmp"

	"signalbox.internal/node/service"
)

// stepServices finds the services in w.step(name, service) and w.child(name, workflow), in { undo: service }, and in
// { name, service: service, input } or { name, workflow: workflow, input } wherever a list for w.parallel is built.
// Other code has the same words, so it applies only to the units that a workflow reaches.
func (u *uses) stepServices(one unit) (out []foundUse) {
	add := func(value, place int, ends ...string) {
		name, constant := u.value(value, ends...)
		if !constant {
			name = ""
		}
		out = append(out, foundUse{service.UseService, name, u.tokens[place].line, u.tokens[place].col})
	}
	for i := one.from; i < one.to; i++ {
		if (u.is(i, "step") || u.is(i, "child")) && u.is(i-1, ".") && u.is(i+1, "(") {
			if end := u.argumentEnd(i + 2); u.is(end, ",") {
				add(end+1, i, ",", ")")
			}
		}
		if at := u.parallelService(i); at > 0 {
			add(at+2, at, ",", "}")
		}
		if !u.is(i-1, "{") && !u.is(i-1, ",") || !u.is(i, "undo") {
			continue
		}
		if u.is(i+1, ":") {
			add(i+2, i, ",", "}")
		} else if u.targets["undo"] != "" { // a shorthand property
			add(i, i, ",", "}")
		}
	}
	return out
}

// parallelService returns the key service or workflow of the object at a token, if it also has a name and an input; otherwise 0.
func (u *uses) parallelService(open int) int {
	keys := map[string]int{}
	for i := open; u.is(open, "{") && (i == open || u.is(i, ",")); i = u.argumentEnd(i + 1) {
		key, _ := u.name(i + 1)
		keys[key] = i + 1
	}
	target := cmp.Or(keys["service"], keys["workflow"])
	if keys["name"] == 0 || keys["input"] == 0 || !u.is(target+1, ":") {
		return 0
	}
	return target
}

// argumentEnd returns the comma or bracket that follows the argument or property at a token.
func (u *uses) argumentEnd(i int) int {
	for depth := 0; i < len(u.tokens); i++ {
		switch {
		case depth == 0 && (u.is(i, ",") || u.is(i, ")") || u.is(i, "}")):
			return i
		case u.is(i, "{") || u.is(i, "(") || u.is(i, "["):
			depth++
		case u.is(i, "}") || u.is(i, ")") || u.is(i, "]"):
			depth--
		}
	}
	return i
}
