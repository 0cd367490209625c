package memory

import "signalbox.internal/node/internal/platform/digestmap"

// flags qualify the digest of a key. They last until a record with that key is delivered.
type flags uint8

const (
	due          flags = 1 << iota // the targets that overwrite get its next record, even if it is unchanged
	undecided                      // the other targets may have other values, and an operator must decide
	formerFields                   // its digest may cover other fields than the current ones

	unconfirmed = due | undecided
	allFlags    = unconfirmed | formerFields
)

// flagTable has the flags of the keys that have any.
type flagTable struct {
	byKey  digestmap.Map[flags]
	counts [allFlags + 1]int // by combination
}

func (t *flagTable) of(key uint64) flags {
	if t.byKey.Len() == 0 {
		return 0
	}
	if f := t.byKey.Find(key); f != nil {
		return *f
	}
	return 0
}

// count returns the number of keys that have a flag.
func (t *flagTable) count(flag flags) (n int) {
	for f := range allFlags + 1 {
		if f&flag != 0 {
			n += t.counts[f]
		}
	}
	return n
}

// keysWith returns the keys that have a flag.
func (t *flagTable) keysWith(flag flags) (keys []uint64) {
	for key, f := range t.byKey.All() {
		if *f&flag != 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

// set reports whether the key had other flags.
func (t *flagTable) set(key uint64, next flags) bool {
	old := t.of(key)
	if old == next {
		return false
	}
	t.counts[old]--
	t.counts[next]++
	if next != 0 {
		stored, _ := t.byKey.Add(key)
		*stored = next
		return true
	}
	t.byKey.Delete(key)
	if t.byKey.Len() == 0 {
		*t = flagTable{} // releases its memory
	}
	return true
}

// flagAll adds flags to every key.
func (t *table) flagAll(added flags) {
	if added == 0 {
		return
	}
	for key := range t.entries.All() {
		t.flags.set(key, t.flags.of(key)|added)
	}
}

// setFlags changes the flags of a remembered key, and adds that to o.
func (t *table) setFlags(o *operations, key uint64, next flags) {
	if t.flags.set(key, next) {
		o.add(opFlags+byte(next), key)
	}
}
