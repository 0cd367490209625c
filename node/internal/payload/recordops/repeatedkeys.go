package recordops

import (
	"bytes"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/platform/digestmap"
)

// maxComparedKeys bounds the memory of a run. Repetitions of further keys are not noticed.
const maxComparedKeys = 1_500_000

// keyValues has digests of the latest row of each key, by a digest of its target and key.
type keyValues struct {
	seed       maphash.Seed
	rows       digestmap.Map[keyDigests]
	collations map[string]*keyCollation // by scope
}

func (s *session) keyValues() *keyValues {
	if s.keys == nil {
		s.keys = &keyValues{seed: maphash.MakeSeed(), collations: map[string]*keyCollation{}}
	}
	return s.keys
}

// keyDigests are of the latest row, and of the key in the source of the first one.
type keyDigests struct{ values, source uint32 }

// comparedKeys has the indexes of the rows whose key an earlier row has.
type comparedKeys struct {
	Repeated  []int `json:"repeated"`  // other fields differ
	Colliding []int `json:"colliding"` // the keys differ in the source
}

// compareKeys finds the `rows` whose `key` fields equal those of an earlier row in the `scope`. `sources` is empty, or
// has each row's key before its conversion. With a `collation`, keys that differ only in equal letters collide. One
// mapping has produced the rows, so their fields have the same order.
func (s *session) compareKeys(args gjson.Result) (any, error) {
	keys, in := s.keyValues(), args.Map()
	scope, rows, sources := in["scope"].Str, in["rows"].Raw, in["sources"].Raw
	collation := keys.collationOf(scope, in["collation"])
	var names []string
	for _, name := range in["key"].Array() {
		names = append(names, name.Str)
	}
	found := comparedKeys{Repeated: []int{}, Colliding: []int{}}
	var key, source []byte
	next := skipSeparators(sources, 1)
	for index, start := 0, skipSeparators(rows, 1); !isClosed(rows, start); index++ {
		var end int
		key, source = append(key[:0], scope...), source[:0]
		if collation == nil {
			key, end = appendKey(key, rows, start, names)
		} else {
			end = collation.read(rows, start, collation.within)
			key, source = collation.appendForms(key, source)
		}
		repeats, collides := false, collation != nil && collation.isReserved(keys.seed, key, source)
		if !isClosed(sources, next) {
			sourceEnd := valueEnd(sources, next)
			source, next = appendSource(source, sources[next:sourceEnd]), skipSeparators(sources, sourceEnd)
		}
		if !collides {
			repeats, collides = keys.replace(key, source, rows[start:end])
		}
		switch {
		case collides:
			found.Colliding = append(found.Colliding, index)
		case repeats:
			found.Repeated = append(found.Repeated, index)
		}
		start = skipSeparators(rows, end)
	}
	return found, nil
}

// appendSource appends the texts of a source's key, so that the number 1 equals the text "1".
func appendSource(out []byte, source string) []byte {
	if !isContainer(source, 0) {
		return append(out, unquote(source)...)
	}
	for _, value := range gjson.Parse(source).Array() { // an object is its only element
		out = append(append(out, exactTextOf(value)...), 0)
	}
	return bytes.TrimSuffix(out, []byte{0})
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

// replace stores the row of a key, and reports whether the key had another one. If it had another source, the row is
// not stored.
//
//nolint:gosec // equal digests of different values only hide a repetition
func (k *keyValues) replace(key, source []byte, row string) (repeats, collides bool) {
	id := maphash.Bytes(k.seed, key)
	if k.rows.Len() == maxComparedKeys && k.rows.Find(id) == nil {
		return false, false
	}
	now := keyDigests{values: uint32(maphash.String(k.seed, row)), source: uint32(maphash.Bytes(k.seed, source))}
	latest, known := k.rows.Add(id)
	if known && latest.source != now.source {
		return false, true
	}
	repeats = known && latest.values != now.values
	*latest = now
	return repeats, false
}
