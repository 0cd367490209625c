package odb

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timetable"
)

var (
	notBoolean     = message.Template{Code: "setting_boolean", Text: "must be true or false"}
	notText        = message.Template{Code: "setting_text", Text: "must be a string"}
	notListed      = message.Template{Code: "setting_choice", Text: "invalid value {value}; must be one of {values}"}
	unitMissing    = message.Template{Code: "setting_unit", Text: "must be a {subject} with a unit"}
	numberOverflow = message.Template{Code: "setting_overflow", Text: "{value} is out of range"}
	secretEmpty    = message.Template{Code: "setting_required", Text: "the secret is empty"}
)

// scalar puts a value that is not a container into to, or says what is wrong with it.
func scalar(value any, f *Field, to reflect.Value) *message.Notice {
	switch f.Type {
	case TypeInteger, TypeNumber:
		return number(value, f, to)
	case TypeBoolean:
		b, ok := value.(bool)
		if !ok {
			return notBoolean.New().Extended(", got %s", jsonType(value))
		}
		to.SetBool(b)
		return nil
	case TypeDuration:
		return quantity(value, f, to, ParseDuration, timetable.DurationHint)
	case TypeSize:
		if n, ok := value.(json.Number); ok {
			value = n.String()
		}
		return quantity(value, f, to, ParseSize, sizeHint)
	case TypeSecret:
		return secret(value, to)
	case TypeJSON:
		j, err := newJSON(value)
		if err != nil {
			return message.Of(err)
		}
		to.SetString(string(j))
		return nil
	default:
		return plain(value, f, to)
	}
}

func plain(value any, f *Field, to reflect.Value) *message.Notice {
	s, ok := value.(string)
	switch {
	case !ok:
		return notString(value, f)
	case len(f.Enum) > 0 && !slices.Contains(f.Enum, s):
		return notListed.New("value", strconv.Quote(s), "values", strings.Join(f.Enum, ", ")).Extended("%s", maybe(s, f.Enum))
	case f.Required && s == "":
		return invalid.FieldRequired.New("field", f.Name)
	}
	to.SetString(s)
	return nil
}

// notString describes a value of the wrong type in a string field.
func notString(value any, f *Field) *message.Notice {
	n := notText.New().Extended(", got %s", jsonType(value))
	switch value.(type) {
	case json.Number, bool:
		if len(f.Enum) > 0 {
			return n.Extended("; use one of %s", strings.Join(f.Enum, ", "))
		}
		return n.Extended("; put the value in quotes")
	}
	return n
}

// maybe suggests the word nearest to a mistyped one; empty when none is near.
func maybe(word string, known []string) string {
	if near := Nearest(word, known); near != "" && word != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}

// quantity reads a text with a unit.
func quantity[T Duration | Size](value any, f *Field, to reflect.Value, parse func(string) (T, error), hint string) *message.Notice {
	s, ok := value.(string)
	if !ok {
		return unitMissing.New("subject", string(f.Type)).Extended(", got %s; %s", jsonType(value), hint)
	}
	v, err := parse(s)
	if err != nil {
		return message.Of(err)
	}
	to.SetInt(int64(v))
	return nil
}

func number(value any, f *Field, to reflect.Value) *message.Notice {
	n, ok := value.(json.Number)
	if !ok {
		return invalid.Number.New().Extended(", got %s", jsonType(value))
	}
	if f.Type == TypeNumber {
		v, err := n.Float64()
		switch {
		case err != nil:
			return numberOverflow.New("value", n.String())
		case f.Min != nil && v < float64(*f.Min):
			return invalid.TooSmall.New("value", n.String(), "min", strconv.FormatInt(*f.Min, 10))
		case f.Max != nil && v > float64(*f.Max):
			return invalid.TooLarge.New("value", n.String(), "max", strconv.FormatInt(*f.Max, 10))
		}
		to.SetFloat(v)
		return nil
	}
	v, err := n.Int64()
	switch {
	case errors.Is(err, strconv.ErrRange):
		return numberOverflow.New("value", n.String())
	case err != nil:
		return invalid.Integer.New().Extended(", got %s", n)
	case f.Min != nil && v < *f.Min:
		return invalid.TooSmall.New("value", n.String(), "min", strconv.FormatInt(*f.Min, 10))
	case f.Max != nil && v > *f.Max:
		return invalid.TooLarge.New("value", n.String(), "max", strconv.FormatInt(*f.Max, 10))
	}
	to.SetInt(v)
	return nil
}

func secret(value any, to reflect.Value) *message.Notice {
	var s Secret
	switch v := value.(type) {
	case string:
		if v == "" {
			return secretEmpty.New()
		}
		s = ClearSecret(v)
	case map[string]any:
		ref, ok := v["ref"].(string)
		if !ok || len(v) != 1 {
			return message.Of(errSecretForm)
		}
		if err := checkSecretRef(ref); err != nil {
			return message.Of(err)
		}
		s = SecretRef(ref)
	default:
		return message.Of(errSecretForm)
	}
	to.Set(reflect.ValueOf(s))
	return nil
}
