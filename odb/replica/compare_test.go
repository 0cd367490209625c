package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/sqldb"
)

// compareAll compares the replicas through b until exactly the members in missing take no part.
func (b *testNode) compareAll(t testing.TB, missing ...string) (v comparison.Verdict) {
	t.Helper()
	testkit.Succeeds(t, func() (err error) {
		v, err = comparer{b.Store}.Compare(t.Context(), "label")
		if err == nil && !slices.Equal(v.Missing, missing) {
			err = fmt.Errorf("%v are missing, want %v", v.Missing, missing)
		}
		return err
	})
	return v
}

// alter changes a replica's rows behind the log's back, as if it had missed or misapplied an entry.
func (b *testNode) alter(t testing.TB, statements string) {
	t.Helper()
	must(t, b.awaitWrites(t.Context(), "test"))
	must(t, b.Close())
	files := testkit.Glob(t, b.cfg.Folder, "state*.sqlite")
	if len(files) != 1 {
		t.Fatalf("the state files are %v", files)
	}
	db, err := sqlite3.Open(files[0])
	must(t, err)
	must(t, errors.Join(db.Exec(statements), db.Close()))
	b.open(t)
}

// revokedToken is the row of a token that the other replicas have deleted.
const revokedToken = `INSERT INTO odb_token (id, account, role, hash, at_us, expires_us) VALUES ('t', 'ada', 'admin', 'revoked', 1, 0)`

// outvote gives a replica of the group a revoked token, and compares the replicas.
func outvote(t *testing.T, all []*testNode, b *testNode) {
	t.Helper()
	must(t, all[0].CreateAccount(t.Context(), odb.Account{Name: "ada", Role: odb.Admin}))
	b.alter(t, revokedToken)
	_, err := b.TokenByHash(t.Context(), "revoked")
	must(t, err)
	want := []comparison.Difference{{Member: b.cfg.ID, Tables: []string{"odb_token"}, Outvoted: true}}
	if got := all[0].compareAll(t).Differences; !reflect.DeepEqual(got, want) {
		t.Fatalf("the differences are %+v, want %+v", got, want)
	}
}

func wantKind(t *testing.T, what string, err error, want odb.ErrorKind) {
	t.Helper()
	if err == nil || odb.KindOf(err) != want {
		t.Errorf("%s: got %v, want an error of kind %v", what, err, want)
	}
}

func TestOutvotedReplica(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, all := t.Context(), newGroup(t)
	b := all[1]
	lease, err := b.TakeLease(ctx, "l", "h", time.Hour)
	must(t, err)
	must(t, b.WriteCursor(ctx, "events", lease, []odb.CursorEntry{{Key: "k", Value: []byte("v")}}))
	outvote(t, all, b)

	b.alter(t, `UPDATE odb_account SET password = 'old'; DELETE FROM odb_cursor; INSERT INTO odb_lockout VALUES ('ada', 3, 1, 1)`) // and it restarts
	_, err = b.TokenByHash(ctx, "revoked")
	wantKind(t, "the revoked token", err, odb.NotFound)
	reads := func(s *Store) []any {
		account, err1 := s.Account(ctx, "ada")
		accounts, err2 := s.ListAccounts(ctx)
		tokens, err3 := s.ListTokens(ctx)
		lockout, err4 := s.Lockout(ctx, "ada")
		lockouts, err5 := s.ListLockouts(ctx)
		entries, err6 := s.ReadCursor(comparison.ForCredentials(ctx), "events", "", 10)
		must(t, errors.Join(err1, err2, err3, err4, err5, err6))
		return []any{account, accounts, len(tokens), lockout.Failures, len(lockouts), entries}
	}
	if got, want := reads(b.Store), reads(all[0].Store); !reflect.DeepEqual(got, want) {
		t.Errorf("it reads the credentials %+v, want %+v", got, want)
	}
	_, err = b.Dump(ctx, io.Discard, nil)
	wantKind(t, "a dump", err, odb.Conflict)
	_, err = b.Move(ctx, sqldb.MoveFreeze, sqldb.Move{Copy: "c", To: "x"})
	wantKind(t, "a copy", err, odb.Conflict)

	for range 2 { // it does not remain the leader
		var term uint64
		testkit.Eventually(t, "its election", func() bool {
			if b.inst.raft.State() == raft.Follower {
				must(t, b.inst.campaign())
			}
			term = b.inst.raft.CurrentTerm()
			return b.inst.raft.State() == raft.Leader
		})
		testkit.Eventually(t, "another leader", func() bool { return leaderOf(t, all) != 1 && b.inst.raft.CurrentTerm() > term })
	}

	_, err = comparer{b.Store}.Repair(ctx, all[0].cfg.ID)
	wantKind(t, "the repair of an equal replica", err, odb.Conflict)
	must(t, all[2].Close())
	_, err = comparer{all[0].Store}.Repair(ctx, b.cfg.ID)
	wantKind(t, "a repair that needs its vote", err, odb.Conflict)
	must(t, b.SetMark(ctx, "m", "it still votes"))
	if v := b.compareAll(t, all[2].cfg.ID); !v.Outvoted(b.cfg.ID) {
		t.Errorf("without the third member, the verdict is %+v", v)
	}

	all[2].open(t)
	var savedIn string
	testkit.Succeeds(t, func() (err error) {
		savedIn, err = comparer{all[0].Store}.Repair(ctx, b.cfg.ID)
		return err
	})
	requireSameRows(t, all)
	if v := b.compareAll(t); len(v.Differences) > 0 {
		t.Errorf("after the repair, the verdict is %+v", v)
	}
	_, err = b.Dump(ctx, io.Discard, nil)
	must(t, err)
	testkit.Eventually(t, "three voters", func() bool { voters, _ := countVoters(t, b); return voters == 3 })
	old, err := sqldb.OpenReplica(ctx, filepath.Join(savedIn, "state.sqlite"), time.Now, testLog(t))
	must(t, err)
	_, err = old.TokenByHash(ctx, "revoked")
	must(t, errors.Join(err, old.Close()))
}

