package recovery

import (
	"bytes"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// backedUpValue is the value of every mark and cursor in the backup.
const backedUpValue = `{"from":"backup"}`

func sampleName(d smallstate.Declaration) string { return strings.Replace(d.Name, "*", "1", 1) }

// sampleEntry is the entry of a cursor in the backup. A restore interprets those of OAuth 2.
func sampleEntry(d smallstate.Declaration) odb.CursorEntry {
	switch d.Name {
	case smallstate.OAuthGrant.Name():
		return odb.CursorEntry{Key: "grant", Value: []byte(`{"origin":"backup"}`)}
	case smallstate.OriginalTokens.Name():
		return odb.CursorEntry{Key: "state", Value: []byte(`["earlier"]`)}
	}
	return odb.CursorEntry{Key: "state", Value: []byte(backedUpValue)}
}

func dsnIn(dir string) string { return "sqlite:" + filepath.Join(dir, "records.sqlite") }

// openRecords opens an ODB with the key ring of a data directory.
func openRecords(t *testing.T, dir, dsn string) (*sqldb.DB, odb.Cursors) {
	t.Helper()
	ring, err := security.OpenKeyring(filepath.Join(dir, datadir.SecretKeys))
	check(t, err)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn, Log: slog.New(slog.DiscardHandler)})
	check(t, err)
	t.Cleanup(func() { db.Close() })
	return db, durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: ring})
}

// backUpAllRecords returns the path of a backup in which every declared record is set or held.
func backUpAllRecords(t *testing.T) string {
	t.Helper()
	ctx, dir := t.Context(), t.TempDir()
	check(t, datadir.Make(dir))
	ca, err := cluster.OpenAuthority(filepath.Join(dir, datadir.Keys), "test")
	check(t, err)
	db, cursors := openRecords(t, dir, dsnIn(dir))
	fence, err := db.TakeLease(ctx, "test", "test", time.Hour)
	check(t, err)
	for _, d := range smallstate.All() {
		switch d.Kind {
		case smallstate.KindMark:
			err = db.SetMark(ctx, sampleName(d), backedUpValue)
		case smallstate.KindCursor:
			err = cursors.WriteCursor(ctx, sampleName(d), fence, []odb.CursorEntry{sampleEntry(d)})
		case smallstate.KindLease:
			_, err = db.TakeLease(ctx, sampleName(d), "test", time.Hour)
		}
		check(t, err)
	}
	var dump bytes.Buffer
	_, err = db.Dump(ctx, &dump, nil)
	check(t, err)
	parts, err := readKeyFiles(dir)
	check(t, err)
	parts[partODB], parts[partSettings] = dump.Bytes(), []byte(`{"cluster":"test"}`)
	content, err := io.ReadAll(archive(t, ca.Fingerprint(), parts))
	check(t, err)
	path := filepath.Join(dir, "backup")
	check(t, os.WriteFile(path, content, 0o600))
	return path
}

// observedTreatment returns what a restore has done to a record of backUpAllRecords, and checks its encryption.
func observedTreatment(t *testing.T, db *sqldb.DB, cursors odb.Cursors, d smallstate.Declaration) smallstate.OnRestore {
	t.Helper()
	var value string
	var raw []byte
	switch d.Kind {
	case smallstate.KindLease:
		next, err := db.TakeLease(t.Context(), sampleName(d), "next", time.Hour)
		if err != nil || next.Term < 2 {
			return smallstate.Retained
		}
		return smallstate.Expired
	case smallstate.KindMark:
		mark, err := db.Mark(t.Context(), sampleName(d))
		check(t, err)
		value, raw = mark.Value, []byte(mark.Value)
	case smallstate.KindCursor:
		entries, err := cursors.ReadCursor(t.Context(), sampleName(d), "", 10)
		if err == nil && len(entries) == 0 {
			return smallstate.Cleared
		}
		if len(entries) != 1 {
			t.Fatalf("cursor %s has %d entries, %v; want 1", d.Name, len(entries), err)
		}
		stored, err := db.ReadCursor(t.Context(), sampleName(d), "", 1)
		check(t, err)
		value, raw = string(entries[0].Value), stored[0].Value
	}
	if encrypted := !bytes.Contains(raw, []byte(value)); encrypted != d.Encrypted {
		t.Errorf("%s %s is encrypted: %t, want %t", d.Kind, d.Name, encrypted, d.Encrypted)
	}
	switch value {
	case backedUpValue, string(sampleEntry(d).Value):
		return smallstate.Retained
	case "{}":
		return smallstate.Cleared
	default:
		return smallstate.Replaced
	}
}

func TestRestoreTreatsRecordsAsDeclared(t *testing.T) {
	t.Parallel()
	file := backUpAllRecords(t)
	for paused, conditional := range map[bool]map[smallstate.OnRestore]smallstate.OnRestore{ // the paused cluster is a test copy
		false: {smallstate.ReplacedIfPaused: smallstate.Retained, smallstate.ReplacedInCopy: smallstate.Retained, smallstate.ClearedInCopy: smallstate.Retained},
		true:  {smallstate.ReplacedIfPaused: smallstate.Replaced, smallstate.ReplacedInCopy: smallstate.Replaced, smallstate.ClearedInCopy: smallstate.Cleared},
	} {
		dir, dsn := filepath.Join(t.TempDir(), "node"), dsnIn(t.TempDir())
		_, err := Restore(t.Context(), RestoreConfig{
			File: file, Passphrase: "p", Dir: dir, Values: map[string]string{"odb": dsn}, Paused: paused, ReplaceCluster: !paused,
			Env: func(string) (string, bool) { return "", false }, Log: slog.New(slog.DiscardHandler),
		})
		check(t, err)
		db, cursors := openRecords(t, dir, dsn)
		for _, d := range smallstate.All() {
			want, isConditional := conditional[d.Restore]
			if !isConditional {
				want = d.Restore
			}
			if got := observedTreatment(t, db, cursors, d); got != want {
				t.Errorf("paused %t: %s %s has the treatment %d, want %d", paused, d.Kind, d.Name, got, want)
			}
		}
		for _, c := range []smallstate.Chunked{smallstate.RollingRestart, smallstate.ClusterUpgrade} {
			if _, stored, err := c.ReadHead(t.Context(), db); stored.Value != "{}" {
				t.Errorf("paused %t: the head of %s is %q, %v; want an empty one", paused, c.Name(), stored.Value, err)
			}
		}
	}
}
