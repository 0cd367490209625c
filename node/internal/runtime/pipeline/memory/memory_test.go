package memory

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// rig is an ODB that counts the traffic of its cursors.
type rig struct {
	*sqldb.DB
	t             *testing.T
	snap          *odb.Snapshot
	service       odb.Definition
	runs          atomic.Int64
	read, written atomic.Int64 // bytes
	loseResponse  bool
}

func (r *rig) ReadCursor(ctx context.Context, name, after string, limit int) ([]odb.CursorEntry, error) {
	entries, err := r.DB.ReadCursor(ctx, name, after, limit)
	for _, e := range entries {
		r.read.Add(int64(len(e.Value)))
	}
	return entries, err
}

func (r *rig) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	for _, e := range entries {
		r.written.Add(int64(len(e.Value)))
	}
	if err := r.DB.WriteCursor(ctx, name, fence, entries); err != nil || !r.loseResponse {
		return err
	}
	return errors.New("the response was lost")
}

func newRig(t *testing.T) *rig {
	t.Helper()
	t.Parallel()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	r := &rig{DB: db, t: t}
	r.must(err)
	t.Cleanup(func() { r.must(db.Close()) })
	r.deploy(1, "stock", "job1")
	return r
}

// deploy replaces the configuration with one service and its job.
func (r *rig) deploy(revision int64, service, job string) {
	r.service = odb.Definition{Kind: "service", ID: fmt.Sprint("id", revision), Name: service, Spec: []byte(`{"engine":"go"}`)}
	trigger := odb.Definition{Kind: "job", ID: job, Name: job, Spec: fmt.Appendf(nil, `{"service":%q,"interval":"1h"}`, service)}
	var err error
	r.snap, err = odb.NewSnapshot(revision, []odb.Definition{r.service, trigger})
	r.must(err)
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) equal(what string, got, want any) {
	r.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Fatalf("%s: got %.300s; want %v", what, fmt.Sprint(got), want)
	}
}

func (r *rig) node() *Store {
	return New(Config{Node: "a", Cursors: r, Leases: r.DB, Snapshot: func() *odb.Snapshot { return r.snap }, Now: time.Now})
}

func spread(n int) uint64 { return uint64(n+1) * 0x9e3779b97f4a7c15 }

// records returns a record for each pair of a key and a value.
func records(pairs ...int) (all []Record) {
	for pair := range slices.Chunk(pairs, 2) {
		all = append(all, Record{Key: spread(pair[0]), Values: spread(pair[1])})
	}
	return all
}

func (r *rig) compare(a *Attempt, batch []Record) []int {
	r.t.Helper()
	out, err := a.Compare(r.t.Context(), batch)
	r.must(err)
	if len(out.Passed) > 0 {
		r.must(a.StoreClaims(r.t.Context()))
	}
	return out.Passed
}

// deliver completes a new run, and returns the indexes that have passed.
func (r *rig) deliver(s *Store, all []Record) (passed []int) {
	r.t.Helper()
	a := s.Begin(r.service, fmt.Sprint(r.runs.Add(1)))
	for start := 0; start < len(all); start += 1000 {
		for _, i := range r.compare(a, all[start:min(start+1000, len(all))]) {
			passed = append(passed, start+i)
		}
		a.Confirm()
	}
	r.must(a.Close(r.t.Context()))
	return passed
}

func (r *rig) count(s *Store) int {
	r.t.Helper()
	n, err := s.Count(r.t.Context(), r.service)
	r.must(err)
	return n
}

// Whatever fails, a record is skipped only if the target has it, and a complete run leaves nothing to repeat.
func TestRandomHistories(t *testing.T) {
	r := newRig(t)
	random, nodes, target := rand.New(rand.NewPCG(82, 2)), []*Store{r.node(), r.node()}, map[uint64]uint64{}
	for step := range 250 {
		node, at := nodes[random.IntN(2)], fmt.Sprint("step ", step)
		var batch []Record
		for range 1 + random.IntN(4) {
			batch = append(batch, records(random.IntN(4), random.IntN(2))...)
		}
		switch random.IntN(12) {
		case 0:
			nodes[random.IntN(2)] = r.node()
		case 1:
			_, err := node.Forget(t.Context(), r.service, batch[0].Key)
			r.must(err)
			delete(target, batch[0].Key)
		case 2:
			_, err := node.ForgetAll(t.Context(), r.service)
			r.must(err)
			clear(target)
		default:
			if r.runRandomly(node.Begin(r.service, at), batch, target, random) {
				last := batch[len(batch)-1:]
				r.equal(at+": passed again", r.deliver(nodes[random.IntN(2)], last), "[]")
			}
		}
	}
}

