package placement_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/wire/placementapi"
)

// After a stopped node's ODB is copied, the next start finds it even if the old database is gone.
// The address is updated in the settings if it came from there, and otherwise recorded next to
// them.
func TestStoppedMoves(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	err := errors.Join(datadir.Make(dir), config.WriteTemplate(dir, map[string]string{"name": "a", "cluster": "c"}))
	if err != nil {
		t.Fatal(err)
	}
	cfg, _, err := config.Load(dir, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	if m, err := placement.Migrate(t.Context(), cfg.ODB, false, log); err != nil || !m.Applied {
		t.Fatalf("make a database: %+v, %v", m, err)
	}
	s, err := placement.OpenStopped(cfg, log)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := placement.OpenStopped(cfg, log); !errors.Is(err, placement.ErrRunning) {
		t.Errorf("the folder is in use, yet: %v", err)
	}
	done, err := s.Copy(t.Context(), "sqlite:new.sqlite", func(placementapi.CopyStep) {})
	if err != nil || !done.Followed {
		t.Fatalf("copy: %+v, %v", done, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	want := "sqlite:" + filepath.Join(dir, "new.sqlite")
	if now, _, err := config.Load(dir, nil, nil); err != nil || now.ODB != want {
		t.Errorf("the settings say %s, %v", now.ODB, err)
	}
	old, _ := filepath.Glob(cfg.ODB[len("sqlite:"):] + "*")
	for _, file := range old {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
	if s, err = placement.OpenStopped(cfg, log); err != nil { // with the old address
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // nothing was written
	if got, err := s.DSN(t.Context()); err != nil || got != want {
		t.Errorf("an old address leads to %s, %v; want %s", got, err, want)
	}
}
