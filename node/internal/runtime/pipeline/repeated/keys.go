package repeated

import (
	"bytes"
	"hash/maphash"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// maxComparedKeys bounds the memory of a run. Repetitions of further keys are not noticed.
const maxComparedKeys = 1_500_000

var seed = maphash.MakeSeed()

// seenKeys is shared within a call. It has digests of the latest row of each key, by a digest of its scope and key.
type seenKeys struct {
	rows       digestmap.Map[keyDigests]
	collations map[string]*keyCollation // by scope
}

// keyDigests are of the latest row, and of the key in the source of the first one.
type keyDigests struct{ values, source uint32 }

// Compared has the indexes of the rows whose key an earlier row has.
type Compared struct {
	Repeated  []int // other fields differ
	Colliding []int // the keys differ in the source
}

// CompareKeys finds the rows whose key fields equal those of an earlier row of the attempt with that scope. One mapping
// must have produced the rows, so that their fields have the same order. Scopes that are numbers are reserved.
func CompareKeys(run *pipeline.Run, scope string, key []string, rows []any) Compared {
	return run.Shared[seenKeys]().compare(scope, key, results{rows: rows}, nil)
}

// compare is like [CompareKeys]. With a collation, keys that differ only in equal letters collide.
func (k *seenKeys) compare(scope string, names []string, all results, spec *pipeline.KeyCollation) (found Compared) {
	collation := k.collationOf(scope, spec)
	var key, source, text []byte
	for index, row := range all.rows {
		key, source = append(key[:0], scope...), source[:0]
		repeats, collides := false, false
		if collation == nil {
			key = appendKey(key, value.AsObject(row), names)
		} else {
			collation.read(row)
			key, source = collation.appendForms(key, source)
			collides = collation.isReserved(key, source)
		}
		if index < len(all.sources) {
			source = appendSource(source, all.sources[index])
		}
		if !collides {
			text = value.Append(text[:0], row)
			repeats, collides = k.replace(key, source, text)
		}
		switch {
		case collides:
			found.Colliding = append(found.Colliding, index)
		case repeats:
			found.Repeated = append(found.Repeated, index)
		}
	}
	return found
}

// appendSource appends the texts of a source's key, so that the number 1 equals the text "1".
func appendSource(out []byte, source any) []byte {
	switch source := source.(type) {
	case *value.Object:
		return append(out, identify.ExactText(source)...)
	case []any:
		for _, v := range source {
			out = append(append(out, identify.ExactText(v)...), 0)
		}
		return bytes.TrimSuffix(out, []byte{0})
	}
	return append(out, textOf(source)...)
}

// textOf returns a text itself, and the JSON of any other value.
func textOf(v any) string {
	if value.IsMissing(v) {
		return "null"
	}
	return identify.ScalarText(v)
}

// appendKey appends the values of the named fields.
func appendKey(key []byte, row *value.Object, names []string) []byte {
	for _, name := range names {
		if v := row.Get(name); v != nil {
			key = value.Append(append(key, 0), v)
		}
	}
	return key
}

// replace stores the row of a key, and reports whether the key had another one. If it had another source, the row is
// not stored.
//
//nolint:gosec // equal digests of different values only hide a repetition
func (k *seenKeys) replace(key, source, row []byte) (repeats, collides bool) {
	id := maphash.Bytes(seed, key)
	if k.rows.Len() == maxComparedKeys && k.rows.Find(id) == nil {
		return false, false
	}
	now := keyDigests{values: uint32(maphash.Bytes(seed, row)), source: uint32(maphash.Bytes(seed, source))}
	latest, known := k.rows.Add(id)
	if known && latest.source != now.source {
		return false, true
	}
	repeats = known && latest.values != now.values
	*latest = now
	return repeats, false
}
