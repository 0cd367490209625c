package generate

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/engine/quickjs/syntax"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/function"
	"signalbox.internal/node/library/dates"
	"signalbox.internal/odb/textfile"
)

// notation says how the numbers and dates in a value are written. Zero fits either way.
type notation int

const (
	plain notation = 1 << iota
	fromSource
	mixed = plain | fromSource
)

// operand computes a value, and has what is known about it.
type operand struct {
	code     expr.Expr
	label    string // names it in a rejection
	typ      string // empty if it is unknown
	notation notation
	read     string // as in [model.Value]
	constant string
	computed bool // it is, or contains, a number that the integration writes with a decimal point
	padded   bool // its spaces are from pad, and are not trimmed

	fields  []fieldText // the fields of the source and of lookups that it can be
	hl7Copy *expr.Expr  // if it was read from an HL7 field, that field with its parts and escape sequences
}

var (
	empty     = operand{code: expr.Absent}
	emptyText = expr.Constant("")
)

func isNumber(typ string) bool { return typ == "integer" || typ == "decimal" }

func isDate(typ string) bool { return typ == "date" || typ == "datetime" }

// isParsed reports whether the text of a value must be parsed to get this type.
func isParsed(typ string) bool { return isNumber(typ) || isDate(typ) || among(typ, "time, boolean") }

func isBlank(v model.Value) bool {
	return v.From+v.Constant+v.Template+v.Op+v.Expression == "" && !v.Null
}

func constant(text string) operand {
	o := operand{code: expr.Constant(text), constant: text}
	if !columns.ValidConstant("integer", text) && constantType(text) != "" {
		o.notation = plain
	}
	return o
}

// constantType returns the ordered type that text has, if any.
func constantType(text string) string {
	for _, typ := range []string{"decimal", "date", "datetime", "time"} {
		if text != "" && columns.ValidConstant(typ, text) {
			return typ
		}
	}
	return ""
}

func (r *report) checkConstant(at, typ, text string) {
	if text != "" && !columns.ValidConstant(cmp.Or(typ, "text"), text) {
		r.fail(at, "constant", "value", text, "type", typ)
	}
}

// value returns a value with its default. want is the type to which it will be converted, if known.
func (g *generator) value(s scope, at string, v model.Value, want string) operand {
	o := g.withoutDefault(s, at, v, want)
	if v.Default == "" {
		return o
	}
	result, codes := g.alternatives(at, []operand{o, constant(v.Default)}, want)
	result.code = callFunction("first", false, codes...)
	return result
}

func (g *generator) withoutDefault(s scope, at string, v model.Value, want string) operand {
	s.depth++
	s.tolerant = s.tolerant || v.Default != ""
	if !g.limit(at, s.depth, maxNesting) ||
		!g.oneOf(at, "from, constant, template, op, expression", v.From != "", v.Constant != "" || v.Null, v.Template != "", v.Op != "", v.Expression != "") {
		return empty
	}
	g.onlyWith(at+".args", len(v.Args) > 0 && v.Op == "", "op")
	g.onlyWith(at+".if", v.If != nil && v.Op != "if", "op: if")
	g.onlyWith(at+".each", v.Each != "" && v.Op != "join", "op: join")
	if v.Dictionary != nil {
		want, s.mark = "text", ""
	} else if among(v.Read, "point, comma") {
		s.mark = v.Read
	} else if isNumber(want) {
		s.mark = sourceMark
	}
	var o operand
	switch {
	case v.From != "":
		o = g.read(s, at, v.From)
	case v.Null:
		o = empty
	case v.Template != "":
		o = g.template(s, at+".template", v.Template, false)
	case v.Op == "join" && v.Each != "":
		o = g.joinedList(s, at, v)
	case v.Op != "":
		o = g.operation(s, at, v, want)
	case v.Expression != "":
		o = operand{code: g.expression(s, at+".expression", v.Expression), notation: plain}
	default:
		o = constant(v.Constant)
	}
	if d := v.Dictionary; d != nil {
		g.external = true
		g.dependOn(useDictionary, d.Name)
		at += ".dictionary"
		g.require(at+".name", d.Name)
		g.require(at+".from", d.From)
		g.require(at+".to", d.To)
		o = operand{code: translate(*d, o.code), label: o.label, notation: plain}
	}
	if v.Dictionary != nil || !selects(v.Op) {
		o = g.withRead(at, o, v.Read)
	}
	return o
}

