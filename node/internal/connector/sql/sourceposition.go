package sql

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
)

const (
	// maxWindow is how many rows above the floor are remembered. At that number, reading pauses
	// until the floor rises.
	maxWindow = 200_000
	// sweepPage is how many rows a sweep examines per query.
	sweepPage = 1000
)

// follower is the [strategy] that reads rows by ascending position and ID.
//
// New rows are found after the head. Rows between the floor and the head are remembered in a
// window, and swept repeatedly for rows that have committed late. A sweep raises the floor past
// settled rows that were first seen an overlap before it started: by then, every earlier row has
// committed. Only the database compares positions, so they can have any type and collation.
type follower struct {
	*table
	store  *positionStore
	now    func() time.Time // the cluster's clock
	resets int              // see [savedPosition]

	sweep     *sweep // nil between sweeps
	nextSweep time.Time
	round     int       // number of the latest sweep
	headSeen  time.Time // when the head last moved

	mu          sync.Mutex
	floor, head mark
	fall        *fall // nil unless the table's highest position is below the floor
	window      map[uint64]*sighting
	unsettled   int
}

// sighting is a row in the window.
type sighting struct {
	at      time.Time
	round   int // of the last sweep that found it
	settled bool
}

type sweep struct {
	after  mark
	final  time.Time // rows seen before this have no uncommitted predecessors
	rising bool      // all rows so far are settled and final
}

// fingerprint identifies one version of a row.
func fingerprint(ref rowRef) uint64 {
	sum := sha256.Sum256([]byte(valueText(ref.position) + "\x00" + ref.name()))
	return binary.BigEndian.Uint64(sum[:])
}

func openFollower(ctx context.Context, t *table, channel connector.Subscription) (*follower, error) {
	f := &follower{table: t, now: channel.ClusterTime, headSeen: time.Now(), window: map[uint64]*sighting{}}
	last, err := f.scan(ctx, mark{}, mark{}, " DESC", 1)
	if err != nil {
		return nil, advise(err, "check sql.position_column")
	}
	store, saved, err := loadPosition(ctx, channel.Cursor, t)
	if err != nil {
		return nil, err
	}
	f.store, f.floor, f.head = store, saved.Floor, saved.Head
	f.fall, f.resets = saved.Fall, saved.Resets
	if saved.Settings != "" {
		return f, f.maintain(ctx) // saves a decision
	}
	switch {
	case t.Start == "after":
		f.floor = mark{position: t.StartAfter}
		if _, err := f.scan(ctx, f.floor, mark{}, "", 1); err != nil {
			return nil, advise(err, "check that sql.start_after is a value of the position column")
		}
	case t.Start == "newest" && len(last) > 0:
		f.floor = markOf(last[0])
	}
	f.head = f.floor
	return f, f.maintain(ctx)
}

// between returns the condition of the rows after one mark and up to another. Zero marks do not
// restrict.
func (t *table) between(after, upTo mark) (string, map[string]any) {
	position, id := t.positionColumn(), t.IDColumn
	condition, params := position+" IS NOT NULL AND "+id+" IS NOT NULL", map[string]any{}
	bound := func(m mark, name, beyond, within string) {
		switch {
		case m.position == nil:
			return
		case m.id == nil || position == id:
			condition += fmt.Sprintf(" AND %s %s :%s", position, within, name)
		default: // the first term lets the database use an index range
			condition += fmt.Sprintf(" AND %[1]s %[2]s= :%[3]s AND (%[1]s %[2]s :%[3]s OR %[4]s %[5]s :%[3]s_id)", position, beyond, name, id, within)
			params[name+"_id"] = m.id
		}
		params[name] = m.position
	}
	bound(after, "low", ">", ">")
	bound(upTo, "high", "<", "<=")
	return condition, params
}

func (t *table) scan(ctx context.Context, after, upTo mark, direction string, limit int) ([]rowRef, error) {
	order := t.positionColumn() + direction
	if t.positionColumn() != t.IDColumn {
		order += ", " + t.IDColumn + direction
	}
	condition, params := t.between(after, upTo)
	columns := t.exact(t.IDColumn, "id") + ", " + t.exact(t.KeyColumn, "key") + ", " + t.exact(t.positionColumn(), "position")
	rows, err := t.query(ctx, t.selectFrom(columns, condition)+" ORDER BY "+order+t.first(limit), params)
	refs := make([]rowRef, len(rows))
	for i, row := range rows {
		refs[i] = rowRef{id: row[0], key: valueText(row[1]), position: row[2]}
		if markOf(refs[i]).equal(after) {
			return nil, fmt.Errorf("the position %.100q in %s does not compare equal to itself; use an integer, timestamp or text column as sql.position_column", valueText(row[2]), t.Table)
		}
	}
	return refs, err
}