// The log cannot reproduce a majority that has misapplied it, so a repair must transfer the state.
func TestRepairTakesTheMajoritysRows(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].CreateAccount(t.Context(), odb.Account{Name: "ada", Role: odb.Admin}))
	all[0].alter(t, revokedToken)
	all[1].alter(t, revokedToken)
	all[2].compareAll(t)
	testkit.Succeeds(t, func() error {
		_, err := comparer{all[2].Store}.Repair(t.Context(), all[2].cfg.ID)
		return err
	})
	requireSameRows(t, all)
}

func TestOutvotedLeaderSendsNoSnapshot(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	b := all[1]
	outvote(t, all, b)
	must(t, b.awaitWrites(t.Context(), "test"))
	b.snapshotAndCompact(t)
	transport := &observingTransport{b.inst.transport, b.inst}
	meta, content, err := deferredSnapshots{b.inst.snapshots}.Open("")
	must(t, err)
	header := raft.RPCHeader{ProtocolVersion: b.inst.config.ProtocolVersion, ID: []byte(b.cfg.ID), Addr: []byte(b.address)}
	joining := newTestNode(t, "joining")
	request := &raft.InstallSnapshotRequest{RPCHeader: header, Term: b.inst.raft.CurrentTerm(), SnapshotVersion: meta.Version}
	err = transport.InstallSnapshot("joining", raft.ServerAddress(joining.address), request, new(raft.InstallSnapshotResponse), content)
	if !errors.Is(err, comparison.ErrOutvoted) {
		t.Errorf("got %v, want %v", err, comparison.ErrOutvoted)
	}
}

// An outvoted leader cannot commit while its only follower needs a snapshot. It must still report that the
// follower responds, or operators are advised to rescue the ODB.
func TestStatusOfLeaderThatCannotCommit(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	a, b, c := all[0], all[1], all[2]
	outvote(t, all, b)
	must(t, a.Close())
	for i := range 5 {
		testkit.Succeeds(t, func() error { return b.SetMark(t.Context(), "m", fmt.Sprint(i)) })
	}
	must(t, b.awaitWrites(t.Context(), "test"))
	b.snapshotAndCompact(t)
	must(t, c.Close())
	testkit.Eventually(t, "the end of the term", func() bool { return b.inst.raft.State() != raft.Leader })
	a.open(t)
	testkit.Eventually(t, "the leader to report its follower", func() bool {
		g := b.Standing(t.Context())
		follower := conditionOf(g, a.cfg.ID)
		return g.Leader == b.cfg.ID && follower.Answers && follower.Behind > 0 && !conditionOf(g, c.cfg.ID).Answers
	})
	c.open(t)
	testkit.Succeeds(t, func() error { return a.SetMark(t.Context(), "m", "resumed") })
}

func TestOverlappingRepairs(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	ctx, all := t.Context(), newGroup(t)
	b := all[1]
	outvote(t, all, b)
	repair := func(through *testNode) error {
		_, err := comparer{through.Store}.Repair(ctx, b.cfg.ID)
		return err
	}
	wantDuplicate := func(what string, err error) {
		t.Helper()
		if odb.KindOf(err) != odb.Conflict || !strings.Contains(err.Error(), "already running or has just finished") {
			t.Errorf("%s: got %v", what, err)
		}
	}
	must(t, b.awaitWrites(ctx, "test"))
	beforeRepair := b.lastVerdict.Load().Started

	b.reopenMu.Lock() // the first repair cannot finish
	resume := sync.OnceFunc(b.reopenMu.Unlock)
	defer resume()
	var first sync.WaitGroup
	first.Go(func() {
		for backoff.Sleep(ctx, b.cfg.Pace/10) {
			if repair(all[0]) == nil { // it fails while a member is not in sync
				return
			}
		}
	})
	testkit.Eventually(t, "the first repair to stop the replica", func() bool { return b.Writable(ctx) != nil })
	wantDuplicate("during a repair", repair(all[2]))
	resume()
	first.Wait()
	wantDuplicate("after a repair", repair(all[2]))

	// A comparison that started before the repair logs its result only now.
	late := comparisonArgs{Started: beforeRepair, Result: comparison.Result{Checksums: map[string]comparison.Checksums{
		all[0].cfg.ID: {"odb_token": "equal"}, b.cfg.ID: {"odb_token": "other"}, all[2].cfg.ID: {"odb_token": "equal"},
	}}}
	testkit.Succeeds(t, func() error {
		leader := all[leaderOf(t, all)]
		_, err := leader.propose(ctx, leader.inst, resultPrefix+odb.NewID(), comparisonCommand, encode(late))
		return err
	})
	wantDuplicate("after a late result", repair(all[2]))
	if folders := b.outvotedFolders(); len(folders) != 1 {
		t.Errorf("the replaced files are in %v, want one folder", folders)
	}

	// A new difference can be repaired. The others change, so that b does not restart.
	all[0].alter(t, revokedToken)
	all[2].alter(t, revokedToken)
	b.compareAll(t)
	testkit.Succeeds(t, func() error { return repair(all[2]) })
	requireSameRows(t, all)
}