// withRead applies [model.Value.Read]. A decimal comma does not apply to a computed number, whose point would be
// read as a thousands separator.
func (g *generator) withRead(at string, o operand, read string) operand {
	switch {
	case read != "comma" || !o.computed:
		o.read = cmp.Or(read, o.read)
	case o.notation != plain:
		g.fail(at, "notation_mixed")
	}
	return o
}

// sourceMark is the [scope.mark] of text that has the notation of its parts.
const sourceMark = "source"

// textPart returns an operand that becomes part of a text. If that is read as a number, the operand gets its decimal
// mark, because the point of 1.125 would otherwise be read as a thousands separator.
func (g *generator) textPart(s scope, at string, o operand) operand {
	if s.mark == "" || o.constant != "" {
		return o
	}
	hasComma := s.mark == "comma" || s.mark == sourceMark && g.m.Source.Decimal == "comma"
	isPlain := s.mark == "comma" && o.notation == plain && isNumber(o.typ)
	if among(o.read, "point, comma") {
		o.code, o.notation, o.computed, isPlain = g.convert(at, o, "decimal"), fromSource, true, true
	}
	switch {
	case hasComma && isPlain:
		o.code, o.computed = withComma(o.code, true), false
	case hasComma && (s.mark == "comma" || o.notation&fromSource != 0):
		o.code = withComma(o.code, false)
	}
	return o
}

// alternatives describes a value that is one of several, and returns them in one notation.
func (g *generator) alternatives(at string, options []operand, want string) (result operand, codes []expr.Expr) {
	for _, o := range options {
		result.label, result.notation = cmp.Or(result.label, o.label), result.notation|o.notation
		if o.read != "" {
			result.notation, o.typ = mixed, readType(o)
		}
		if !isParsed(result.typ) || among(o.typ, "decimal, datetime") {
			result.typ = cmp.Or(o.typ, result.typ)
		}
	}
	typ := cmp.Or(want, widened(result.typ))
	converts := result.notation == mixed && isParsed(typ)
	for _, o := range options {
		if converts {
			o.code, result.typ, result.notation = g.convert(at, o, typ), typ, plain
		}
		if !converts {
			result.fields = append(result.fields, o.fields...)
		}
		result.computed = result.computed || o.computed || converts && isNumber(typ)
		result.padded = result.padded || o.padded
		g.checkConstant(at, want, o.constant)
		codes = append(codes, o.code)
	}
	result.fields = simplestTexts(result.fields)
	return result, codes
}

// readType returns the type of an operand that has its own notation.
func readType(o operand) string {
	switch {
	case among(o.read, "point, comma"):
		return "decimal"
	case strings.ContainsAny(o.read, "Hh") || strings.HasPrefix(o.read, "unix"):
		return "datetime"
	}
	return "date"
}

// widened allows for a fraction in a field whose sample had none.
func widened(typ string) string {
	if typ == "integer" {
		return "decimal"
	}
	return typ
}

// convert returns an operand in the plain notation of a type.
func (g *generator) convert(at string, o operand, typ string) expr.Expr {
	if !isParsed(typ) || o.code.Is(empty.code) {
		return o.code
	}
	if o.constant != "" && o.read == "" && isNumber(typ) {
		g.checkConstant(at, typ, o.constant)
		return o.code
	}
	return g.converter(at, o, model.Field{Type: typ}, columns.Context{}).of(o.code)
}

// converter returns the conversion of an operand for a field.
func (g *generator) converter(at string, o operand, f model.Field, c columns.Context) converter {
	before, v := g.errors, model.Value{Read: o.read}
	if f.Value != nil {
		v.From, v.Default = strings.TrimPrefix(f.Value.From, rowsPrefix), f.Value.Default
	}
	g.checkConstant(at+".default", f.Type, v.Default)
	g.checkNotation(at+".read", f.Type, o.read)
	if o.read == "" {
		g.checkConstant(at, f.Type, o.constant)
		if isNumber(f.Type) {
			g.requireColumnType(at, o)
		}
		differs := isNumber(f.Type) && g.m.Source.Decimal == "comma" || isDate(f.Type) && g.m.Source.DateFormat != ""
		if o.notation == mixed && differs {
			g.fail(at, "notation_mixed")
		}
	}
	if g.errors > before {
		return invalidConverter
	}
	f.Value, c.Source, c.Plain = &v, g.m.Source, o.notation&fromSource == 0
	f.Exact = f.Exact || o.padded && cmp.Or(f.Type, "text") == "text"
	conversion := columns.Convert(f, c)
	g.noteNotation(o.fields, conversion)
	g.noteConversion(o, f, c)
	return newConverter(conversion, cmp.Or(o.label, "value"))
}

