package stats

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// Sums is what was counted of many names in some length of time. Sums of other nodes and
// other times add up.
type Sums map[string]*Counts // by the scope's letter and the name

// letters are how packed sums name the scopes.
var letters = map[Scope]string{Service: "s", Channel: "c", Outgoing: "o", Node: "n"}

// Add adds the counts of a name.
func (s Sums) Add(k Key, c Counts) { s.of([]byte(letters[k.Scope] + k.Name)).Add(c) }

func (s Sums) of(k []byte) *Counts {
	c := s[string(k)]
	if c == nil {
		c = new(Counts)
		s[string(k)] = c
	}
	return c
}

// AddAll adds all that o has.
func (s Sums) AddAll(o Sums) {
	for k, c := range o {
		s.of([]byte(k)).Add(*c)
	}
}

// Of returns the counts of a scope by name, in no order.
func (s Sums) Of(scope Scope) iter.Seq2[string, *Counts] {
	return func(yield func(string, *Counts) bool) {
		for k, c := range s {
			if strings.HasPrefix(k, letters[scope]) && !yield(k[1:], c) {
				return
			}
		}
	}
}

// Total returns the counts of all names of a scope together.
func (s Sums) Total(scope Scope) (total Counts) {
	for _, c := range s.Of(scope) {
		total.Add(*c)
	}
	return total
}

// Totals returns what each scope has under an empty name: all its names together.
func (s Sums) Totals() Sums {
	out := Sums{}
	for scope := range letters {
		if c := s.Total(scope); c.Count > 0 {
			out.Add(Key{Scope: scope}, c)
		}
	}
	return out
}

// packedVersion begins packed sums. Readers refuse what they do not know.
const packedVersion = 1

// Pack writes the sums: the version; then by scope and name how many bytes the name begins
// with like the one before, its rest, and its counts behind their length.
func (s Sums) Pack() []byte {
	w := writer{out: []byte{packedVersion}}
	before := ""
	for _, k := range slices.Sorted(maps.Keys(s)) {
		same := 0
		for same < min(len(k), len(before)) && k[same] == before[same] {
			same++
		}
		var counts writer
		s[k].write(&counts)
		w.number(uint64(same)) //nolint:gosec // not negative
		w.text(k[same:])
		w.text(string(counts.out))
		before = k
	}
	return w.out
}

// AddPacked adds what Pack wrote: all of it, or only the names of a scope or one of them. The
// error says that it is damaged, or of a later version; then a part of it may have been added.
func (s Sums) AddPacked(packed []byte, only Key) error {
	r := reader{data: packed}
	if r.number() != packedVersion {
		return errPacked
	}
	wanted := letters[only.Scope] + only.Name
	var k []byte
	for len(r.data) > 0 && r.err == nil {
		k = append(k[:r.count(len(k))], r.text()...)
		counts := r.text()
		if r.err != nil || !fits(k, wanted, only.Name != "") {
			continue
		}
		one := reader{data: counts}
		one.addCounts(s.of(k))
		r.err = one.err
	}
	return r.err
}

func fits(k []byte, wanted string, whole bool) bool {
	return string(k) == wanted || !whole && strings.HasPrefix(string(k), wanted)
}
