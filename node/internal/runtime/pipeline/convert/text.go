package convert

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	uuidSyntax    = lazyPattern(`(?i)^\{?([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})\}?$`)
	numericSyntax = lazyPattern(`^[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?$`)
)

var (
	notBits         = reject.Reason{Code: "not_bits", Text: cited + "is not a sequence of 0 and 1"}
	notUUID         = reject.Reason{Code: "not_uuid", Text: cited + "is not a UUID"}
	notListed       = reject.Reason{Code: "not_listed", Text: cited + "is not one of {values}"}
	notBoolean      = reject.Reason{Code: "not_boolean", Text: cited + "is not true or false"}
	numericAffinity = reject.Reason{
		Code: "numeric_affinity",
		Text: cited + "would be changed, because the column stores it as a number; use a TEXT column",
	}
)

const maxCitedValues = 20

// toText trims text, and checks the target's limits.
func toText(o *options) Converter {
	return converter(o, func(word string, from origin) (converted, error) {
		mayStayNumber := o.As == "number" && from != fromText
		if mayStayNumber && mayHaveThousands(word) && !strings.HasSuffix(word, "0") && isCanonical(word, '.') {
			return converted{literal: value.Number(word)}, o.checkSize(word)
		}
		result, err := o.checkText(word)
		return converted{text: result}, err
	})
}

// checkText returns a word as its column stores it.
func (o *options) checkText(word string) (string, error) {
	switch {
	case o.Kind == "uuid":
		return uuid(word)
	case o.Kind == "bits" && strings.Trim(word, "01") != "":
		return "", because(notBits)
	case o.Kind == "set":
		return set(word, o.Values)
	case o.Kind == "affinity" && changesAsNumber(word):
		return "", because(numericAffinity)
	case o.Kind == "" && o.Values != nil:
		return member(word, o.Values)
	}
	return word, nil
}

func uuid(word string) (string, error) {
	if hasUUIDLayout(word) {
		return strings.ToLower(word), nil
	}
	parts := uuidSyntax().FindStringSubmatch(word)
	if parts == nil {
		return "", because(notUUID)
	}
	return strings.ToLower(strings.Join(parts[1:], "-")), nil
}

func hasUUIDLayout(word string) bool {
	const layout = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"
	if len(word) != len(layout) {
		return false
	}
	for i := range len(word) {
		isHex := word[i]-'0' <= 9 || word[i]|0x20-'a' < 6
		if word[i] != layout[i] && !isHex || isHex != (layout[i] == 'x') {
			return false
		}
	}
	return true
}

// member returns the value that equals word in any case.
func member(word string, values []string) (string, error) {
	if slices.Contains(values, word) {
		return word, nil
	}
	wanted := value.Lower(word)
	for _, candidate := range values {
		if value.Lower(candidate) == wanted {
			return candidate, nil
		}
	}
	return "", because(notListed, "values", strings.Join(values[:min(len(values), maxCitedValues)], ", "))
}

// set returns the members of a list with commas, in the order of values.
func set(word string, values []string) (string, error) {
	present := map[string]bool{}
	for element := range strings.SplitSeq(word, ",") {
		found, err := member(value.Trim(element), values)
		if err != nil {
			return "", err
		}
		present[found] = true
	}
	members := slices.DeleteFunc(slices.Clone(values), func(candidate string) bool { return !present[candidate] })
	return strings.Join(members, ","), nil
}

// changesAsNumber reports whether SQLite would store a word as a number, and return other text for it.
func changesAsNumber(word string) bool {
	if strings.Trim(word, "0123456789.eE-+") != "" || !isCanonical(word, '.') && !numericSyntax().MatchString(word) {
		return false
	}
	hasExponent := strings.Contains(word, "e") || strings.HasPrefix(strings.TrimPrefix(word, "-"), "0.0000")
	return len(word) > exactDigits || hasExponent || string(value.Float(nearestFloat(word))) != word
}

var truthValues = map[string]bool{
	"true": true, "yes": true, "y": true, "t": true, "on": true, "1": true,
	"false": false, "no": false, "n": false, "f": false, "off": false, "0": false,
}

// toBoolean reads true, yes, y, t, on, 1 and their opposites.
func toBoolean(o *options) Converter {
	return acceptingBits(converter(o, func(word string, _ origin) (converted, error) {
		truth, ok := truthValues[strings.ToLower(word)]
		switch {
		case !ok:
			return converted{}, because(notBoolean)
		case o.As == "text":
			return converted{text: strconv.FormatBool(truth)}, nil
		case o.As != "number":
			return converted{literal: truth}, nil
		case truth:
			return converted{literal: value.Number("1")}, nil
		}
		return converted{literal: value.Number("0")}, nil
	}))
}
