package memory

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/store"
)

// Record has the digests of a record's key and of its compared values.
type Record struct {
	Key, Values uint64
	Former      []uint64 // the digests of its values for [store.Compared.FormerFields]
}

// isFormer reports whether a stored digest is one of the record's former ones.
func (r Record) isFormer(digest uint64) bool {
	return slices.ContainsFunc(r.Former, func(former uint64) bool { return former|deliveredBit == digest|deliveredBit })
}

// matches reports whether a stored digest, delivered or not, is of the record's values.
func (r Record) matches(digest uint64) bool {
	return r.Values|deliveredBit == digest|deliveredBit || r.isFormer(digest)
}

// withFormerDigests returns the indexes of the records that may equal an entry in its former fields.
func (a *Attempt) withFormerDigests(records []Record) (indexes []int) {
	t := &a.journal.table
	for i, r := range records {
		if t.flags.of(r.Key)&formerFields != 0 && !r.matches(t.find(r.Key).digest) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// compare adds the outcome of the record with the index i to out.
func (a *Attempt) compare(t *table, i int, r Record, out *store.Compared) {
	e := t.find(r.Key)
	switch {
	case e == nil && t.size() >= a.store.cfg.MaxKeys:
		out.Full = append(out.Full, i)
	case e != nil && a.isUnchanged(r, e):
		if e.visit < a.skipped && a.isDue(r.Key) {
			a.open = append(a.open, claim{key: r.Key, continues: true, unchanged: true})
			out.Passed, out.Again, out.Unconfirmed = append(out.Passed, i), append(out.Again, i), append(out.Unconfirmed, i)
		}
		e.visit = max(e.visit, a.skipped)
		if e.run != a.run && r.isFormer(e.digest) {
			a.rewrite(t, r, *e)
		}
	default:
		if e != nil && r.matches(e.digest) {
			out.Again = append(out.Again, i)
		}
		a.claim(t, r, e)
		out.Passed = append(out.Passed, i)
	}
}

func (a *Attempt) isUnchanged(r Record, e *entry) bool {
	known := a.known(r.Key, e)
	return known&deliveredBit != 0 && r.matches(known)
}

func (a *Attempt) isDue(key uint64) bool {
	return a.journal.table.flags.of(key)&due != 0 && a.deployment.flags()&due != 0
}

// rewrite replaces the former digest of an unchanged record.
func (a *Attempt) rewrite(t *table, r Record, e entry) {
	e.digest = r.Values | deliveredBit
	before := t.before[r.Key]
	t.put(r.Key, e, before)
	a.unsaved.put(r.Key, e, before)
	t.setFlags(&a.unsaved, r.Key, t.flags.of(r.Key)&^formerFields)
}
