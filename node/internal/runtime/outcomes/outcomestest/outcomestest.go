// Package outcomestest configures stores for the tests of features that record outcomes.
package outcomestest

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb/sqldb" //nolint:depguard // a test has no node that would choose
)

// Config returns the configuration of a store with its own ODB and keys, in a cluster whose upgrade is complete.
func Config(t *testing.T) outcomes.Config {
	t.Helper()
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb.sqlite"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	keys := filepath.Join(dir, "keys")
	if err := os.Mkdir(keys, 0o700); err != nil {
		t.Fatal(err)
	}
	ring, err := security.OpenKeyring(filepath.Join(keys, "secrets.keys"))
	if err != nil {
		t.Fatal(err)
	}
	return outcomes.Config{
		Node: "n", Dir: filepath.Join(dir, "outcomes"), ODB: db, Now: time.Now, Log: log, Cipher: durable.New(durable.Config{Ring: ring}),
		RequireUpgraded: func(context.Context, string) error { return nil },
		ContentRule:     func(string) api.ContentRule { return api.ContentRule{} },
	}
}
