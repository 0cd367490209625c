package recordops

import (
	"cmp"
	"errors"
	"hash/maphash"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/platform/digestmap"
)

// keyCollation is the SDK's KeyCollation: the letters that a table finds equal in each column of its key.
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

func newLetterFold(sets gjson.Result) letterFold {
	f := letterFold{others: map[rune]string{}}
	for _, set := range sets.Array() {
		from, to := []rune(set.Get("0").Str), strings.Split(set.Get("1").Str, "")
		if len(from) == 1 {
			to = []string{set.Get("1").Str}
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

// collationOf returns the collation of a scope, or nil if spec is absent.
func (k *keyValues) collationOf(scope string, spec gjson.Result) *keyCollation {
	if k.collations[scope] == nil && spec.IsObject() {
		c := &keyCollation{within: spec.Get("within").Str}
		equal := spec.Get("equal").Array()
		for i, name := range spec.Get("columns").Array() {
			if i < len(equal) {
				c.columns, c.folds = append(c.columns, name.Str), append(c.folds, newLetterFold(equal[i]))
			}
		}
		c.values = make([]string, len(c.columns))
		k.collations[scope] = c
	}
	return k.collations[scope]
}

// read sets the current key from the row that starts at text[i], and returns the row's end.
func (c *keyCollation) read(text string, i int, within string) (end int) {
	if text[i] != '{' {
		return valueEnd(text, i)
	}
	i = skipSeparators(text, i+1)
	for missing := len(c.columns); missing > 0 && !isClosed(text, i); i = skipSeparators(text, end) {
		name, start := nameAt(text, i)
		end = valueEnd(text, start)
		switch column := slices.Index(c.columns, unquote(name)); {
		case within != "" && unquote(name) == within:
			c.read(text, start, "")
			missing = 0
		case within == "" && column >= 0:
			c.values[column] = unquote(text[start:end])
			missing--
		}
	}
	return containerEnd(text, i)
}

// appendForms appends the current key as the table compares it, and as it is.
func (c *keyCollation) appendForms(folded, exact []byte) (_, _ []byte) {
	for i, value := range c.values {
		folded, exact = c.folds[i].appendFolded(append(folded, 0), value), append(append(exact, 0), value...)
	}
	return folded, exact
}

// isReserved reports whether a skipped record with another key has the row of this one.
func (c *keyCollation) isReserved(seed maphash.Seed, folded, exact []byte) bool {
	if c.reserved.Len() == 0 {
		return false
	}
	owner := c.reserved.Find(maphash.Bytes(seed, folded))
	return owner != nil && *owner != maphash.Bytes(seed, exact)
}

// reserveKeys notes the keys of the last digest, except the `passed` ones, for [session.compareKeys]. `positions` has
// the index of each column's value in such a key.
func (s *session) reserveKeys(args gjson.Result) (any, error) {
	k, scope, positions := s.keyValues(), args.Get("scope").Str, args.Get("positions").Array()
	c, width := k.collationOf(scope, args.Get("collation")), s.lastKeys.width
	isOutside := func(p gjson.Result) bool { return p.Int() < 0 || p.Int() >= int64(width) }
	if c == nil || width == 0 || len(positions) != len(c.columns) || slices.ContainsFunc(positions, isOutside) {
		return nil, errors.New("the key of the table does not fit that of the step changed; generate the code again")
	}
	passed := map[int]bool{}
	for _, index := range args.Get("passed").ForEach {
		passed[int(index.Int())] = true
	}
	var folded, exact []byte
	for row := 0; (row+1)*width <= len(s.lastKeys.values) && c.reserved.Len() < maxComparedKeys; row++ {
		for i, position := range positions {
			c.values[i] = s.lastKeys.values[row*width+int(position.Num)]
		}
		if passed[row] {
			continue
		}
		folded, exact = c.appendForms(append(folded[:0], scope...), exact[:0])
		if owner, known := c.reserved.Add(maphash.Bytes(k.seed, folded)); !known {
			*owner = maphash.Bytes(k.seed, exact)
		}
	}
	return nil, nil
}
