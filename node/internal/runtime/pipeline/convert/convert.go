// Package convert has the conversions, comparisons and arithmetic of integrations. Preview, test, run and resend all
// use it, through the SDK's wrappers.
//
// Numbers and dates are text in plain notation, so that no digit is lost. Result IDs are digests of these texts, so a
// result must never change. For that reason, trimming, lengths and order follow JavaScript.
package convert

import (
	"encoding/json"
	"fmt"
	"regexp"
	"sync"
)

// Kind is the type of a [Value].
type Kind uint8

// The kinds. An argument is Undefined, Text or Literal.
const (
	Undefined Kind = iota
	Null
	// Text is a string in WTF-8, which retains unpaired surrogates.
	Text
	// Literal is the text of a number or a boolean. As a result, it is JSON.
	Literal
)

// Value is an argument or a result.
type Value struct {
	Kind Kind
	Text string
}

func text(s string) Value { return Value{Text, s} }

func boolean(b bool) Value {
	if b {
		return Value{Literal, "true"}
	}
	return Value{Literal, "false"}
}

// Function computes a value. It fails with a [Rejection], a [SyntaxError], or an error of the library if its settings
// are invalid. Its result depends only on its arguments, but it is not safe for concurrent use.
type Function func(args Arguments) (Value, error)

// Arguments are those of one call.
type Arguments []Value

// at returns an argument, which is Undefined if it was omitted.
func (a Arguments) at(index int) Value {
	if index < len(a) {
		return a[index]
	}
	return Value{}
}

// factories has the functions that need options, by the name of the SDK's export.
var factories = map[string]func(o *options) Function{
	"toText": toText, "toBoolean": toBoolean, "toInteger": toInteger, "toDecimal": toDecimal,
	"toDate": toDate, "toTime": toTime, "toDateTime": toDateTime, "comparison": comparison,
}

// functions has the others, by their name in the SDK's fn.
var functions = map[string]Function{
	"add": arithmetic(add), "subtract": arithmetic(subtract), "multiply": arithmetic(multiply),
	"divide": quotient, "round": rounded, "abs": absolute,
	"sum": aggregate(add), "min": aggregate(minimum), "max": aggregate(maximum),
	"addMonths": shift("months"), "addDays": shift("days"), "addHours": shift("hours"), "addMinutes": shift("minutes"),
	"daysBetween": daysBetween, "formatDate": formatInZone,
}

// New returns the function that spec describes, as in {"name": "toText", "options": {"maxLength": 20}}.
func New(spec string) (Function, error) {
	var s struct {
		Name    string  `json:"name"`
		Options options `json:"options"`
	}
	if err := json.Unmarshal([]byte(spec), &s); err != nil {
		return nil, fmt.Errorf("invalid options of %s: %w", s.Name, err)
	}
	if factory, ok := factories[s.Name]; ok {
		return factory(&s.Options), nil
	}
	if function, ok := functions[s.Name]; ok {
		return function, nil
	}
	return nil, fmt.Errorf("unknown function %q", s.Name)
}

// lazyPattern delays the compilation, so that a node without integrations does not pay for it.
func lazyPattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
