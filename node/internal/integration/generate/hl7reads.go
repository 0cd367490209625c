package generate

import (
	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	recordfield "signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// This file has the expressions for the functions of package hl7map.

// atHL7Path passes a message or one of its elements, and the text of a path, to a function.
func atHL7Path(name string, function func(from any, path string) (any, error), from, path expr.Expr) expr.Expr {
	return expr.Call(name, func(args []any) (any, error) { return function(args[0], value.AsString(args[1])) }, from, path)
}

func hl7Field(from, path expr.Expr, retainsSpaces bool) expr.Expr {
	read := func(from any, path string) (any, error) { return hl7map.Field(from, path, retainsSpaces) }
	return atHL7Path(named("hl7Field", retainsSpaces), read, from, path)
}

func hl7Copy(from, path expr.Expr) expr.Expr { return atHL7Path("hl7Copy", hl7map.Copy, from, path) }

func hl7State(from, path expr.Expr) expr.Expr { return atHL7Path("hl7State", hl7map.State, from, path) }

func hl7Segment(from expr.Expr, name string) expr.Expr {
	return atHL7Path("hl7Segment", hl7map.Segment, from, expr.Constant(name))
}

func hl7Segments(from expr.Expr, name string) expr.Expr {
	return expr.Apply(named("hl7Segments", name), func(v any) (any, error) { return hl7map.Segments(v, name) }, from)
}

func hl7Repetitions(from expr.Expr, name string) expr.Expr {
	return expr.Apply(named("hl7Repetitions", name), func(v any) (any, error) { return hl7map.Repetitions(v, name) }, from)
}

func hl7Values(from expr.Expr, p model.Path) expr.Expr {
	path := pathOf(p)
	return expr.InRun(named("hl7Values", p.String()), func(run *pipeline.Run, v any) (any, error) {
		return recordfield.HL7Values(v, path, run.Memory.Record())
	}, from)
}

// patchHL7 returns the starting message with the changes of a target.
func patchHL7(p *hl7Patch, cleared []string, values expr.Expr) expr.Expr {
	options := hl7map.PatchOptions{Drop: p.drop, Clear: cleared}
	if p.example != nil {
		options.Example = value.AsObject(value.From(p.example))
	}
	patch := hl7map.Patch(options)
	return expr.WithMeta(named("hl7Patch", options), func(run *pipeline.Run, record any, meta *pipeline.Meta, values any) (any, error) {
		return patch(record, value.AsObject(values), meta, run.Memory.Record())
	}, expr.Record, values)
}
