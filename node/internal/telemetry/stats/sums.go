package stats

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// Sums holds the call counts of services, channels, outgoing connections and nodes for one period.
// Sums from different nodes and periods can be added.
type Sums map[string]*Counts // keyed by scope prefix and name

// scopePrefixes identifies each scope in the keys of Sums, including packed ones.
var scopePrefixes = map[Scope]string{Service: "s", Channel: "c", Outgoing: "o", Node: "n"}

// Add adds c to the counts of k.
func (s Sums) Add(k Key, c Counts) { s.entry([]byte(scopePrefixes[k.Scope] + k.Name)).Add(c) }

// entry returns the counts for the map key k, creating them if necessary.
func (s Sums) entry(k []byte) *Counts {
	c := s[string(k)]
	if c == nil {
		c = new(Counts)
		s[string(k)] = c
	}
	return c
}

// AddAll adds all counts in o.
func (s Sums) AddAll(o Sums) {
	for k, c := range o {
		s.entry([]byte(k)).Add(*c)
	}
}

// Of iterates over the names and counts of a scope, in no particular order.
func (s Sums) Of(scope Scope) iter.Seq2[string, *Counts] {
	return func(yield func(string, *Counts) bool) {
		for k, c := range s {
			if strings.HasPrefix(k, scopePrefixes[scope]) && !yield(k[1:], c) {
				return
			}
		}
	}
}

// Total returns the sum over all names in a scope.
func (s Sums) Total(scope Scope) (total Counts) {
	for _, c := range s.Of(scope) {
		total.Add(*c)
	}
	return total
}

// Totals returns a Sums with one entry per scope, which holds the scope's total and has no name.
func (s Sums) Totals() Sums {
	out := Sums{}
	for scope := range scopePrefixes {
		if c := s.Total(scope); c.Count > 0 {
			out.Add(Key{Scope: scope}, c)
		}
	}
	return out
}

// packedVersion is the first byte of packed sums. Readers reject unknown versions.
const packedVersion = 1

// Pack encodes s. The version is followed by one entry per key, in sorted order: the length of the
// prefix shared with the previous key, the rest of the key, and the length-prefixed counts.
func (s Sums) Pack() []byte {
	w := writer{out: []byte{packedVersion}}
	prev := ""
	for _, k := range slices.Sorted(maps.Keys(s)) {
		shared := 0
		for shared < min(len(k), len(prev)) && k[shared] == prev[shared] {
			shared++
		}
		var counts writer
		s[k].write(&counts)
		w.writeUvarint(uint64(shared))
		w.writeString(k[shared:])
		w.writeString(string(counts.out))
		prev = k
	}
	return w.out
}

// AddPacked adds the output of Pack to s. A non-zero filter selects the entries of one scope, or of one
// name in that scope. If the data is corrupt or of a later version, AddPacked returns an error and may
// have added part of the data.
func (s Sums) AddPacked(packed []byte, filter Key) error {
	r := reader{data: packed}
	if r.readUvarint() != packedVersion {
		return errCorrupt
	}
	wanted := scopePrefixes[filter.Scope] + filter.Name
	var k []byte
	for len(r.data) > 0 && r.err == nil {
		k = append(k[:r.readBoundedInt(len(k))], r.readString()...)
		counts := r.readString()
		if r.err != nil || !matchesKey(k, wanted, filter.Name != "") {
			continue
		}
		one := reader{data: counts}
		one.addCounts(s.entry(k))
		r.err = one.err
	}
	return r.err
}

// matchesKey reports whether key starts with prefix or, if exact is set, equals it.
func matchesKey(key []byte, prefix string, exact bool) bool {
	return string(key) == prefix || !exact && strings.HasPrefix(string(key), prefix)
}
