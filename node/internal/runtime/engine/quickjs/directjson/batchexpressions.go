//go:build amd64 || arm64

package directjson

import (
	"slices"
	"unsafe"

	lib "modernc.org/libquickjs"

	"signalbox.internal/node/internal/runtime/engine/quickjs/formula"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// pureMark is the property with which the SDK marks its functions that have no effect.
const pureMark = "$pure"

// expression evaluates a part of a formula for the current record. It returns false if the script must do that.
type expression func() (operand, bool)

// operand is a value that the batch owns, or else the text that a conversion has returned. That text enters the VM
// only if it is needed there.
type operand struct {
	value  value
	text   string
	isText bool
}

func (o operand) isNullish() bool {
	return !o.isText && (o.value.Ftag == lib.EJS_TAG_UNDEFINED || o.value.Ftag == lib.EJS_TAG_NULL)
}

// inVM returns an operand as a value that the batch owns.
func (b *batch) inVM(o operand) (value, bool) {
	if !o.isText {
		return o.value, true
	}
	o, ok := b.temporary(b.newString(o.text))
	return o.value, ok
}

func (b *batch) valueOf(e expression) (value, bool) {
	o, ok := e()
	if !ok {
		return value{}, false
	}
	return b.inVM(o)
}

func (b *batch) isTrue(o operand) bool {
	if o.isText {
		return o.text != ""
	}
	return lib.XJS_ToBool(b.tls, b.ctx, o.value) > 0
}

func fixed(v value) expression { return func() (operand, bool) { return operand{value: v}, true } }

// compile returns the expression for a node, or declines the batch.
func (b *batch) compile(n formula.Node) expression {
	switch n.Kind {
	case formula.Undefined:
		return fixed(undefined())
	case formula.Null:
		return fixed(tagged(lib.EJS_TAG_NULL, 0))
	case formula.Text:
		return fixed(b.constant(b.newString(n.Name)))
	case formula.Variable:
		return fixed(b.resolve(n))
	case formula.Record:
		return func() (operand, bool) { return operand{value: b.record}, true }
	case formula.Member:
		return b.member(b.compile(n.Parts[0]), b.atom(n.Name))
	case formula.Index:
		return b.member(b.compile(n.Parts[0]), b.atomOf(b.resolve(n.Parts[1])))
	case formula.Call:
		return b.call(b.resolve(n.Parts[0]), b.compileAll(n.Parts[1:]))
	case formula.List:
		return b.list(b.compileAll(n.Parts))
	case formula.Object:
		return b.object(n.Keys, b.compileAll(n.Parts))
	default:
		return b.decision(n.Kind, b.compileAll(n.Parts))
	}
}

func (b *batch) compileAll(nodes []formula.Node) []expression {
	all := make([]expression, len(nodes))
	for i, n := range nodes {
		all[i] = b.compile(n)
	}
	return all
}

// resolve returns the value of a variable, or of a property below it. It declines the batch for other nodes.
func (b *batch) resolve(n formula.Node) value {
	if n.Kind == formula.Member {
		return b.constant(b.property(b.resolve(n.Parts[0]), b.atom(n.Name)))
	}
	if n.Kind == formula.Variable {
		if v, ok := b.function.variable(b.atom(n.Name)); ok {
			return b.constant(retained(v))
		}
	}
	b.declined = true
	return undefined()
}

func (b *batch) member(owner expression, key lib.TJSAtom) expression {
	place := 0 // in the previous owner
	return func() (operand, bool) {
		v, ok := b.valueOf(owner)
		if !ok {
			return operand{}, false
		}
		if own, found := ownValue(v, key, &place); found {
			return b.temporary(retained(own))
		}
		return b.temporary(b.property(v, key))
	}
}

// ownValue returns an ordinary property of a plain object, without a reference. It tries place first, and updates it.
func ownValue(owner value, key lib.TJSAtom, place *int) (value, bool) {
	if !hasClass(owner, lib.EJS_CLASS_OBJECT) {
		return value{}, false
	}
	object := at[lib.TJSObject](address(owner))
	keys := properties(object.Fshape)
	if *place >= len(keys) || keys[*place].Fatom != key {
		found := slices.IndexFunc(keys[:min(len(keys), maxKeys)], func(p lib.TJSShapeProperty) bool { return p.Fatom == key })
		if found < 0 {
			return value{}, false
		}
		*place = found
	}
	return unsafe.Slice(at[value](object.Fprop), len(keys))[*place], keys[*place].F__ccgo0>>flagBits&lib.MJS_PROP_TMASK == 0
}

// decision evaluates its first part, and at most one of the others.
func (b *batch) decision(kind formula.Kind, parts []expression) expression {
	return func() (operand, bool) {
		first, ok := parts[0]()
		if !ok {
			return operand{}, false
		}
		isTrue := kind != formula.Coalesce && b.isTrue(first)
		switch {
		case kind == formula.Not:
			return operand{value: boolean(!isTrue)}, true
		case kind == formula.Coalesce && !first.isNullish(), kind == formula.And && !isTrue, kind == formula.Or && isTrue:
			return first, true
		case kind == formula.If && !isTrue:
			return parts[2]()
		}
		return parts[1]()
	}
}

// call runs a conversion in Go, or calls a function that the SDK has marked as pure. It declines the batch for others.
func (b *batch) call(function value, parts []expression) expression {
	conversion, arity := b.conversionOf(function)
	if conversion == nil && !b.isTrue(operand{value: b.constant(b.property(function, b.atom(pureMark)))}) {
		b.declined = true
	}
	operands, values := make([]operand, len(parts)), make([]value, len(parts))
	args := make(convert.Arguments, min(arity, len(parts)))
	return func() (result operand, ok bool) {
		for i, part := range parts {
			if operands[i], ok = part(); !ok {
				return operand{}, false
			}
		}
		if conversion != nil && b.readArguments(args, operands) {
			return b.converted(conversion, args, operands)
		}
		for i, o := range operands {
			if values[i], ok = b.inVM(o); !ok {
				return operand{}, false
			}
		}
		return b.invoke(function, values)
	}
}

// readArguments fills args. It returns false if an operand is not a primitive value.
func (b *batch) readArguments(args convert.Arguments, operands []operand) (ok bool) {
	for i := range args {
		if operands[i].isText {
			args[i] = convert.Value{Kind: convert.Text, Text: operands[i].text}
		} else if args[i], ok = b.argumentOf(operands[i].value); !ok {
			return false
		}
	}
	return true
}

func (b *batch) converted(conversion convert.Function, args convert.Arguments, operands []operand) (operand, bool) {
	result, err := conversion(args)
	switch {
	case err != nil:
		return operand{}, false
	case result.Kind != convert.Text:
		v, ok := b.resultOf(result)
		return operand{value: v}, ok
	case len(args) > 0 && result == args[0]:
		return operands[0], true
	}
	return operand{text: result.Text, isText: true}, true
}
