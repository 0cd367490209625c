package soap

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"math"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
)

const (
	whitespace = " \t\r\n"
	// maxExact is the largest integer that every JSON reader holds exactly.
	maxExact  = 1<<53 - 1
	maxDigits = 400
)

// parseScalar converts the text of a simple type other than a list or QName. Decimals, and integers
// beyond maxExact, become strings.
func parseScalar(s *wsdl.Simple, text string) (value any, ok bool) {
	if s.Kind == wsdl.String {
		return text, true
	}
	text = strings.Trim(text, whitespace)
	switch s.Kind {
	case wsdl.Boolean:
		return isTrue(text), isTrue(text) || text == "false" || text == "0"
	case wsdl.Decimal:
		return canonicalDecimal(text)
	case wsdl.Integer:
		digits, ok := canonicalInteger(s, text)
		if n, err := strconv.ParseInt(digits, 10, 64); err == nil && -maxExact <= n && n <= maxExact {
			return json.Number(digits), ok
		}
		return digits, ok
	case wsdl.Float:
		if text == "INF" || text == "-INF" || text == "+INF" || text == "NaN" {
			return strings.TrimPrefix(text, "+"), true
		}
		f, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsInf(f, 0) || strings.Trim(text, "0123456789+-.eE") != "" || strings.ContainsAny(text, "xX_") {
			return nil, false
		}
		encoded, _ := json.Marshal(f) // a finite number always encodes
		return json.Number(encoded), true
	case wsdl.Binary:
		text = strings.Join(strings.Fields(text), "")
		_, err := base64.StdEncoding.DecodeString(text)
		return text, err == nil
	default:
		return text, true
	}
}

// canonicalDecimal removes a plus sign and leading zeros. Trailing zeros are retained.
func canonicalDecimal(text string) (string, bool) {
	sign := ""
	if rest, negative := strings.CutPrefix(text, "-"); negative {
		sign, text = "-", rest
	} else {
		text = strings.TrimPrefix(text, "+")
	}
	whole, fraction, _ := strings.Cut(text, ".")
	if digits := whole + fraction; digits == "" || len(digits) > maxDigits || strings.Trim(digits, "0123456789") != "" {
		return "", false
	}
	return strings.TrimSuffix(sign+cmp.Or(strings.TrimLeft(whole, "0"), "0")+"."+fraction, "."), true
}

func canonicalInteger(s *wsdl.Simple, text string) (string, bool) {
	text, ok := canonicalDecimal(text)
	digits, fraction, _ := strings.Cut(text, ".")
	if digits == "-0" {
		digits = "0"
	}
	var err error
	switch {
	case !ok || strings.Trim(fraction, "0") != "" || s.Unsigned && digits[0] == '-':
		return "", false
	case s.Bits > 0 && s.Unsigned:
		_, err = strconv.ParseUint(digits, 10, s.Bits)
	case s.Bits > 0:
		_, err = strconv.ParseInt(digits, 10, s.Bits)
	}
	return digits, err == nil
}

// plainText returns a JSON scalar as text.
func plainText(value any) (string, error) {
	switch v := value.(type) {
	case nil:
		return "", nil
	case string:
		return v, nil
	case json.Number:
		return number.Plain(string(v)), nil
	case bool:
		return strconv.FormatBool(v), nil
	}
	return "", invalid("expected a string, number or boolean, got %s", describe(value))
}

// formatScalar is the inverse of [parseScalar].
func formatScalar(s *wsdl.Simple, value any) (string, error) {
	text, err := plainText(value)
	if err != nil {
		return "", err
	}
	parsed, ok := parseScalar(s, text)
	if !ok {
		return "", notOfType(s, text)
	}
	if n, ok := parsed.(json.Number); ok {
		return string(n), nil
	}
	return plainText(parsed)
}

func notOfType(s *wsdl.Simple, text string) *Error {
	return invalid("%s is not a valid xs:%s", fault.Quote(text), s.Name)
}

func describe(value any) string {
	switch value.(type) {
	case []any:
		return "an array"
	case *ordered.Object:
		return "an object"
	case string:
		return "a string"
	case json.Number:
		return "a number"
	case bool:
		return "a boolean"
	}
	return "null"
}
