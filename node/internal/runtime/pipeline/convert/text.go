package convert

import (
	"slices"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
)

var (
	uuidSyntax    = lazyPattern(`(?i)^\{?([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})\}?$`)
	numericSyntax = lazyPattern(`^[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?$`)
)

const maxCitedValues = 20

func toText(o *options) Function {
	return converter(o, func(word string, origin Kind) (Value, error) {
		if o.As == "number" && origin != Text && mayHaveThousands(word) && !strings.HasSuffix(word, "0") {
			return Value{Literal, word}, o.checkSize(word)
		}
		result, err := o.checkText(word)
		return text(result), err
	})
}

// checkText returns a word as its column stores it.
func (o *options) checkText(word string) (string, error) {
	switch {
	case o.Kind == "uuid":
		return uuid(word)
	case o.Kind == "bits" && strings.Trim(word, "01") != "":
		return "", unconvertible("is not a sequence of 0 and 1")
	case o.Kind == "set":
		return set(word, o.Values)
	case o.Kind == "affinity" && changesAsNumber(word):
		return "", unconvertible("would be changed, because the column stores it as a number; use a TEXT column")
	case o.Kind == "" && o.Values != nil:
		return member(word, o.Values)
	}
	return word, nil
}

func uuid(word string) (string, error) {
	parts := uuidSyntax().FindStringSubmatch(word)
	if parts == nil {
		return "", unconvertible("is not a UUID")
	}
	return strings.ToLower(strings.Join(parts[1:], "-")), nil
}

// member returns the value that equals word in any case.
func member(word string, values []string) (string, error) {
	if slices.Contains(values, word) {
		return word, nil
	}
	lower := cases.Lower(language.Und)
	wanted := lower.String(word)
	for _, value := range values {
		if lower.String(value) == wanted {
			return value, nil
		}
	}
	return "", unconvertible("is not one of " + strings.Join(values[:min(len(values), maxCitedValues)], ", "))
}

// set returns the members of a list with commas, in the order of values.
func set(word string, values []string) (string, error) {
	present := map[string]bool{}
	for element := range strings.SplitSeq(word, ",") {
		value, err := member(trim(element), values)
		if err != nil {
			return "", err
		}
		present[value] = true
	}
	members := slices.DeleteFunc(slices.Clone(values), func(value string) bool { return !present[value] })
	return strings.Join(members, ","), nil
}

// changesAsNumber reports whether SQLite would store a word as a number, and return other text for it.
func changesAsNumber(word string) bool {
	if !numericSyntax().MatchString(word) {
		return false
	}
	hasExponent := strings.Contains(word, "e") || strings.HasPrefix(strings.TrimPrefix(word, "-"), "0.0000")
	return len(word) > exactDigits || hasExponent || floatText(nearestFloat(word)) != word
}

var truthValues = map[string]bool{
	"true": true, "yes": true, "y": true, "t": true, "on": true, "1": true,
	"false": false, "no": false, "n": false, "f": false, "off": false, "0": false,
}

func toBoolean(o *options) Function {
	return converter(o, func(word string, _ Kind) (Value, error) {
		value, ok := truthValues[strings.ToLower(word)]
		switch {
		case !ok:
			return Value{}, unconvertible("is not true or false")
		case o.As == "text":
			return text(boolean(value).Text), nil
		case o.As != "number":
			return boolean(value), nil
		case value:
			return Value{Literal, "1"}, nil
		}
		return Value{Literal, "0"}, nil
	})
}
