package generate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/function"
)

const maxArguments = 100

// Ops lists the functions of a [model.Value] by name.
func Ops() []model.Op {
	ops := mapped(function.All(), func(f *function.Function) model.Op {
		return model.Op{Name: f.Name, MinArgs: f.MinArgs(), MaxArgs: f.MaxArgs(), Type: f.Result}
	})
	slices.SortFunc(ops, func(a, b model.Op) int { return cmp.Compare(a.Name, b.Name) })
	return ops
}

// selects reports whether a function returns one of its arguments.
func selects(op string) bool { return op == "if" || op == "first" }

func (g *generator) checkArity(at string, v model.Value) bool {
	f := function.Find(v.Op)
	if f == nil {
		g.choice(at+".op", v.Op, strings.Join(mapped(Ops(), func(op model.Op) string { return op.Name }), ", "))
		return false
	}
	most := cmp.Or(f.MaxArgs(), maxArguments)
	if len(v.Args) >= f.MinArgs() && len(v.Args) <= most {
		return true
	}
	count := strconv.Itoa(most)
	if f.MinArgs() < most {
		count = fmt.Sprintf("%d–%d", f.MinArgs(), most)
	}
	g.fail(at+".args", "arguments", "op", v.Op, "count", count)
	return false
}

func (g *generator) operation(s scope, at string, v model.Value, want string) operand {
	if !g.checkArity(at, v) {
		return empty
	}
	if selects(v.Op) {
		return g.selection(s, at, v, want)
	}
	f := function.Find(v.Op)
	result := operand{typ: f.Result}
	if f.Result != "text" {
		s.mark = ""
	}
	var args []operand
	if f.Zone {
		args = append(args, operand{code: g.zone()})
	}
	for i, arg := range v.Args {
		here, typ := index(at+".args", i), f.Param(i).Type
		if !isParsed(typ) {
			typ = "text"
		}
		switch {
		case f.List:
			args = append(args, operand{code: g.listArgument(s, here, arg, typ)})
		case isBlank(arg) && typ == "text":
			args = append(args, operand{code: emptyText})
		default:
			inner := s
			inner.positional = i == 0 && countsPositions(f, s.positional)
			o := g.value(inner, here, arg, typ)
			if typ == "text" {
				o = g.textPart(s, here, o)
			}
			if i == 0 && o.read == "" {
				result.fields = afterFunction(o.fields, v)
			}
			args = append(args, operand{code: g.convert(here, o, typ), padded: o.padded})
			result.label = cmp.Or(result.label, o.label)
			if typ == "text" && o.constant == "" {
				result.notation, result.computed = result.notation|o.notation, result.computed || o.computed
			}
		}
	}
	if v.Op == "format_date" {
		g.checkNotation(at+".args.1", "datetime", v.Args[1].Constant)
	}
	if v.Op == "extract" {
		g.checkExtract(at, v)
	}
	if isParsed(f.Result) {
		result.notation, result.computed = plain, f.Result == "decimal"
	} else if v.Op == "replace" && v.Args[1].Constant == "." {
		result.computed = false
	}
	result.code, result.padded = functionCall(s, v, args)
	return result
}

func (g *generator) zone() expr.Expr { return expr.Constant(cmp.Or(g.m.Source.Zone, "UTC")) }

func (g *generator) listArgument(s scope, at string, v model.Value, typ string) expr.Expr {
	// The total covers the whole innermost list, even while one of its elements is mapped.
	innermost := deepestList([]string{v.From})
	if innermost == nil || v.Dictionary != nil {
		g.fail(at, "list_required")
		return expr.None
	}
	s = s.outside(innermost)
	s.opaque, s.tolerant = true, s.tolerant || v.Default != ""
	o, _ := g.readAll(s, at, v.From)
	o = g.withRead(at, o, v.Read)
	if !isParsed(typ) {
		return o.code
	}
	return g.converter(at, o, model.Field{Type: typ, Value: &v}, columns.Context{}).ofEach(o.code)
}

func (g *generator) selection(s scope, at string, v model.Value, want string) operand {
	s.tolerant = s.tolerant || v.Op == "first"
	options := slices.Repeat([]operand{empty}, max(2, len(v.Args)))
	for i, arg := range v.Args {
		if arg.Constant == "" && v.Dictionary == nil {
			arg.Read = cmp.Or(arg.Read, v.Read)
		}
		if !isBlank(arg) {
			options[i] = g.value(s, index(at+".args", i), arg, want)
		}
	}
	result, codes := g.alternatives(at, options, want)
	switch {
	case v.Op == "first":
		result.code = callFunction("first", false, codes...)
	case v.If == nil:
		g.fail(at+".if", "required")
		return empty
	default:
		result.code = expr.If(g.condition(s, at+".if", *v.If), codes[0], codes[1])
	}
	return result
}
