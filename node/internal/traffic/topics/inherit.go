package topics

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// maxUnmatchedValues is how many values of one key name a message inherits if its body contains none of them.
const maxUnmatchedValues = 10

// inheritedKeys returns the business keys that a message with the JSON body inherits from its publisher. Of a
// name with several values, it inherits those that occur in the body, so that a message for one row of a file
// does not get the keys of all rows. If none occurs, it inherits all of them, up to [maxUnmatchedValues].
func inheritedKeys(keys []trace.Key, body []byte) []trace.Key {
	values := map[string]int{}
	for _, key := range keys {
		values[key.Name]++
	}
	if len(values) == len(keys) {
		return keys
	}
	inBody, matched := map[string]bool{}, map[string]bool{}
	collectValues(gjson.ParseBytes(body), inBody, 32)
	for _, key := range keys {
		if inBody[key.Value] {
			matched[key.Name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(keys), func(key trace.Key) bool {
		return !inBody[key.Value] && (matched[key.Name] || values[key.Name] > maxUnmatchedValues)
	})
}

// withRecordKeys returns the keys of a record, and the inherited keys with other names. mask hides secrets.
func withRecordKeys(inherited, ofRecord []trace.Key, mask func(string) string) []trace.Key {
	if len(ofRecord) == 0 {
		return inherited
	}
	var all trace.Keys
	names := map[string]bool{}
	for _, key := range ofRecord {
		if odb.CheckKeyName(key.Name) == nil {
			names[key.Name] = true
			all.Add(trace.Key{Name: key.Name, Value: mask(key.Value)})
		}
	}
	for _, key := range inherited {
		if !names[key.Name] {
			all.Add(key)
		}
	}
	return all.List
}

// collectValues adds the strings and numbers in v, down to depth levels, to a set.
func collectValues(v gjson.Result, into map[string]bool, depth int) {
	switch {
	case v.Type == gjson.String:
		into[strings.TrimSpace(v.Str)] = true
	case v.Type == gjson.Number:
		into[v.Raw] = true
	case v.Type == gjson.JSON && depth > 0:
		v.ForEach(func(_, item gjson.Result) bool {
			collectValues(item, into, depth-1)
			return true
		})
	}
}
