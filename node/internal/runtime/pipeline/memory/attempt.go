package memory

import (
	"context"
	"errors"
	"hash/crc32"
	"math"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// visit notes that the current writer has met a key. Each writer has two new values: an even one for a key whose records
// it has only skipped, and the next one for a key that it has claimed.
type visit uint16

const lastVisit = math.MaxUint16 - 1

// claim is a record that has passed, and that the targets may or may not have.
type claim struct {
	key       uint64
	continues bool // no other run has claimed the key for other values since this run could have delivered it
	unchanged bool // it has passed only because its key is due, and has not replaced the entry
	replaces  bool // another run has delivered other values
	resumed   bool // an earlier attempt has delivered it, perhaps on another basis
}

// Attempt is one attempt of a run. It excludes other writers from its first change, or its second batch, until
// [Attempt.Close]. It is not safe for concurrent use.
type Attempt struct {
	// Repeat makes the first record of each key pass.
	Repeat bool
	// Forced leaves the keys unconfirmed whose delivered values the attempt replaces.
	Forced bool
	// Version is the hash of the package that runs.
	Version string
	// Fields describes what the digests of values cover. It is empty for whole values, as earlier releases compared them.
	Fields string

	store   *Store
	service odb.Definition
	journal *journal
	run     uint32

	retainFrom day
	deployment *deployment // set by the first comparison
	rebased    bool
	asked      bool // the last comparison has asked for former digests

	writer   *writer
	skipped  visit
	unlocked []Record // the first batch, if it was compared without the lock
	failure  error    // after it, the table may not reflect this attempt

	settled  int // the number of the first claim in open
	open     []claim
	withheld map[uint64]bool
	unsaved  operations
}

// Begin starts an attempt, without I/O. run must be the same in all attempts of a run, and differ between runs.
func (s *Store) Begin(service odb.Definition, run string) *Attempt {
	return &Attempt{store: s, service: service, journal: s.journalOf(service.ID), run: crc32.ChecksumIEEE([]byte(run)), withheld: map[uint64]bool{}}
}

// Compare returns the records that differ from the previous one with their key. It claims each, so that its key counts
// as changed until [Attempt.Confirm]. Call [Attempt.StoreClaims] before a target receives one.
func (a *Attempt) Compare(ctx context.Context, records []Record) (out store.Compared, err error) {
	if err := a.describe(ctx); err != nil {
		return out, err
	}
	if a.writer == nil && a.unlocked == nil && !a.Repeat {
		unchanged, err := a.areUnchanged(ctx, records)
		if err != nil || unchanged {
			a.unlocked = records
			return out, err
		}
	}
	err = a.change(ctx, func(t *table) {
		if !a.asked {
			out.Former = a.withFormerDigests(records)
		}
		a.asked = len(out.Former) > 0
		if a.asked {
			out.FormerFields = a.journal.basis.FormerFields
			return
		}
		for i, r := range records {
			a.compare(t, i, r, &out)
		}
	}, func() bool { return len(a.unsaved) >= maxSegment })
	if len(out.Unconfirmed) > 0 {
		out.Withheld = a.deployment.names(undecided)
	}
	return out, err
}

// describe determines the attempt's deployment once.
func (a *Attempt) describe(ctx context.Context) error {
	if a.deployment != nil {
		return nil
	}
	d, err := a.store.deploymentOf(ctx, a.Version)
	if err == nil {
		a.deployment = &d
	}
	return err
}

func never() bool { return false }

// StoreClaims stores the claims of all comparisons so far.
func (a *Attempt) StoreClaims(ctx context.Context) error {
	if a.failure != nil || len(a.unsaved) == 0 {
		return a.failure
	}
	a.journal.mu.Lock()
	defer a.journal.mu.Unlock()
	return a.save(ctx)
}

// areUnchanged needs no lock, so that an unchanged message costs no write.
func (a *Attempt) areUnchanged(ctx context.Context, records []Record) (bool, error) {
	j := a.journal
	j.mu.Lock()
	defer j.mu.Unlock()
	if err := j.catchUp(ctx); err != nil {
		return false, err
	}
	return j.basis.describes(*a.deployment) && !slices.ContainsFunc(records, func(r Record) bool {
		e := j.table.find(r.Key)
		return e == nil || a.hasExpired(*e) || !a.isUnchanged(r, e) || a.isDue(r.Key)
	}), nil
}

// known returns the digest with which the next record of a key is compared. What earlier attempts of the run have
// stored does not count, so that each attempt passes the same records.
func (a *Attempt) known(key uint64, e *entry) uint64 {
	switch {
	case a.writer != nil && e.visit == a.skipped+1:
		return e.digest | deliveredBit
	case a.Repeat:
		return 0
	case e.run == a.run:
		return a.journal.table.before[key]
	}
	return e.digest
}

// claim replaces the entry old, which can be nil.
func (a *Attempt) claim(t *table, r Record, old *entry) {
	next := entry{digest: r.Values &^ deliveredBit, run: a.run, claimed: dayOf(a.store.cfg.Now()), visit: a.skipped + 1}
	c := claim{key: r.Key}
	var before uint64
	if old != nil {
		c.continues = old.run == a.run || r.matches(old.digest)
		c.replaces = !c.continues && old.digest&deliveredBit != 0
		switch old.visit {
		case a.skipped:
			before = a.known(r.Key, old)
		case a.skipped + 1:
			before = t.before[r.Key]
		}
	}
	t.put(r.Key, next, before)
	a.unsaved.put(r.Key, next, before)
	a.open = append(a.open, c)
}

// change calls edit with the lock and an up-to-date table, and then stores the unsaved operations if mustSave says so.
func (a *Attempt) change(ctx context.Context, edit func(*table), mustSave func() bool) error {
	if a.failure != nil {
		return a.failure
	}
	j, isFirst := a.journal, a.writer == nil
	if isFirst {
		if a.writer, a.failure = a.store.lock(ctx, j, ownerOf(a.store.cfg.Snapshot(), a.service)); a.failure != nil {
			return a.failure
		}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if a.failure = a.store.load(ctx, j, a.writer); a.failure != nil {
		return a.failure
	}
	if a.deployment != nil && !a.rebased {
		if a.failure = j.rebase(ctx, a.writer, *a.deployment, a.Fields, a.store.cfg.Now()); a.failure != nil {
			return a.failure
		}
		a.rebased = true
	}
	if isFirst {
		a.forgetExpired(&j.table)
		a.startVisit()
	}
	edit(&j.table)
	if mustSave() {
		return a.save(ctx)
	}
	return nil
}

func (a *Attempt) startVisit() {
	if a.journal.visit == lastVisit {
		a.journal.table.clearVisits()
		a.journal.visit = 0
	}
	a.journal.visit += 2
	a.skipped = a.journal.visit
	for _, r := range a.unlocked {
		if e := a.journal.table.find(r.Key); e != nil {
			e.visit = a.skipped
		}
	}
}

// save requires the journal's mu.
func (a *Attempt) save(ctx context.Context) error {
	a.failure = a.journal.append(ctx, a.writer, a.unsaved)
	a.unsaved = nil
	return a.failure
}

// Withhold notes the claims whose records were not delivered. resumed are those of which a target has received
// something in an earlier attempt, so that it may have received other values since. Unknown numbers are ignored.
func (a *Attempt) Withhold(undelivered, resumed []int) {
	for i, number := range slices.Concat(undelivered, resumed) {
		if number < a.settled || number >= a.settled+len(a.open) {
			continue
		}
		c := &a.open[number-a.settled]
		c.resumed = i >= len(undelivered)
		if !c.resumed || !c.continues {
			a.withheld[c.key] = true
		}
	}
}

// Confirm remembers the values of all claims so far, except for the keys of which one was withheld. That is stored with
// the next claim, or by [Attempt.Close].
func (a *Attempt) Confirm() {
	if a.failure != nil || len(a.open) == 0 {
		return
	}
	a.journal.mu.Lock()
	defer a.journal.mu.Unlock()
	for _, c := range a.open {
		if !a.withheld[c.key] {
			a.confirm(&a.journal.table, c)
		}
	}
	a.settled += len(a.open)
	a.open = nil
}

func (a *Attempt) confirm(t *table, c claim) {
	e := t.find(c.key)
	if e == nil || !c.unchanged && e.run != a.run {
		return
	}
	next := t.flags.of(c.key)
	switch {
	case c.resumed:
	case c.unchanged:
		next &^= due
	case c.replaces && a.Forced:
		a.journal.noteUndecided(integrationapi.UnconfirmedResent, a.store.cfg.Now())
		next = a.deployment.flags()
	default:
		next = 0
	}
	t.setFlags(&a.unsaved, c.key, next)
	if !c.unchanged {
		e.digest |= deliveredBit
		a.unsaved.add(opConfirm, c.key)
	}
}

// ForgetAbsent removes the keys that the attempt has not compared, and stores that before it returns.
func (a *Attempt) ForgetAbsent(ctx context.Context) error {
	var absent int
	return a.change(ctx, func(t *table) {
		absent = a.forget(t, func(e entry) bool { return e.visit < a.skipped })
	}, func() bool { return absent > 0 })
}

// forget removes the selected entries, and returns their number.
func (a *Attempt) forget(t *table, selected func(entry) bool) int {
	var keys []uint64
	for key, e := range t.entries.All() {
		if selected(*e) {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		t.remove(key)
		a.unsaved.add(opForget, key)
	}
	return len(keys)
}

// Forget removes some keys, and stores that before it returns.
func (a *Attempt) Forget(ctx context.Context, keys []uint64) error {
	return a.change(ctx, func(t *table) {
		for _, key := range keys {
			if t.find(key) != nil {
				t.remove(key)
				a.unsaved.add(opForget, key)
			}
		}
	}, func() bool { return len(a.unsaved) > 0 })
}

// Close stores what was confirmed, and lets the next writer start. Further calls do nothing.
func (a *Attempt) Close(ctx context.Context) error {
	if a.writer == nil {
		return nil
	}
	defer func() {
		a.writer.release()
		a.writer, a.failure = nil, errClosed
	}()
	j := a.journal
	j.mu.Lock()
	defer j.mu.Unlock()
	if a.failure != nil {
		if len(a.unsaved) > 0 {
			j.reset()
		}
		return a.failure
	}
	if err := a.save(ctx); err != nil {
		return err
	}
	_ = j.compact(ctx, a.writer) // the next writer tries again
	return nil
}

var errClosed = errors.New("the attempt has ended")
