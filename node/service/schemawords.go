package service

import (
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"signalbox.internal/node/library/fault"
)

// The patterns of t.int64() and t.decimal(); the group of the latter is the scale.
const int64Pattern = `^(0|-?[1-9][0-9]{0,18})$`

var decimalPattern = regexp.MustCompile(`^` + regexp.QuoteMeta(`^-?(0|[1-9][0-9]*)`) +
	`(?:` + regexp.QuoteMeta(`(\.[0-9]`) + `(?:\+|\{1,(\d+)\})\)\?)?\$$`)

// maxListed is the number of names or values that one message lists.
const maxListed = 20

// explain converts the innermost errors to violations in plain words. They do not repeat the
// value, which may be a secret. alternative says that e is inside anyOf or oneOf.
func explain(e *jsonschema.ValidationError, alternative bool) []Violation {
	causes, names := e.Causes, false
	switch k := e.ErrorKind.(type) {
	case *kind.AnyOf, *kind.OneOf:
		var types []string
		if causes, types = alternatives(e); len(causes) == 0 && len(types) > 0 {
			got := e.Causes[0].ErrorKind.(*kind.Type).Got
			return []Violation{{Path: e.InstanceLocation, Message: plainWords(&kind.Type{Got: got, Want: types})}}
		}
		alternative = true
	case *kind.PropertyNames:
		return []Violation{{Path: e.InstanceLocation, Message: "the field name " + fault.Quote(k.Property) + " is not allowed", Names: !alternative}}
	case *kind.Required, *kind.AdditionalProperties:
		names = !alternative
	}
	if len(causes) == 0 {
		return []Violation{{Path: e.InstanceLocation, Message: plainWords(e.ErrorKind), Names: names}}
	}
	var found []Violation
	for _, cause := range causes {
		found = append(found, explain(cause, alternative)...)
	}
	return found
}

// alternatives separates the alternatives that have the value's type from the types of the others.
func alternatives(e *jsonschema.ValidationError) (sameType []*jsonschema.ValidationError, types []string) {
	for _, cause := range e.Causes {
		if k, ok := cause.ErrorKind.(*kind.Type); ok && len(cause.InstanceLocation) == len(e.InstanceLocation) {
			types = append(types, k.Want...)
		} else {
			sameType = append(sameType, cause)
		}
	}
	return sameType, slices.Compact(types)
}

func plainWords(k jsonschema.ErrorKind) string {
	switch k := k.(type) {
	case *kind.Type:
		if k.Got == "number" && slices.Contains(k.Want, "integer") {
			return "must be an integer, without a fraction"
		}
		return "must be " + enumerate(k.Want, withArticle, "or") + ", but is " + withArticle(k.Got)
	case *kind.Required:
		return "missing required " + plural(len(k.Missing), "field") + " " + enumerate(k.Missing, fault.Quote, "and")
	case *kind.AdditionalProperties:
		return "unknown " + plural(len(k.Properties), "field") + " " + enumerate(slices.Sorted(slices.Values(k.Properties)), fault.Quote, "and")
	case *kind.Enum:
		return "must be " + enumerate(k.Want, literal, "or")
	case *kind.Const:
		return "must be " + literal(k.Want)
	case *kind.Format:
		return "must be " + formatWords(k.Want)
	case *kind.Pattern:
		return patternWords(k.Want)
	case *kind.UniqueItems:
		return fmt.Sprintf("must not contain duplicates, but items %d and %d are equal", k.Duplicates[0], k.Duplicates[1])
	case *kind.FalseSchema, *kind.Not:
		return "is not allowed"
	}
	return limitWords(k)
}

func limitWords(k jsonschema.ErrorKind) string {
	count := func(bound string, want, got int, unit string) string {
		return fmt.Sprintf("must have %s %d %s, but has %d", bound, want, plural(want, unit), got)
	}
	switch k := k.(type) {
	case *kind.MinLength:
		return count("at least", k.Want, k.Got, "character")
	case *kind.MaxLength:
		return count("at most", k.Want, k.Got, "character")
	case *kind.MinItems:
		return count("at least", k.Want, k.Got, "item")
	case *kind.MaxItems:
		return count("at most", k.Want, k.Got, "item")
	case *kind.MinProperties:
		return count("at least", k.Want, k.Got, "field")
	case *kind.MaxProperties:
		return count("at most", k.Want, k.Got, "field")
	case *kind.Minimum:
		return "must be at least " + decimalText(k.Want)
	case *kind.Maximum:
		return "must be at most " + decimalText(k.Want)
	case *kind.ExclusiveMinimum:
		return "must be greater than " + decimalText(k.Want)
	case *kind.ExclusiveMaximum:
		return "must be less than " + decimalText(k.Want)
	case *kind.MultipleOf:
		return "must be a multiple of " + decimalText(k.Want)
	}
	return k.LocalizedString(message.NewPrinter(language.English))
}

func formatWords(format string) string {
	switch format {
	case "date":
		return "a date such as 2026-11-23"
	case "date-time":
		return "a date and time with a UTC offset, such as 2026-11-23T10:00:00+01:00"
	case "time":
		return "a time with a UTC offset, such as 10:00:00+01:00"
	case "duration":
		return "an ISO 8601 duration such as PT1H30M"
	case "email":
		return "an email address such as name@example.com"
	case "uri":
		return "an absolute URI such as https://example.com/path"
	case "uuid":
		return "a UUID such as 123e4567-e89b-12d3-a456-426614174000"
	case "ipv4":
		return "an IPv4 address such as 192.0.2.1"
	case "ipv6":
		return "an IPv6 address such as 2001:db8::1"
	}
	return "a valid " + format
}

func patternWords(pattern string) string {
	if pattern == int64Pattern {
		return "must be an integer of at most 19 digits, such as 1249"
	}
	switch scale, ok := decimalScale(pattern); {
	case !ok:
		return "does not match the pattern that the schema defines for this field"
	case scale < 0:
		return "must be a decimal number such as 1249.50"
	case scale == 0:
		return "must be a number without decimal places, such as 1249"
	default:
		return fmt.Sprintf("must be a number with at most %d decimal %s, such as 1249.5", scale, plural(scale, "place"))
	}
}

// decimalScale returns the number of decimal places that a pattern of t.decimal() allows; -1 for any.
func decimalScale(pattern string) (int, bool) {
	m := decimalPattern.FindStringSubmatch(pattern)
	switch {
	case m == nil:
		return 0, false
	case !strings.Contains(pattern, "."):
		return 0, true
	case m[1] == "":
		return -1, true
	}
	scale, err := strconv.Atoi(m[1])
	return scale, err == nil
}

func withArticle(jsonType string) string {
	switch jsonType {
	case "null":
		return jsonType
	case "integer", "array", "object":
		return "an " + jsonType
	}
	return "a " + jsonType
}

func plural(n int, noun string) string {
	if n == 1 {
		return noun
	}
	return noun + "s"
}

func literal(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

func decimalText(r *big.Rat) string {
	places, _ := r.FloatPrec()
	return r.FloatString(places)
}

// enumerate joins up to maxListed items as in "a, b and c".
func enumerate[T any](items []T, text func(T) string, conjunction string) string {
	var words []string
	for _, item := range items[:min(len(items), maxListed)] {
		words = append(words, text(item))
	}
	if len(items) > maxListed {
		words = append(words, strconv.Itoa(len(items)-maxListed)+" more")
	}
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " " + conjunction + " " + words[len(words)-1]
}
