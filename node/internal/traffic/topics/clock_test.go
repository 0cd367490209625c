package topics_test

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/odb/sqldb"
)

func TestAgeIgnoresTheHostsClock(t *testing.T) {
	t.Parallel()
	store, err := sqldb.Open(t.Context(), sqldb.Config{
		DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler),
		Clock: func() time.Time { return time.Now().Add(-48 * time.Hour) },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	db, c := &database{}, channel(t, "a", `"name":"orders"`)
	db.Store(store)
	r := newRig(t, db, topics.Config{}, c)
	r.publish("1")
	if age := time.Since(r.next(r.receive(c), "1").Time); age.Abs() > time.Hour {
		t.Errorf("a new message is %s old", age)
	}
}
