package smallstate_test

import (
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openODB(t *testing.T) *sqldb.DB {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	check(t, err)
	t.Cleanup(func() { db.Close() })
	return db
}

func wantMarks(t *testing.T, db odb.Marks, want map[string]string) {
	t.Helper()
	for name, text := range want {
		if got, err := db.Mark(t.Context(), name); got.Value != text {
			t.Errorf("mark %s = %.60q (%d bytes), %v; want %.60q (%d bytes)", name, got.Value, len(got.Value), err, text, len(text))
		}
	}
}

func TestMarkBytes(t *testing.T) {
	ctx, db := t.Context(), openODB(t)
	for _, m := range []smallstate.Mark{smallstate.LastBackup, smallstate.BackupSchedule.For("1"), smallstate.UpgradeReport.For("1")} {
		value := []string{"default"}
		if found, err := m.Load(ctx, db, &value); found || err != nil || value[0] != "default" {
			t.Errorf("%s before the first write = %q, %t, %v", m.Name(), value, found, err)
		}
		check(t, m.Save(ctx, db, []string{"<"}))
		if found, err := m.Load(ctx, db, &value); !found || err != nil || value[0] != "<" {
			t.Errorf("%s = %q, %t, %v", m.Name(), value, found, err)
		}
		if _, err := m.Load(ctx, db, new(int)); !smallstate.IsDamaged(err) {
			t.Errorf("%s as a number: got %v, want a damaged record", m.Name(), err)
		}
	}
	wantMarks(t, db, map[string]string{"last_backup": `["\u003c"]`, "backup_1": `["<"]`, "upgrade_1": `["<"]`})
}

func TestChunkedBytes(t *testing.T) {
	text := strings.Repeat("ä", 4001)
	for name, c := range map[string]struct {
		chunked       smallstate.Chunked
		length        int
		first, second string // the heads
	}{
		"alerts":          {smallstate.AlertState, 4000, `{"set":1,"parts":2,"digest":"ab"}`, `{"set":0,"parts":0,"digest":""}`},
		"rolling_restart": {smallstate.RollingRestart, 3500, `{"turn":1,"parts":2,"sum":"ab"}`, `{"turn":0,"parts":0,"sum":""}`},
		"cluster_upgrade": {smallstate.ClusterUpgrade, 3500, `{"turn":1,"parts":2,"sum":"ab"}`, `{"turn":0,"parts":0,"sum":""}`},
	} {
		ctx, db := t.Context(), openODB(t)
		_, err := c.chunked.Write(ctx, db, smallstate.Head{}, text, "ab")
		check(t, err)
		stored := map[string]string{name: c.first, name + "_1_0": text[:2*c.length], name + "_1_1": text[2*c.length:]}
		wantMarks(t, db, stored)

		head, _, err := c.chunked.ReadHead(ctx, db)
		check(t, err)
		got, err := c.chunked.ReadText(ctx, db, head)
		if want := (smallstate.Head{Set: 1, Parts: 2, Checksum: "ab"}); head != want || got != text || err != nil {
			t.Errorf("%s: read %+v and %d bytes, %v; want %+v and %d bytes", name, head, len(got), err, want, len(text))
		}

		_, err = c.chunked.Write(ctx, db, head, "", "")
		check(t, err)
		stored[name] = c.second
		wantMarks(t, db, stored)
	}
}

func TestConcurrentUpdatesAreNotLost(t *testing.T) {
	ctx, db := t.Context(), openODB(t)
	text := smallstate.Record[string]{Cursor: smallstate.RemovedBuffers, Key: "all"}
	lock := smallstate.Lock{Lease: smallstate.RemovedBuffersLease, Store: db, TTL: time.Minute, Retry: smallstate.RetryEvery(time.Millisecond)}
	var writers sync.WaitGroup
	for range 4 {
		writers.Go(func() {
			if err := text.Update(ctx, db, lock, func(s string) string { return s + "<" }); err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
	entries, err := db.ReadCursor(ctx, "removed-buffers", "", 10)
	if want := `"\u003c\u003c\u003c\u003c"`; len(entries) != 1 || entries[0].Key != "all" || string(entries[0].Value) != want {
		t.Errorf("stored %q, %v; want all = %s", entries, err, want)
	}
}

func TestLoadReadsOnlyItsEntry(t *testing.T) {
	ctx, db := t.Context(), openODB(t)
	fence, err := db.TakeLease(ctx, "credentials", "test", time.Minute)
	check(t, err)
	check(t, db.WriteCursor(ctx, "access/tokens", fence, []odb.CursorEntry{
		{Key: "aa", Value: []byte("1")}, {Key: "ac", Value: []byte("3")}, {Key: "b", Value: []byte("damaged")},
	}))
	for key, want := range map[string]int{"aa": 1, "ab": 0, "ac": 3, "c": 0} {
		if got, err := (smallstate.Record[int]{Cursor: smallstate.TokenDetails, Key: key}).Load(ctx, db); got != want || err != nil {
			t.Errorf("entry %s = %d, %v; want %d", key, got, err, want)
		}
	}
	_, err = smallstate.Record[int]{Cursor: smallstate.TokenDetails, Key: "b", Title: "the count"}.Load(ctx, db)
	if !smallstate.IsDamaged(err) || !strings.HasPrefix(err.Error(), "read the count: invalid character") {
		t.Errorf("got %v, want a damaged record with its title", err)
	}
}
