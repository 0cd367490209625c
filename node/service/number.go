package service

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Bounds of numbers in an input. The validator calculates exactly, so a short
// text such as 1e999999999 would otherwise cost it gigabytes.
const (
	maxDigits   = 400
	maxExponent = 400
)

// plausibleNumbers reports each number in value that exceeds the bounds, and returns whether
// there was none.
func plausibleNumbers(value any, path []string, report func(Violation)) bool {
	ok := true
	switch v := value.(type) {
	case json.Number:
		if ok = plausible(string(v)); !ok {
			report(Violation{Path: slices.Clone(path), Message: fmt.Sprintf("has more than %d digits or an exponent beyond %d", maxDigits, maxExponent)})
		}
	case map[string]any:
		for key, item := range v {
			ok = plausibleNumbers(item, append(path, key), report) && ok
		}
	case []any:
		for i, item := range v {
			ok = plausibleNumbers(item, append(path, strconv.Itoa(i)), report) && ok
		}
	}
	return ok
}

func plausible(n string) bool {
	if len(n) > maxDigits {
		return false
	}
	i := strings.IndexAny(n, "eE")
	if i < 0 {
		return true
	}
	exp, err := strconv.Atoi(strings.TrimPrefix(n[i+1:], "+"))
	return err == nil && exp <= maxExponent && exp >= -maxExponent
}