// A rescue makes its replica the reference, so that the other members can receive a copy of it.
func TestRescueOfOutvotedReplica(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	b := all[1]
	outvote(t, all, b)
	must(t, b.awaitWrites(t.Context(), "test"))
	must(t, errors.Join(all[0].Close(), all[2].Close()))
	_, err := b.Alone(t.Context(), b.address)
	must(t, err)
	must(t, b.Close())
	b.open(t)
	all[0].open(t)
	must(t, b.Add(t.Context(), all[0].cfg.ID, all[0].address))
	if v := b.compareAll(t); len(v.Differences) > 0 {
		t.Errorf("the verdict is %+v", v)
	}
}

func TestDifferenceWithoutMajority(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	must(t, all[0].CreateAccount(t.Context(), odb.Account{Name: "ada", Role: odb.Admin}))
	all[1].alter(t, revokedToken)
	all[2].alter(t, `UPDATE odb_account SET disabled = 1`)
	if v := all[0].compareAll(t); len(v.Differences) != 3 {
		t.Fatalf("the verdict is %+v", v)
	}
	for _, b := range all {
		_, err := b.Dump(t.Context(), io.Discard, nil)
		must(t, err)
		_, err = comparer{all[0].Store}.Repair(t.Context(), b.cfg.ID)
		wantKind(t, "a repair", err, odb.Conflict)
	}
}

// Members apply entries in different batches, take and install snapshots, and replay old markers after a
// restart. None of that is a difference.
func TestNoFalseAlarm(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t)
	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	for i, b := range all[:2] {
		load.Go(func() {
			for n := 0; backoff.Sleep(ctx, time.Millisecond); n++ { // a busy host can cause an election, and so errors
				_ = b.publish(ctx, 3, 2000)
				_ = b.SetMark(ctx, fmt.Sprint("m", i), fmt.Sprint(n))
				_, _ = b.TakeLease(ctx, fmt.Sprint("l", n%5), b.cfg.ID, time.Second)
			}
		})
	}
	compare := func(missing ...string) {
		t.Helper()
		if v := all[0].compareAll(t, missing...); len(v.Differences) > 0 {
			t.Fatalf("the verdict is %+v", v)
		}
	}
	for range 3 {
		compare()
	}
	must(t, all[2].Close())
	compare(all[2].cfg.ID)
	for _, b := range all[:2] {
		load.Go(func() { _ = b.inst.snapshotRetaining(0) })
	}
	compare(all[2].cfg.ID)
	all[2].open(t)
	for range 3 {
		compare()
	}
}

// A scan sees the state at its marker, whatever follows in the same batch or while it runs.
func TestScanSeesItsMarker(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one")
	f, position := b.inst.fsm, uint64(0)
	entry := func(id, name string, args any) *raft.Log {
		position++
		return &raft.Log{Index: position, Type: raft.LogCommand, Data: encode(command{Format: 1, ID: id, Name: name, At: time.Now(), Args: encode(args)})}
	}
	marker := func(id string) *raft.Log { return entry(markerPrefix+id, comparisonCommand, comparisonArgs{}) }
	f.ApplyBatch([]*raft.Log{entry("1", "set mark", setMark{"m", "1"}), marker("first")})
	want, err := f.scanner.await(t.Context(), "first")
	must(t, err)
	batch := []*raft.Log{marker("second"), entry("2", "set mark", setMark{"m", "2"})}
	f.ApplyBatch(batch)
	if got, err := f.scanner.await(t.Context(), "second"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	f.ApplyBatch(batch) // as raft does after a read has applied the entries
	if got, err := f.scanner.await(t.Context(), "second"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("after a repeated batch: got %v, %v, want %v", got, err, want)
	}
}

// Earlier releases decode the entries of a comparison as this command.
func TestComparisonEntriesNeedNoNewFormat(t *testing.T) {
	t.Parallel()
	var args text
	must(t, decode(encode(comparisonArgs{Result: comparison.Result{Missing: []string{"a"}}}), &args))
	if formatOf(comparisonCommand) != 1 || args.Text != "" {
		t.Errorf("the format is %d, and the arguments are %+v", formatOf(comparisonCommand), args)
	}
}
