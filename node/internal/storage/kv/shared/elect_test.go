package shared

import (
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// Node b decides whether to take over; a joined before it. The set was recorded in term 5.
func TestElection(t *testing.T) {
	t.Parallel()
	at := func(term, number int64, syncedSinceStart bool) replicaStatus {
		return replicaStatus{Position: embedded.Position{Term: term, Number: number}, syncedSinceStart: syncedSinceStart}
	}
	for name, c := range map[string]struct {
		set      string
		b, a     replicaStatus
		state    cluster.State // of a, if it does not respond
		joining  bool          // a has never run
		free     time.Duration
		take     bool
		waitsFor string
	}{
		"live member, holder silent":      {set: "a b", b: at(5, 9, true), state: cluster.Unknown, take: true},
		"live member, newer one is slow":  {set: "a b", b: at(5, 8, true), a: at(5, 9, true), free: waitForNewer, take: true},
		"restarted, other is newer":       {set: "b a", b: at(5, 8, false), a: at(5, 9, false), free: time.Hour},
		"restarted, other is down":        {set: "a b", b: at(5, 8, false), state: cluster.Down, take: true},
		"restarted, other is silent":      {set: "a b", b: at(5, 8, false), state: cluster.Unknown},
		"restarted, other never ran":      {b: at(0, 8, false), state: cluster.Unknown, joining: true, take: true},
		"restarted, other stays silent":   {set: "a b", b: at(5, 8, false), state: cluster.Unknown, free: waitForSilent, take: true},
		"newer node outside the set":      {set: "b", b: at(5, 8, false), a: at(5, 9, true), take: true},
		"outside the set, member runs":    {set: "a", b: at(5, 9, true), a: at(5, 8, false), free: time.Hour},
		"outside the set, member is down": {set: "a", b: at(5, 9, true), state: cluster.Down, free: time.Hour, waitsFor: "a"},
		"file of an earlier term":         {set: "a b", b: at(4, 9, false), state: cluster.Down, free: time.Hour, waitsFor: "a"},
		"damaged, other has more":         {set: "b", b: at(0, 3, false), a: at(5, 8, false), free: time.Hour},
		"damaged, other has less":         {set: "b", b: at(0, 9, false), a: at(5, 8, false), take: true},
		"damaged, other is down":          {set: "b", b: at(0, 3, false), state: cluster.Down, free: time.Hour, waitsFor: "a"},
		"damaged member has less":         {set: "a", b: at(5, 8, false), a: at(0, 3, false), take: true},
		"damaged member has more":         {set: "a", b: at(5, 8, false), a: at(0, 9, false), free: time.Hour},
		"members were removed":            {set: "x y", b: at(4, 9, false), a: at(4, 8, false), take: true},
		"upgraded file may have gaps":     {b: at(5, 9, false), a: at(5, 9, true)},
		"just joined, founder is down":    {state: cluster.Down, free: time.Hour, waitsFor: "a"},
		"new cluster":                     {take: true},
	} {
		view := func(id string, joined int64) member.View {
			return member.View{Member: odb.Member{ID: id, Name: id, Joined: time.Unix(joined, 0)}, State: c.state, Joining: c.joining}
		}
		a := peer.Reply[replicaStatus]{Node: view("a", 1), Answer: c.a}
		if c.state != "" {
			a.Err = errors.New("no response")
		}
		e := election{inSyncRecord: inSyncRecord{Term: 5, Members: strings.Fields(c.set)}, self: peer.Reply[replicaStatus]{Node: view("b", 2), Answer: c.b}, others: []peer.Reply[replicaStatus]{a}, freeFor: c.free}
		if take, missing := e.decide(); take != c.take || strings.Join(missing, " ") != c.waitsFor {
			t.Errorf("%s: takes over: %t, waits for %q; want %t, %q", name, take, missing, c.take, c.waitsFor)
		}
	}
}

// A former holder can neither rely on a late record nor replace its successor's, and a node
// does not take over on a record that has changed since it decided to.
func TestRecordIsFenced(t *testing.T) {
	t.Parallel()
	ctx, log := t.Context(), slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	takeOver := func(id string) *inSyncSet {
		l, err := db.TakeLease(ctx, "redis", id, time.Hour)
		if err = errors.Join(err, db.ReleaseLease(ctx, l)); err != nil {
			t.Fatal(err)
		}
		nodes := peer.NewNodes(nil, func() []member.View {
			return []member.View{{Member: odb.Member{ID: id}, Local: true}, {Member: odb.Member{ID: "c"}}}
		})
		return &inSyncSet{s: New(Config{Leases: db, Nodes: nodes, Log: log}), term: l.Term}
	}
	a := takeOver("a")
	if err := a.write(ctx, []string{"b", "c"}); err != nil {
		t.Fatal(err)
	}
	b := takeOver("b")
	if _, err := b.s.startInSyncSet(ctx, b.term); err == nil {
		t.Error("b took over without having seen the record")
	}
	b.s.electionRecord = inSyncRecord{Term: a.term, Members: []string{"a", "b", "c"}}
	if _, err := b.s.startInSyncSet(ctx, b.term); err != nil {
		t.Fatal(err)
	}
	if err := a.write(ctx, nil); err == nil || len(a.followers) != 2 {
		t.Errorf("the former holder shrank its set to %v: %v", a.followers, err)
	}
	for _, later := range []int64{0, 1, 3 * inSyncEntryCount} { // terms in which nothing was recorded
		if r, err := b.s.readInSyncRecord(ctx, b.term+later); err != nil || strings.Join(r.Members, " ") != "b c" {
			t.Errorf("%d terms later the record is %v, %v", later, r, err)
		}
	}
}
