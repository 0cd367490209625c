// Package function declares the functions of computed values in integration.yaml. A declaration is all that a function
// needs: the compiler, the editor and the reference read it, and its examples run as tests. After a change, run make docs.
//
// Numbers and dates are text in plain notation, and an empty value is nil.
package function

import (
	"regexp"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// Function is the declaration of a function.
type Function struct {
	Name   string
	Params []Param
	Result string // a field type, or empty if it returns one of its arguments

	Title       Text // in the editor's list, after the title of its group
	Description Text
	Examples    []Example

	// List means that its argument is a path through a list, and is passed as a list of values.
	List bool
	// Zone means that the source's time zone is an additional first argument.
	Zone bool
	// Conditional means that the result of the value's condition is an additional first argument. The compiler
	// evaluates only the argument that it selects.
	Conditional bool

	// Text is trimmed wherever it is read, with two exceptions: positions count in the text as it arrived, and the
	// spaces that pad has added reach the target. These traits tell the compiler where that applies.
	Verbatim        bool // it has a variant that does not trim; see [Function.Bind]
	CountsPositions bool // in its first argument
	KeepsPositions  bool // its first argument must not be trimmed if positions are counted in its result
	KeepsPadding    bool // its result has the padding of its [Param.Joined] arguments

	run func(c *call) (any, error)
}

// Param is a parameter of a function.
type Param struct {
	Name string
	// Type is a field type, or any. The compiler converts an argument to plain notation unless it is text or any.
	Type     string
	Optional bool
	Variadic bool // it is the last one, and can be repeated
	Joined   bool // it is trimmed and becomes part of the result, unlike a separator

	Label    Text // in the editor, which numbers the parameters that have none
	Constant bool // the editor starts with a constant instead of a field
}

// Text is a text for users, in English and German.
type Text struct{ EN, DE string }

// Example is a call and its result. Args include the additional first argument, if any.
type Example struct {
	Args   []any
	Result any
}

// Group has related functions.
type Group struct {
	Title     Text
	Functions []*Function
}

// Groups has all functions, in the order of the reference.
var Groups = []Group{
	{Text{"Number", "Zahl"}, numberFunctions},
	{Text{"Text", "Text"}, textFunctions},
	{Text{"Date", "Datum"}, dateFunctions},
	{Text{"List", "Liste"}, listFunctions},
	{Text{"Choose", "Auswahl"}, choiceFunctions},
}

// All returns the functions of all groups.
func All() (all []*Function) {
	for _, group := range Groups {
		all = append(all, group.Functions...)
	}
	return all
}

// Find returns the function with a name, or nil.
func Find(name string) *Function {
	for _, group := range Groups {
		if i := slices.IndexFunc(group.Functions, func(f *Function) bool { return f.Name == name }); i >= 0 {
			return group.Functions[i]
		}
	}
	return nil
}

// MinArgs returns the number of required arguments, without an additional first one.
func (f *Function) MinArgs() int {
	if i := slices.IndexFunc(f.Params, func(p Param) bool { return p.Optional }); i >= 0 {
		return i
	}
	return len(f.Params)
}

// MaxArgs returns the number of parameters, or 0 if the last one can be repeated.
func (f *Function) MaxArgs() int {
	if f.Param(len(f.Params)).Variadic {
		return 0
	}
	return len(f.Params)
}

// Param returns the parameter of the argument with an index.
func (f *Function) Param(index int) Param { return f.Params[min(index, len(f.Params)-1)] }

// Bind returns the implementation. With verbatim, it retains the spaces around the texts that it reads. It does not
// retain its arguments, and is not safe for concurrent use. It fails instead of building a text that exceeds budget.
func (f *Function) Bind(verbatim bool) func(args []any, budget pipeline.Budget) (any, error) {
	c := &call{}
	return func(args []any, budget pipeline.Budget) (any, error) {
		*c = call{args: args, verbatim: verbatim, budget: budget, pattern: c.pattern}
		result, err := f.run(c)
		if c.err != nil {
			err = c.err
		}
		*c = call{pattern: c.pattern}
		if err != nil {
			return nil, err
		}
		return result, nil
	}
}

// call has the arguments of a function. An invalid one reads as empty, and its error replaces the function's result.
type call struct {
	args     []any
	verbatim bool
	// budget is for a result that can be much larger than all arguments together. The caller checks any other.
	budget pipeline.Budget
	err    error

	pattern *regexp.Regexp // the latest one, which remains for the next call
}

// fail records the first error.
func (c *call) fail(err error) {
	if c.err == nil {
		c.err = err
	}
}

// arg returns nil for an argument that was omitted.
func (c *call) arg(index int) any {
	if index < len(c.args) {
		return c.args[index]
	}
	return nil
}

// operand is a number or a date in plain notation.
type operand struct {
	text      string
	isPresent bool
}

func (c *call) operand(index int) operand { return c.operandOf(c.arg(index)) }

func (c *call) operandOf(v any) operand {
	text, isPresent, err := convert.Operand(v)
	c.fail(err)
	return operand{text, isPresent}
}

func (o operand) value() any {
	if !o.isPresent {
		return nil
	}
	return o.text
}

// firstEmpty returns the first operand without text, which is then the result.
func firstEmpty(operands ...operand) (result any, found bool) {
	for _, o := range operands {
		if o.text == "" {
			return o.value(), true
		}
	}
	return nil, false
}

// list is a shorthand for the arguments of an example, and for a list among them.
func list(values ...any) []any { return values }