// runRandomly reports whether the run was complete. A rejected record may have reached the first of two targets.
func (r *rig) runRandomly(a *Attempt, batch []Record, target map[uint64]uint64, random *rand.Rand) bool {
	passed, undelivered, lacking := r.compare(a, batch), []int{}, map[uint64]bool{}
	for i, one := range batch {
		claim := slices.Index(passed, i)
		switch {
		case claim < 0 && !lacking[one.Key] && target[one.Key] != one.Values:
			r.t.Fatalf("record %d of %v was skipped, but the target has %v", i, batch, target)
		case claim >= 0 && random.IntN(4) == 0:
			undelivered, lacking[one.Key] = append(undelivered, claim), true
			delete(target, one.Key)
		case claim >= 0:
			target[one.Key] = one.Values
		}
	}
	crashes := random.IntN(5) == 0
	if a.Withhold(undelivered, nil); !crashes {
		a.Confirm()
	}
	r.must(a.Close(r.t.Context()))
	return !crashes && len(undelivered) == 0
}

func TestEachAttemptPassesTheSameRecords(t *testing.T) {
	r := newRig(t)
	r.deliver(r.node(), records(1, 1, 2, 1, 3, 1))
	for attempt := range 3 {
		a := r.node().Begin(r.service, "retried")
		r.equal("first batch", r.compare(a, records(1, 1, 3, 1)), "[]")
		r.equal(fmt.Sprint("attempt ", attempt), r.compare(a, records(1, 2, 1, 2, 2, 2, 1, 1, 4, 1)), "[0 2 3 4]")
		a.Confirm()
		r.must(a.Close(t.Context()))
	}
	corrected := r.node().Begin(r.service, "retried")
	r.equal("a correction to the former value", r.compare(corrected, records(2, 1)), "[0]")
	r.must(corrected.Close(t.Context()))
}

func TestLateRetryClaimsNothing(t *testing.T) {
	r := newRig(t)
	s := r.node()
	first := s.Begin(r.service, "late")
	r.compare(first, records(1, 1, 2, 1))
	r.must(first.Close(t.Context()))
	r.deliver(s, records(1, 2))
	retry := s.Begin(r.service, "late")
	r.equal("retry", r.compare(retry, records(1, 1, 2, 1)), "[0 1]")
	retry.Withhold(nil, []int{0, 1})
	retry.Confirm()
	r.must(retry.Close(t.Context()))
	r.equal("next run", r.deliver(s, records(1, 1, 2, 1)), "[0]")
}

func TestConcurrentMessagesPassOnce(t *testing.T) {
	r := newRig(t)
	nodes := []*Store{r.node(), r.node()}
	var passed atomic.Int64
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() { passed.Add(int64(len(r.deliver(nodes[i%2], records(1, 1))))) })
	}
	all.Wait()
	r.equal("passed", passed.Load(), 1)
}

func TestCostFollowsTheChanges(t *testing.T) {
	const keys = 20_000
	r := newRig(t)
	input := func(value, every int) (all []Record) {
		for key := range keys {
			all = append(all, records(key, value*(1-min(key%every, 1)))...)
		}
		return all
	}
	a, b := r.node(), r.node()
	r.deliver(a, input(0, 1))
	r.deliver(b, records(1, 0))
	r.written.Store(0)
	r.equal("changed", len(r.deliver(a, input(1, 100))), keys/100)
	if n := r.written.Load(); n > 64*keys/100 {
		t.Errorf("wrote %d bytes for %d changes", n, keys/100)
	}
	r.equal("on the other node", r.deliver(b, records(0, 1)), "[]")
	r.written.Store(0)
	r.read.Store(0)
	r.deliver(b, records(1, 0))
	r.equal("an unchanged message writes, and reads little", []any{r.written.Load(), r.read.Load() < 300}, "[0 true]")

	_, err := a.Forget(t.Context(), r.service, spread(1))
	r.must(err)
	for value := range 6 { // b misses the removal, and several compactions
		r.deliver(a, input(value+2, 1)[2:])
	}
	r.read.Store(0)
	r.equal("after compaction", r.deliver(b, records(0, 1, 1, 0, 2, 7)), "[1]")
	if n := r.read.Load(); n > 3*putSize*keys+1<<20 {
		t.Errorf("the journal has %d bytes for %d keys", n, keys)
	}
	r.equal("keys", r.count(a), keys)
}

