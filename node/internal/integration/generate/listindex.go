package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	recordfield "signalbox.internal/node/internal/runtime/pipeline/field"
)

// A loop knows the position of its element, so $index is not stored. Only a step with each gets its elements one by
// one. If it reads their $index, they are numbered first.

// indexedList returns the list of a path such as lines[].$index, or nil. A step's field with that name takes precedence.
func (g *generator) indexedList(p model.Path) model.Path {
	n := len(p)
	if n < 2 || p[n-1].Name != model.IndexField || !p[n-2].List {
		return nil
	}
	if _, isDeclared := g.known[p.String()]; isDeclared {
		return nil
	}
	return p[:n-1]
}

// readIndex is [generator.readAll] for the positions in a list.
func (g *generator) readIndex(s scope, at string, list model.Path) (value operand, outside model.Path) {
	value = operand{label: child(list, model.IndexField).String(), typ: "integer", notation: plain}
	g.listPath(at, list.String())
	s.opaque, s.paths = true, appendPath(s.paths, list)
	for depth, v := range slices.Backward(s.variables) {
		if !slices.Equal(v.path, list) {
			continue
		}
		switch {
		case v.isStepItem:
			s.readsStepIndex, value.code = true, v.code.Member(model.IndexField)
		case v.code.Is(expr.Variable(depth)):
			value.code = expr.Position(depth)
		default: // the parent of an HL7 segment
			value.code = expr.Absent
			g.fail(at, "field_repeated", "path", value.label, "list", list.String())
		}
		return value, nil
	}
	value.code = g.repeat(s.outside(list), loop{list: list}, func(s scope) expr.Expr { return expr.Position(s.itemDepth()) })
	return value, list
}

// enterStep is [scope.enter] for the list in a step's each.
func (s scope) enterStep(each model.Path) scope {
	s = s.enter(each)
	s.variables[s.itemDepth()].isStepItem = true
	return s
}

// numbered returns a step that first adds $index to the elements of a list.
func numbered(step pipeline.Step, each pipeline.Path) pipeline.Step {
	start := step.Start
	step.Start = func(run *pipeline.Run, log pipeline.LookupLog) (*pipeline.Transform, error) {
		inner, err := start(run, log)
		if err != nil {
			return nil, err
		}
		outer := *inner
		outer.Apply = func(record any, meta *pipeline.Meta) (any, error) {
			record, err := recordfield.AddPositions(record, each, model.IndexField)
			if err != nil {
				return nil, err
			}
			return inner.Apply(record, meta)
		}
		if inner.Announce != nil {
			outer.Announce = func(record any, meta *pipeline.Meta) error {
				record, err := recordfield.AddPositions(record, each, model.IndexField)
				if err != nil {
					return err
				}
				return inner.Announce(record, meta)
			}
		}
		return &outer, nil
	}
	return step
}

// indexFields returns the field $index of each list that has no other with that name.
func (g *generator) indexFields(lists []string) (fields []model.SourceField) {
	for _, list := range lists {
		path := list + "." + model.IndexField
		if _, isDeclared := g.known[path]; !isDeclared {
			fields = append(fields, model.SourceField{Path: path, Type: "integer"})
		}
	}
	return fields
}
