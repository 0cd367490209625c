package service

import (
	"encoding/json"
	"strconv"
	"strings"

	"signalbox.internal/node/library/shape"
	"signalbox.internal/odb"
)

// Bounds of numbers in an input. The validator calculates exactly, so a short
// text such as 1e999999999 would otherwise cost it gigabytes.
const (
	maxDigits   = 400
	maxExponent = 400
)

// numberFaults reports the numbers in value that are beyond all use.
func numberFaults(value any, at string, faults *odb.Faults) {
	switch v := value.(type) {
	case json.Number:
		if !plausible(string(v)) {
			faults.Add(at, "has more than %d digits or an exponent beyond %d", maxDigits, maxExponent)
		}
	case map[string]any:
		for key, item := range v {
			numberFaults(item, at+"/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(key), faults)
		}
	case []any:
		for i, item := range v {
			numberFaults(item, at+"/"+strconv.Itoa(i), faults)
		}
	}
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

// unheldFaults are the numbers that the service could not hold, as faults of the input.
func unheldFaults(found []shape.Fault) odb.Faults {
	var faults odb.Faults
	for _, f := range found {
		faults.Add(f.Pointer, "%s", f.Message)
	}
	return faults
}
