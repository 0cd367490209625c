package durable_test

import (
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestPruneRetainsTheCursorsOfExistingChannels(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	var days atomic.Int64
	start := time.Now()
	now := func() time.Time { return start.AddDate(0, 0, int(days.Load())) }
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: slog.New(slog.DiscardHandler), Clock: now})
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	s := durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: newRing(t), Leases: db, Now: now})

	// Only the ID of the definition matters.
	_, err = db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "service", Name: "in", Spec: []byte(`{"engine":"go"}`)}}})
	must(t, err)
	snapshot, err := db.Load(ctx)
	must(t, err)
	definition, _ := snapshot.Get("service", "in")
	channel := "channel/" + definition.ID
	waiting, processed := channel+"/a", channel+"/b"

	fence, err := db.TakeLease(ctx, "source", "holder", time.Hour)
	must(t, err)
	for _, name := range []string{channel, waiting, processed} {
		must(t, s.WriteCursor(ctx, name, fence, []odb.CursorEntry{{Key: "content", Value: []byte(secret)}}))
	}
	prune := func(day int64, want ...string) {
		t.Helper()
		days.Store(day)
		_, err := s.Prune(ctx)
		must(t, err)
		got, err := s.CursorNames(ctx)
		must(t, err)
		if !slices.Equal(got, want) {
			t.Fatalf("day %d: the cursors are %q, want %q", day, got, want)
		}
	}
	prune(60, channel, waiting, processed)
	entries, err := s.ReadCursor(ctx, waiting, "", 10)
	must(t, err)
	if string(entries[0].Value) != secret {
		t.Errorf("the partition has %q", entries)
	}

	prune(61, channel, waiting, processed)
	later, err := s.ReadCursor(ctx, waiting, "", 10)
	must(t, err)
	if !slices.Equal(later[1].Value, entries[1].Value) {
		t.Error("the partition was written again after a day")
	}

	must(t, s.WriteCursor(ctx, processed, fence, []odb.CursorEntry{{Key: "content"}}))
	prune(120, channel, waiting)

	_, err = db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{Op: odb.Delete, Kind: "service", Name: "in", Base: 1}}})
	must(t, err)
	prune(149, channel, waiting)
	prune(151, waiting)
	prune(180)
}