// checkNotation checks a decimal mark or a date pattern.
func (r *report) checkNotation(at, typ, text string) bool {
	switch {
	case text == "" || among(text, "auto, hl7, edi, unix, unix_ms") && isDate(typ):
	case isNumber(typ):
		return r.choice(at, text, "point, comma") != ""
	case isDate(typ):
		_, err := dates.Format(time.Unix(0, 0).UTC(), text)
		return r.check(at, cmp.Or(err, dates.Mistake(text)))
	}
	return true
}

// expression returns a call of the user's code.
func (g *generator) expression(s scope, at, code string) expr.Expr {
	code = strings.TrimSuffix(strings.TrimSpace(textfile.Lines(code)), ";")
	g.demand.expressions++
	if !g.limit(at, len(code), maxExpression) {
		return empty.code
	}
	if err := syntax.CheckExpression(code); err != nil {
		g.fail(at, "expression", "reason", err.Error())
		return empty.code
	}
	s.opaque = true
	g.noteExpression(code)
	g.noteParentOfExpression(code)
	g.noteHeaderOfExpression(s, at, code)
	g.usesRows = g.usesRows || strings.Contains(code, "$rows")
	g.usesFileName = g.usesFileName || fileNameMeta.MatchString(code)
	return g.scriptCall(s, script{at: at, code: code, isPerRun: len(s.variables) == 0})
}

// scriptCall adds an expression to the module, unless that has it, and returns its call.
func (g *generator) scriptCall(s scope, called script) expr.Expr {
	i := slices.Index(g.scripts, called)
	if i < 0 {
		i, g.scripts = len(g.scripts), append(g.scripts, called)
	}
	record, item, evaluate := expr.Absent, expr.Absent, g.evaluate
	if !called.isPerRun {
		record, item = expr.Record, s.item()
	}
	return expr.WithMeta(index("evaluate", i), func(run *pipeline.Run, record any, meta *pipeline.Meta, item any) (any, error) {
		return evaluate(run, pipeline.Expression{Index: i, At: called.at}, record, meta, item)
	}, record, item)
}

// valuePaths lists the fields of which a value needs a single occurrence.
func valuePaths(v model.Value) []string {
	paths := append(templatePaths(v.Template), v.From)
	if v.If != nil {
		paths = append(paths, conditionPaths(*v.If)...)
	}
	if !readsWholeList(v) {
		for _, arg := range v.Args {
			paths = append(paths, valuePaths(arg)...)
		}
	}
	return paths
}

// readsWholeList reports whether a value is computed from all elements of a list.
func readsWholeList(v model.Value) bool {
	f := function.Find(v.Op)
	return f != nil && f.List || v.Each != ""
}

// joinedList returns the texts of a join for each element of its list. Like a total, it covers the whole list, even
// while one of its elements is mapped.
func (g *generator) joinedList(s scope, at string, v model.Value) operand {
	before := g.errors
	list := g.listPath(at+".each", v.Each)
	if !g.checkArity(at, v) || g.errors > before {
		return empty
	}
	s.mark, s.opaque = "", true
	text := func(s scope, i int) operand {
		if isBlank(v.Args[i]) && i == 0 {
			return operand{code: emptyText}
		}
		return g.value(s, index(at+".args", i), v.Args[i], "text")
	}
	separator, padded := text(s, 0).code, false
	s = s.outside(list)
	if len(s.variables) == 0 {
		g.fail(at+".each", "field_per_run", "path", v.Each)
		return empty
	}
	elements := g.repeat(s, loop{list: list}, func(s scope) expr.Expr {
		var texts []operand
		for i := 1; i < len(v.Args); i++ {
			texts = append(texts, text(s, i))
		}
		if padded = slices.ContainsFunc(texts, func(o operand) bool { return o.padded }); padded {
			return expr.List(mapped(texts, trimmed)...)
		}
		return expr.List(mapped(texts, func(o operand) expr.Expr { return o.code })...)
	})
	return operand{code: joinList(separator, elements, padded), typ: "text", padded: padded}
}
