package memory

import (
	"encoding/binary"
	"errors"

	"signalbox.internal/node/internal/platform/digestmap"
)

// deliveredBit is set in a digest whose record all targets have. Without it, the digest is a claim.
const deliveredBit = 1

// entry is what is known about one key.
type entry struct {
	digest  uint64
	run     uint32 // that claimed the key last
	claimed day    // by that run
	visit   visit  // not stored
}

// table holds the entries by the digests of their keys.
type table struct {
	entries digestmap.Map[entry]
	oldest  day // no entry was claimed earlier
	// before has the digest with which an entry's run skipped records before its claim. Few entries have one.
	before map[uint64]uint64
	// writers has the key that has written each row; see [Attempt.NoteRows]. They do not count as keys.
	writers digestmap.Map[uint64]
	flags   flagTable
}

func (t *table) size() int { return t.entries.Len() }

// find returns the entry of a key, or nil. It is valid until the table changes.
func (t *table) find(key uint64) *entry { return t.entries.Find(key) }

func (t *table) put(key uint64, e entry, before uint64) {
	t.oldest = min(t.oldest, e.claimed)
	switch {
	case before == 0:
		delete(t.before, key)
	case t.before == nil:
		t.before = map[uint64]uint64{key: before}
	default:
		t.before[key] = before
	}
	stored, _ := t.entries.Add(key)
	*stored = e
}

func (t *table) remove(key uint64) {
	t.entries.Delete(key)
	t.writers.Delete(key)
	t.flags.set(key, 0)
	delete(t.before, key)
}

func (t *table) clearVisits() {
	for _, e := range t.entries.All() {
		e.visit = 0
	}
}

// The kinds of operations in a journal. Each is followed by a key, and opPut also by the rest of an entry.
const (
	opPut     = 'p'
	opConfirm = 'c'
	opForget  = 'f'
	opFlags   = '0' // plus all the flags of the key
	opFlagAll = 'a' // the added flags take the place of the key

	keyOpSize = 1 + 8
	putSize   = keyOpSize + 8 + 4 + 8 + 2
)

var errDamaged = errors.New("an entry is damaged; to start over, run signalbox integrations forget")

// operations are changes of a table, in their stored form.
type operations []byte

func (o *operations) add(kind byte, key uint64) {
	*o = binary.BigEndian.AppendUint64(append(*o, kind), key)
}

func (o *operations) put(key uint64, e entry, before uint64) {
	o.add(opPut, key)
	*o = binary.BigEndian.AppendUint64(*o, e.digest)
	*o = binary.BigEndian.AppendUint32(*o, e.run)
	*o = binary.BigEndian.AppendUint64(*o, before)
	*o = binary.BigEndian.AppendUint16(*o, uint16(e.claimed))
}

// firstSize returns the size of the first operation.
func (o operations) firstSize() int {
	if o[0] == opPut {
		return putSize
	}
	return keyOpSize
}

// cut returns the first operations that fit into limit bytes, and the others.
func (o operations) cut(limit int) (first, rest operations) {
	n := 0
	for n < len(o) && n+o[n:].firstSize() <= limit {
		n += o[n:].firstSize()
	}
	return o[:n], o[n:]
}

func (t *table) applyPut(key uint64, o operations) {
	digest, before := binary.BigEndian.Uint64(o[9:]), binary.BigEndian.Uint64(o[21:])
	if before == rowTag {
		writer, _ := t.writers.Add(key)
		*writer = digest
		return
	}
	t.put(key, entry{digest: digest, run: binary.BigEndian.Uint32(o[17:]), claimed: day(binary.BigEndian.Uint16(o[29:]))}, before)
}

func (t *table) apply(o operations) error {
	for ; len(o) > 0; o = o[o.firstSize():] {
		if len(o) < o.firstSize() {
			return errDamaged
		}
		switch key := binary.BigEndian.Uint64(o[1:]); o[0] {
		case opPut:
			t.applyPut(key, o)
		case opConfirm:
			if e := t.find(key); e != nil {
				e.digest |= deliveredBit
			}
		case opForget:
			t.remove(key)
		case opFlagAll:
			t.flagAll(flags(o[keyOpSize-1]) & allFlags)
		default:
			next := flags(o[0] - opFlags)
			if next > allFlags {
				return errDamaged
			}
			if t.find(key) != nil {
				t.flags.set(key, next)
			}
		}
	}
	return nil
}
