package yamltree

import (
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
)

func isJSONNumber(text string) bool {
	return text != "" && (text[0] == '-' || '0' <= text[0] && text[0] <= '9') && json.Valid([]byte(text))
}

var extendedForm = regexp.MustCompile(`^-?(0[box][0-9a-fA-F]{1,100}|[0-9]{1,100}|[0-9]*\.[0-9eE+-]*)$`)

// extendedNumber returns an unquoted scalar as a number if it is a 64-bit integer or has a decimal
// point. Stored settings depend on this rule. The parser's own would turn 08001 and 1e3 into numbers.
func extendedNumber(text string) any {
	digits := strings.ReplaceAll(strings.TrimPrefix(text, "+"), "_", "")
	if !extendedForm.MatchString(digits) || text[0] == '_' {
		return text
	}
	if n, ok := new(big.Int).SetString(digits, 0); ok && (n.IsInt64() || n.IsUint64()) {
		return json.Number(n.String())
	}
	f, err := strconv.ParseFloat(digits, 64)
	switch {
	case err != nil || !strings.Contains(digits, "."):
		return text
	case isJSONNumber(text):
		return json.Number(text)
	}
	return f
}

// Text returns the text of a scalar that was read with [Options.Extended]. A fraction loses its
// trailing zeros.
func Text(scalar any) string {
	if scalar == nil {
		return "null"
	}
	if n, ok := scalar.(json.Number); ok && strings.Contains(n.String(), ".") {
		scalar, _ = n.Float64() //nolint:errcheck // extendedNumber has parsed it
	}
	return fmt.Sprint(scalar)
}
