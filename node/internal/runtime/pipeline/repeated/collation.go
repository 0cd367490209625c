package repeated

import (
	"cmp"
	"errors"
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/platform/digestmap"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// keyCollation applies a [pipeline.KeyCollation].
type keyCollation struct {
	columns []string
	folds   []letterFold
	within  string
	// reserved has the digests of the keys that the step changed has skipped, by those of their folded forms.
	reserved digestmap.Map[uint64]
	values   []string // of the current key
}

// letterFold replaces each letter with the representative of those that equal it.
type letterFold struct {
	ascii  [utf8.RuneSelf]byte // 0 if it stays
	others map[rune]string
}

func newLetterFold(sets [][2]string) letterFold {
	f := letterFold{others: map[rune]string{}}
	for _, set := range sets {
		from, to := []rune(set[0]), strings.Split(set[1], "")
		if len(from) == 1 {
			to = []string{set[1]}
		}
		for i := range min(len(from), len(to)) {
			if from[i] < utf8.RuneSelf {
				f.ascii[from[i]] = to[i][0]
			} else {
				f.others[from[i]] = to[i]
			}
		}
	}
	// Ä has become ä, which may in turn equal a.
	for letter, to := range f.others {
		f.others[letter] = string(f.appendFolded(nil, to))
	}
	return f
}

func (f *letterFold) appendFolded(out []byte, text string) []byte {
	for _, letter := range text {
		if letter < utf8.RuneSelf {
			out = append(out, cmp.Or(f.ascii[letter], byte(letter)))
		} else if to, ok := f.others[letter]; ok {
			out = append(out, to...)
		} else {
			out = utf8.AppendRune(out, letter)
		}
	}
	return out
}

// collationOf returns the collation of a scope, or nil if the scope never had a spec.
func (k *seenKeys) collationOf(scope string, spec *pipeline.KeyCollation) *keyCollation {
	if k.collations[scope] != nil || spec == nil {
		return k.collations[scope]
	}
	c := &keyCollation{within: spec.Within, columns: spec.Columns[:min(len(spec.Columns), len(spec.Equal))]}
	for i := range c.columns {
		c.folds = append(c.folds, newLetterFold(spec.Equal[i]))
	}
	c.values = make([]string, len(c.columns))
	if k.collations == nil {
		k.collations = map[string]*keyCollation{}
	}
	k.collations[scope] = c
	return c
}

// read sets the current key from a result.
func (c *keyCollation) read(row any) {
	if c.within != "" {
		row = value.Get(row, c.within)
	}
	for i, name := range c.columns {
		c.values[i] = textOf(value.AsObject(row).Get(name))
	}
}

// appendForms appends the current key as the table compares it, and as it is.
func (c *keyCollation) appendForms(folded, exact []byte) (_, _ []byte) {
	for i, text := range c.values {
		folded, exact = c.folds[i].appendFolded(append(folded, 0), text), append(append(exact, 0), text...)
	}
	return folded, exact
}

// isReserved reports whether a skipped record with another key has the row of this one.
func (c *keyCollation) isReserved(folded, exact []byte) bool {
	if c.reserved.Len() == 0 {
		return false
	}
	owner := c.reserved.Find(maphash.Bytes(seed, folded))
	return owner != nil && *owner != maphash.Bytes(seed, exact)
}

// reserve notes keys, except the passed ones. positions has the index of each column's value in such a key.
func (c *keyCollation) reserve(scope string, keys *changed.SkippedKeys, positions, passed []int) error {
	isOutside := func(position int) bool { return position < 0 || position >= keys.Width }
	if keys.Width == 0 || len(positions) != len(c.columns) || slices.ContainsFunc(positions, isOutside) {
		return errors.New("the key of the table does not fit that of the step changed; generate the code again")
	}
	isPassed := make([]bool, len(keys.Rows))
	for _, index := range passed {
		isPassed[index] = true
	}
	var folded, exact []byte
	for index, row := range keys.Rows {
		if isPassed[index] || len(row) < keys.Width || c.reserved.Len() == maxComparedKeys {
			continue
		}
		for i, position := range positions {
			c.values[i] = identify.ScalarText(row[position])
		}
		folded, exact = c.appendForms(append(folded[:0], scope...), exact[:0])
		if owner, known := c.reserved.Add(maphash.Bytes(seed, folded)); !known {
			*owner = maphash.Bytes(seed, exact)
		}
	}
	return nil
}
