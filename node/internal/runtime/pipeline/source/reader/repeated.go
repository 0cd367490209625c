package reader

import (
	"fmt"

	"github.com/tidwall/gjson"
)

// maxScanDepth limits the levels of JSON that are inspected, because each one scans its content again. The canonical
// form of a value has the same limit.
const maxScanDepth = 16

// CheckKeys fails if parsing some JSON drops a value, because its key is repeated.
func CheckKeys(text []byte) error { return InputError(checkKeys(gjson.ParseBytes(text), 0)) }

// checkKeys rejects JSON in which an object repeats a key with another value. Parsers retain only one of them, and
// some converters from XML write lists that way.
func checkKeys(value gjson.Result, depth int) error {
	if depth == maxScanDepth || value.Type != gjson.JSON {
		return nil
	}
	seen := map[string]string{}
	for name, element := range value.ForEach {
		if name.Type == gjson.String {
			if earlier, repeated := seen[name.Str]; repeated && earlier != element.Raw {
				return fmt.Errorf("the key %.60q is repeated within one object, so a value would be lost; use an array instead", name.Str)
			}
			seen[name.Str] = element.Raw
		}
		if err := checkKeys(element, depth+1); err != nil {
			return err
		}
	}
	return nil
}
