package sdktest

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb" //nolint:depguard // a test has no node that would choose
)

// State returns what services share between calls, as it is on a node that is alone: the
// key/value store, locks, work that is done once, and the caches, dictionaries and variables of
// definitions, which are documents as for signalbox apply. It is empty and ends with the test.
func State(t testing.TB, definitions string) Fakes {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	s := state.New(state.Config{Node: "test", Redis: loneRedis(t, log), Store: store, Log: log})
	s.Apply(t.Context(), defined(t, store, definitions))
	return s.Operations()
}

// defined stores definitions and returns what is stored then.
func defined(t testing.TB, store odb.Store, definitions string) *odb.Snapshot {
	t.Helper()
	docs, err := odb.ParseDocuments("definitions", []byte(definitions))
	if err != nil {
		t.Fatal(err)
	}
	set := odb.ChangeSet{Actor: odb.Actor{Name: "test"}}
	for _, d := range docs {
		set.Changes = append(set.Changes, odb.Change{Op: odb.Create, Kind: d.Kind, Name: d.Name, Spec: d.Spec})
	}
	if len(set.Changes) > 0 {
		if _, err := store.Apply(t.Context(), set); err != nil {
			t.Fatal(err)
		}
	}
	snap, err := store.Load(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// loneRedis is the embedded Redis of a node that has no others, until the test ends.
func loneRedis(t testing.TB, log *slog.Logger) *kv.Store {
	t.Helper()
	begun := make(chan struct{})
	close(begun)
	nodes := peer.NewNodes(nil, func() []member.View { return nil })
	s, err := kv.New(kv.Config{Node: "test", Nodes: nodes, MembersKnown: begun, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	testkit.Eventually(t, "Redis is up", func() bool { return s.State().Err == nil })
	return s
}
