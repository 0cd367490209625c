// Package convert has the conversions, comparisons and arithmetic of integrations.
//
// Numbers and dates are text in plain notation, so that no digit is lost. Result IDs are digests of these texts, so a
// result must never change. For that reason, trimming, lengths and order follow JavaScript.
package convert

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	valueRequired = reject.Reason{Code: "value_required", Text: "{field}: a value is required"}
	tooLong       = reject.Reason{Code: "too_long", Text: cited + "is longer than {limit} characters"}
	tooManyBytes  = reject.Reason{Code: "too_many_bytes", Text: cited + "is longer than {limit} bytes"}
)

// Converter converts a source's value to what the target stores, or rejects it. It fails with a *service.Error if a
// pattern or a zone is invalid. Its result depends only on its argument, but it is not safe for concurrent use.
type Converter func(v any) (any, error)

var factories = map[string]func(o *options) Converter{
	"toText": toText, "toBoolean": toBoolean, "toInteger": toInteger, "toDecimal": toDecimal,
	"toDate": toDate, "toTime": toTime, "toDateTime": toDateTime, "toJson": toJSON,
}

// New returns the converter of a factory, such as toText with {"maxLength": 20}. label names the field in a rejection.
// With the decimal mark unknown, it rejects 1.250; a caller that has a run uses function.NewConverter instead.
func New(factory, label string, settings *value.Object) (Converter, error) {
	create, ok := factories[factory]
	if !ok {
		return nil, fmt.Errorf("unknown converter %q", factory)
	}
	o := &options{label: label, given: settings}
	if settings.Len() > 0 {
		if err := json.Unmarshal(value.Append(nil, settings), o); err != nil {
			return nil, fmt.Errorf("invalid options of %s: %w", factory, err)
		}
	}
	return create(o), nil
}

// origin is what a word was read from.
type origin uint8

const (
	fromNothing origin = iota // an empty value, which the default replaces
	fromText
	fromLiteral // a number or a boolean
)

// wordOf returns the text of a single value. Only that of an element is trimmed.
func wordOf(v any, label string) (string, origin, error) {
	switch v := v.(type) {
	case string:
		return v, fromText, nil
	case value.Number:
		return string(v), fromLiteral, nil
	case bool:
		return strconv.FormatBool(v), fromLiteral, nil
	}
	word, err := TextOf(v, label)
	if word == "" {
		return "", fromNothing, err
	}
	return word, fromText, nil
}

// Operand returns the text of a function's argument, and false if that is absent, null or an empty element.
func Operand(v any) (text string, isPresent bool, err error) {
	text, from, err := wordOf(v, "")
	return text, from != fromNothing, err
}

// converted is a text, unless it has a literal.
type converted struct {
	text    string
	literal any // a number or a boolean
}

// conversion converts a word that is not empty.
type conversion func(word string, from origin) (converted, error)

// converter adds what all converters share: trimming, the default, empty values and the limits of size.
func converter(o *options, convert conversion) Converter {
	return func(v any) (any, error) {
		word, from, err := wordOf(v, o.label)
		switch {
		case err != nil:
			return nil, err
		case !o.Exact:
			word = value.Trim(word)
		case from == fromText && word == "":
			return v, nil
		}
		if word == "" {
			word, from = string(o.Default), fromNothing
		}
		if word == "" {
			return o.empty()
		}
		result, err := convert(word, from)
		if err == nil && result.literal == nil {
			err = o.checkSize(result.text)
		}
		if err != nil {
			return nil, o.explain(err, word)
		}
		return result.valueFor(v), nil
	}
}

// valueFor returns the input if it is unchanged, which saves an allocation.
func (c converted) valueFor(input any) any {
	if c.literal != nil {
		return c.literal
	}
	if text, ok := input.(string); ok && text == c.text {
		return input
	}
	return c.text
}

// explain completes a rejection.
func (o *options) explain(err error, word string) error {
	if e, ok := errors.AsType[*unconvertible](err); ok {
		return e.reason.New(append([]any{"field", o.label, "value", reject.Excerpt(word)}, e.params...)...)
	}
	return serviceError(err)
}

func (o *options) empty() (any, error) {
	switch {
	case o.Required:
		return nil, valueRequired.New("field", o.label)
	case o.Nullable:
		return value.Null, nil
	}
	return nil, nil
}

func (o *options) checkSize(result string) error {
	size := int64(len(result))
	if o.MaxLength != nil && size > *o.MaxLength && int64(CharacterCount(result)) > *o.MaxLength {
		return because(tooLong, "limit", value.Int(*o.MaxLength))
	}
	if o.MaxBytes != nil && size > *o.MaxBytes {
		return because(tooManyBytes, "limit", value.Int(*o.MaxBytes))
	}
	return nil
}

// acceptingBits lets a converter read a BIT column of MySQL, which arrives as up to 8 bytes, as an unsigned integer.
func acceptingBits(convert Converter) Converter {
	return func(v any) (any, error) {
		if bytes, isObject := v.(*value.Object); isObject {
			if number, ok := bitsOf(value.AsString(bytes.Get("base64"))); ok {
				v = strconv.FormatUint(number, 10)
			}
		}
		return convert(v)
	}
}

func bitsOf(encoded string) (number uint64, ok bool) {
	const alphabet, maxDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", 11
	digits := strings.TrimRight(encoded, "=")
	if len(digits) < 2 || len(digits) > maxDigits || strings.Trim(digits, alphabet) != "" {
		return 0, false
	}
	for i := range len(digits) {
		unused := 0 // the bits of the last digit that belong to no byte
		if i == len(digits)-1 {
			unused = len(digits) * 6 % 8
		}
		number = number<<(6-unused) | uint64(strings.IndexByte(alphabet, digits[i]))>>unused
	}
	return number, true
}

// lazyPattern delays the compilation, so that a node without integrations does not pay for it.
func lazyPattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
