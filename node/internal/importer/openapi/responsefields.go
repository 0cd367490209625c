package openapi

import (
	"slices"

	"signalbox.internal/node/wire/generatorapi"
)

// ResponseFields lists up to 300 scalar values of an operation's first successful JSON response, the outer ones first.
// Their paths are relative to the body. It returns none if the document is invalid, or does not describe any.
func ResponseFields(document, function string) (fields []generatorapi.ClientField) {
	root, err := parse(document)
	if err != nil {
		return nil
	}
	g := &generator{root: root, names: reservedNames(), types: map[string]*namedType{}}
	operations := g.operations()
	i := slices.IndexFunc(operations, func(op *operation) bool { return op.function == function })
	if i < 0 || len(operations[i].bodies) == 0 {
		return nil
	}
	g.inResponse = true
	queue := []input{{path: []any{"body"}, schema: operations[i].bodies[0]}}
	for next := 0; next < min(len(queue), maxInputs) && len(fields) < maxFields && !g.exhausted(); next++ {
		f, children := g.expand(queue[next])
		if f != nil {
			f.Path = f.Path[1:]
			fields = append(fields, *f)
		}
		queue = append(queue, children...)
	}
	return fields
}
