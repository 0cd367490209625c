package convert

import "errors"

// conversion converts a non-empty word. origin is the kind of the argument, and Undefined for the default.
type conversion func(word string, origin Kind) (Value, error)

// converter adds what all converters share: trimming, the default, empty values and the limits of size.
func converter(o *options, convert conversion) Function {
	return func(args Arguments) (Value, error) {
		value := args.at(0)
		word, origin := value.Text, value.Kind
		if !o.Exact {
			word = trim(word)
		} else if value == text("") {
			return value, nil
		}
		if word == "" {
			word, origin = string(o.Default), Undefined
		}
		if word == "" {
			return o.empty()
		}
		result, err := convert(word, origin)
		if err == nil && result.Kind == Text {
			err = o.checkSize(result.Text)
		}
		if err == nil {
			return result, nil
		}
		if reason, ok := errors.AsType[unconvertible](err); ok {
			err = Rejection{{word, excerpt}, {" " + string(reason), wording}}
		}
		return Value{}, err
	}
}

func (o *options) empty() (Value, error) {
	switch {
	case o.Required:
		return Value{}, Rejection{{"a value is required", wording}}
	case o.Nullable:
		return Value{Kind: Null}, nil
	}
	return Value{}, nil
}

func (o *options) checkSize(result string) error {
	size := int64(len(result))
	if o.MaxLength != nil && size > *o.MaxLength && int64(characterCount(result)) > *o.MaxLength {
		return unconvertiblef("is longer than %d characters", *o.MaxLength)
	}
	if o.MaxBytes != nil && size > *o.MaxBytes {
		return unconvertiblef("is longer than %d bytes", *o.MaxBytes)
	}
	return nil
}
