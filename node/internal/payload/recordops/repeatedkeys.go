package recordops

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/platform/digestmap"
)

// maxComparedKeys bounds the memory of a run. Repetitions of further keys are not noticed.
const maxComparedKeys = 1_500_000

// keyValues has a digest of the latest row of each key, by a digest of its target and key.
type keyValues struct {
	seed maphash.Seed
	rows digestmap.Map[uint32]
}

// repeatedKeys returns the indexes of the `rows` whose `key` fields equal those of an earlier row in the `scope`,
// while other fields differ. One mapping has produced the rows, so their fields have the same order.
func (s *session) repeatedKeys(args gjson.Result) (any, error) {
	if s.keys == nil {
		s.keys = &keyValues{seed: maphash.MakeSeed()}
	}
	in := args.Map()
	scope, rows := in["scope"].Str, in["rows"].Raw
	var names []string
	for _, name := range in["key"].Array() {
		names = append(names, name.Str)
	}
	repeated := []int{}
	var key []byte
	for index, start := 0, skipSeparators(rows, 1); !isClosed(rows, start); index++ {
		var end int
		key, end = appendKey(append(key[:0], scope...), rows, start, names)
		if s.keys.replace(key, rows[start:end]) {
			repeated = append(repeated, index)
		}
		start = skipSeparators(rows, end)
	}
	return repeated, nil
}

// appendKey appends the values of the named fields of the row that starts at text[i], and returns the row's end.
func appendKey(key []byte, text string, i int, names []string) (_ []byte, end int) {
	if text[i] != '{' {
		return key, valueEnd(text, i)
	}
	i = skipSeparators(text, i+1)
	for missing := len(names); missing > 0 && !isClosed(text, i); i = skipSeparators(text, end) {
		name, start := nameAt(text, i)
		end = valueEnd(text, start)
		if slices.Contains(names, unquote(name)) {
			key = append(append(key, 0), text[start:end]...)
			missing--
		}
	}
	return key, containerEnd(text, i)
}

// unquote returns the content of a JSON string.
func unquote(text string) string {
	if strings.Contains(text, `\`) {
		return gjson.Parse(text).Str
	}
	return strings.Trim(text, `"`)
}

// replace stores the row of a key, and reports whether the key had another one.
func (k *keyValues) replace(key []byte, row string) bool {
	id := maphash.Bytes(k.seed, key)
	if k.rows.Len() == maxComparedKeys && k.rows.Find(id) == nil {
		return false
	}
	values := uint32(maphash.String(k.seed, row)) //nolint:gosec // a collision only omits a repetition from the count
	latest, known := k.rows.Add(id)
	differs := known && *latest != values
	*latest = values
	return differs
}
