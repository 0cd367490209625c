package sql

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/odb"
)

// faultyFile counts its writes, and fails the one with the number failAt.
type faultyFile struct {
	vfs.File
	writes, failAt int
}

func (f *faultyFile) WriteAt(p []byte, offset int64) (int, error) {
	if f.writes++; f.writes == f.failAt {
		return 0, errors.New("the disk has failed")
	}
	return f.File.WriteAt(p, offset)
}

// walSession is a session on the file db, whose table t has 1,000 rows of a page each.
type walSession struct {
	*sqliteSession
	t    *testing.T
	file *faultyFile
}

func openWALSession(t *testing.T, dir string) walSession {
	t.Helper()
	connect, _, err := openSQLite(sqlConfig{spec: &odb.OutgoingSpec{Database: "db"}, files: dir})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	s := walSession{sqliteSession: conn.(*sqliteSession), t: t}
	s.exec(`CREATE TABLE IF NOT EXISTS t AS WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000)
		SELECT 10 AS version, zeroblob(3000) AS filler FROM n`)
	journal, err := s.Raw().FileControl("main", sqlite3.FCNTL_JOURNAL_POINTER)
	if err != nil {
		t.Fatal(err)
	}
	wal := journal.(*walFile)
	s.file = &faultyFile{File: wal.File}
	wal.File = s.file
	return s
}

func (s walSession) exec(statements ...string) {
	s.t.Helper()
	for _, text := range statements {
		if _, err := s.ExecContext(s.t.Context(), text, nil); err != nil {
			s.t.Fatalf("%s: %v", text, err)
		}
	}
}

func (s walSession) hasVersion(want int) {
	s.t.Helper()
	query := fmt.Sprintf("SELECT count(*), (SELECT * FROM pragma_integrity_check) FROM t WHERE version = %d", want)
	result, err := s.readAll(s.t.Context(), bound{text: query}, 1)
	if got := fmt.Sprint(result.Rows); err != nil || got != "[[1000 ok]]" {
		s.t.Fatalf("rows of version %d and integrity: %s, %v", want, got, err)
	}
}

// afterCrash recovers a copy of the database from its log.
func afterCrash(t *testing.T, dir string) walSession {
	t.Helper()
	copied := t.TempDir()
	if err := errors.Join(os.CopyFS(copied, os.DirFS(dir)), os.Remove(filepath.Join(copied, "db-shm"))); err != nil {
		t.Fatal(err)
	}
	return openWALSession(t, copied)
}

func TestCommitCombinesFrames(t *testing.T) {
	t.Parallel()
	s := openWALSession(t, t.TempDir())
	s.exec("BEGIN", "UPDATE t SET version = 11", "COMMIT")
	if s.file.writes > 50 {
		t.Errorf("a commit of 1,000 pages needed %d writes", s.file.writes)
	}
}

func TestBufferedCommitIsInTheLog(t *testing.T) {
	t.Parallel()
	// With a small cache, the commit overwrites frames that the transaction has already written.
	for _, pragma := range []string{"synchronous = full", "synchronous = off", "cache_size = 300"} {
		t.Run(pragma, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			s, other := openWALSession(t, dir), openWALSession(t, dir)
			s.exec("PRAGMA "+pragma, "BEGIN", "UPDATE t SET version = 11", "UPDATE t SET version = 12")
			s.exec("INSERT INTO t SELECT 0, filler FROM t LIMIT 100", "COMMIT")
			other.hasVersion(12)
			afterCrash(t, dir).hasVersion(12)
		})
	}
}

func TestFailedCommitLeavesNoFrames(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, other := openWALSession(t, dir), openWALSession(t, dir)
	version := 10
	for failAt := 1; ; failAt++ {
		s.exec("BEGIN", "UPDATE t SET version = 99")
		s.file.failAt = s.file.writes + failAt
		if _, err := s.ExecContext(t.Context(), "COMMIT", nil); err == nil {
			break
		}
		other.hasVersion(version)
		version++
		other.exec(fmt.Sprint("UPDATE t SET version = ", version))
		s.hasVersion(version)
		afterCrash(t, dir).hasVersion(version)
	}
	if version == 10 {
		t.Error("no commit has failed")
	}
	other.hasVersion(99)
}