func TestLimit(t *testing.T) {
	r := newRig(t)
	s := r.node()
	s.cfg.MaxKeys = 2
	a := s.Begin(r.service, "run")
	out, err := a.Compare(t.Context(), records(1, 1, 2, 1, 3, 1, 1, 2))
	r.must(errors.Join(err, a.Close(t.Context())))
	r.equal("passed, again and full", [][]int{out.Passed, out.Again, out.Full}, "[[0 1 3] [] [2]]")
}

func TestForgetAbsent(t *testing.T) {
	r := newRig(t)
	r.deliver(r.node(), records(1, 1, 2, 1, 3, 1))
	a := r.node().Begin(r.service, "mirror")
	r.compare(a, records(1, 1))
	r.compare(a, records(2, 2))
	a.Confirm()
	r.must(a.ForgetAbsent(t.Context()))
	r.equal("keys before the run ends", r.count(r.node()), 2)
	r.must(a.Close(t.Context()))
	r.equal("passed", r.deliver(r.node(), records(1, 1, 2, 2, 3, 1)), "[2]")
}

func TestWritersOfRows(t *testing.T) {
	r := newRig(t)
	use := func(row, key int) RowUse { return RowUse{Row: spread(100 + row), Key: spread(key)} }
	note := func(written, unchanged []RowUse) []int {
		a := r.node().Begin(r.service, fmt.Sprint(r.runs.Add(1)))
		shared, err := a.NoteRows(t.Context(), written, unchanged)
		r.must(errors.Join(err, a.Close(t.Context())))
		return shared
	}
	all := []RowUse{use(1, 1), use(1, 2), use(2, 3), use(3, 4)}
	r.equal("one writer each", note([]RowUse{use(1, 1), use(2, 3)}, all), "[3]")
	r.equal("a second writer", note([]RowUse{use(1, 2)}, all), "[0 1 2]")
	r.deploy(2, "renamed", "job1")
	r.equal("in the copied journal", []any{note(nil, all), note(nil, all), r.count(r.node())}, "[[0 1] [0 1] 0]")
	a := r.node().Begin(r.service, "complete")
	r.must(errors.Join(a.ForgetRows(t.Context()), a.Close(t.Context())))
	r.equal("after a complete input", note(nil, all), "[]")
}

func TestLostResponse(t *testing.T) {
	r := newRig(t)
	s := r.node()
	r.deliver(s, records(1, 1))
	r.loseResponse = true
	a := s.Begin(r.service, "failed")
	_, err := a.Compare(t.Context(), records(1, 2))
	r.must(err)
	if a.StoreClaims(t.Context()) == nil {
		t.Fatal("a claim counts as stored")
	}
	a.Confirm()
	r.equal("Close fails", a.Close(t.Context()) != nil, true)
	r.loseResponse = false
	r.equal("passed", r.deliver(s, records(1, 2)), "[0]")
}

func TestRenameAndDeletion(t *testing.T) {
	r := newRig(t)
	s, lagging := r.node(), r.node()
	before := r.snap
	lagging.cfg.Snapshot = func() *odb.Snapshot { return before }
	r.deliver(s, records(1, 1))
	r.deploy(2, "renamed", "job1")
	r.must(s.Prune(t.Context()))
	r.equal("keys", r.count(s), 1)
	r.equal("after a rename", r.deliver(s, records(1, 1, 2, 1)), "[1]")
	r.deploy(3, "renamed", "job2")
	r.equal("a new one with the old name", r.deliver(s, records(1, 1)), "[0]")
	r.must(lagging.Prune(t.Context()))
	r.must(s.Prune(t.Context()))
	ids, err := smallstate.IntegrationMemory.Suffixes(t.Context(), r)
	r.must(err)
	r.equal("memories", ids, "[id3]")
}

func FuzzApply(f *testing.F) {
	var o operations
	o.put(1, entry{}, 3)
	o.add(opConfirm, 1)
	o.add(opForget, 1)
	f.Add([]byte(o))
	f.Add([]byte(o[:12]))
	f.Fuzz(func(t *testing.T, stored []byte) {
		var into table
		if into.apply(stored) == nil && into.size() != len(maps.Collect(into.entries.All())) {
			t.Errorf("the size is %d", into.size())
		}
	})
}
