package pause

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func newStore(t *testing.T) Store {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return Store{Cursors: db, Leases: db}
}

func TestStoredControls(t *testing.T) {
	s := newStore(t)
	err := s.ChangeControls(t.Context(), func(map[string]odb.ChannelControl) {
		if held, err := s.Leases.ReadLease(t.Context(), "cluster-pause"); held.Left == 0 || held.Left > 10*time.Second {
			t.Errorf("the lease is %+v, %v; want it held for at most 10s", held, err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	entries, err := s.Cursors.ReadCursor(t.Context(), "channel-controls", "", 10)
	if len(entries) != 1 || entries[0].Key != "state" || string(entries[0].Value) != "{}" {
		t.Errorf("stored %q, %v; want state = {}", entries, err)
	}
}

func TestCanceledChangeReleasesTheLease(t *testing.T) {
	s := newStore(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := s.ChangeControls(ctx, func(map[string]odb.ChannelControl) { cancel() }); err == nil {
		t.Error("the canceled change succeeded")
	}
	if held, err := s.Leases.ReadLease(t.Context(), "cluster-pause"); err != nil || held.Term != 1 || held.Left > 0 {
		t.Errorf("the lease is %+v, %v; want it released after term 1", held, err)
	}
}