func (f *follower) find(ctx context.Context) ([]rowRef, bool, error) {
	f.mu.Lock()
	floor, head, full := f.floor, f.head, len(f.window) >= maxWindow
	f.mu.Unlock()
	if now := time.Now(); f.sweep == nil && !floor.equal(head) && !now.Before(f.nextSweep) {
		f.round++
		f.sweep = &sweep{after: floor, final: now.Add(-f.Overlap.Std()), rising: true}
	}
	if f.sweep != nil {
		refs, err := f.continueSweep(ctx, head)
		return refs, true, err
	}
	if full {
		return nil, false, nil
	}
	refs, err := f.scanForward(ctx, head, mark{}, f.batch)
	if err != nil || len(refs) == 0 {
		return nil, false, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.head, f.headSeen = markOf(refs[len(refs)-1]), time.Now()
	var fresh []rowRef
	for _, ref := range refs {
		if _, isNew := f.see(ref); isNew {
			fresh = append(fresh, ref)
		}
	}
	return fresh, true, nil
}

// see adds a row to the window, and reports whether it must be delivered. The caller holds the mutex.
func (f *follower) see(ref rowRef) (s *sighting, isNew bool) {
	id := fingerprint(ref)
	if s = f.window[id]; s == nil {
		s = &sighting{at: time.Now(), settled: f.store.inherited[id]}
		f.window[id], isNew = s, !s.settled
	}
	if isNew {
		f.unsettled++
	}
	s.round = f.round
	return s, isNew
}

// continueSweep examines the next page of the window, and returns the rows that are new.
func (f *follower) continueSweep(ctx context.Context, head mark) (fresh []rowRef, err error) {
	w, limit := f.sweep, f.link.rowLimit(sweepPage)
	refs, err := f.scanForward(ctx, w.after, head, limit)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, ref := range refs {
		s, isNew := f.see(ref)
		if isNew {
			fresh = append(fresh, ref)
		}
		w.after, w.rising = markOf(ref), w.rising && s.settled && !s.at.After(w.final)
		if w.rising {
			f.raiseFloor(w.after)
			delete(f.window, fingerprint(ref))
		}
	}
	if len(refs) < limit {
		f.endSweep()
	}
	return fresh, nil
}

// endSweep forgets the rows that were deleted or have moved. The caller holds the mutex.
func (f *follower) endSweep() {
	for id, s := range f.window {
		if s.round != f.round && s.settled {
			delete(f.window, id)
		}
	}
	// This also passes a head whose row no longer exists.
	if f.sweep.rising && !f.headSeen.After(f.sweep.final) {
		f.raiseFloor(f.head)
	}
	f.store.retain(func(id uint64) bool { return f.window[id] != nil })
	// A sweep costs about one more query per poll, and at least two happen per overlap.
	every := f.Every.Std()
	pause := min(every*time.Duration(1+len(f.window)/sweepPage), max(every, f.Overlap.Std()/2))
	f.sweep, f.nextSweep = nil, time.Now().Add(pause)
}

func (f *follower) deliver(ref rowRef, d *connector.Delivery) {
	if f.resets > 0 { // a service that deduplicates must not take a new row for the one that had its ID
		d.ID += "#" + strconv.Itoa(f.resets)
	}
	d.Settle = func(_ context.Context, v connector.Verdict, _ []byte) error {
		if v == connector.Returned {
			f.vanished(ref) // the next sweep finds it again
			return nil
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		id := fingerprint(ref)
		f.window[id].settled = true
		f.unsettled--
		f.store.add(id)
		return nil
	}
}

func (f *follower) vanished(ref rowRef) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.window, fingerprint(ref))
	f.unsettled--
}

// maintain saves the progress, if there is any.
func (f *follower) maintain(ctx context.Context) error {
	f.mu.Lock()
	entries, err := f.store.changes(savedPosition{Floor: f.floor, Head: f.head, Fall: f.fall, Resets: f.resets})
	f.mu.Unlock()
	if err != nil || len(entries) == 0 {
		return err
	}
	if err := f.store.cursor.Save(ctx, entries); err != nil {
		return fmt.Errorf("save the position in %s: %w", f.Table, err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.store.saved(entries)
	return nil
}

func (f *follower) finish(ctx context.Context) error { return f.maintain(ctx) }

func (f *follower) backlog(ctx context.Context) (int64, error) {
	f.mu.Lock()
	head, unsettled := f.head, f.unsettled
	f.mu.Unlock()
	condition, params := f.between(head, mark{})
	n, err := f.count(ctx, condition, params)
	return n + int64(unsettled), err
}
