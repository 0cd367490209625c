package cli_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// aged gives a stopped node's database a past: 1,200 entries of the audit log, the
// first 50 of them three years old, and 150 revisions.
func aged(t *testing.T, file string) {
	t.Helper()
	store, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + file, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	entries := make([]odb.AuditEntry, 1200)
	for i := range entries {
		entries[i] = odb.AuditEntry{Action: "test", Outcome: odb.AuditDone, Detail: fmt.Sprint(i)}
	}
	if _, err := store.AppendAudit(t.Context(), entries); err != nil {
		t.Fatal(err)
	}
	for i := range int64(150) {
		c := odb.Change{Op: odb.Create, Kind: "outgoing", Name: "busy", Spec: fmt.Appendf(nil, `{"url":"https://%d.example"}`, i)}
		if i > 0 {
			c.Op, c.Base = odb.Update, i
		}
		if _, err := store.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{c}}); err != nil {
			t.Fatal(err)
		}
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite3", "file:"+file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(t.Context(), `UPDATE odb_audit SET at_us = at_us - ? WHERE seq <= 50`, (3 * 365 * 24 * time.Hour).Microseconds()); err != nil {
		t.Fatal(err)
	}
	rechain(t, db)
}

// An administrator looks, says what is kept and frees the rest; what is left is
// proved as before, also at another place, and receipts get an honest answer.
func TestStorage(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	dir := filepath.Join(testkit.DataDir(t), "box")
	// Without the scheduler role, because the hourly retention job would free the same rows.
	n := nodetest.Start(t, nodetest.Options{Dir: dir, Settings: map[string]string{"roles": "server"}})
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	aged(t, filepath.Join(dir, "odb.sqlite"))
	n = nodetest.Start(t, nodetest.Options{Dir: dir})
	do := func(want int, args ...string) (stdout, stderr string) {
		t.Helper()
		code, stdout, stderr := run(t, append(args, "--dir", dir)...)
		if code != want {
			t.Fatalf("%q: exit code %d, want %d: %s", args, code, want, stderr)
		}
		return stdout, stderr
	}
	spare := func(text string) (out [4]int64) {
		t.Helper()
		var s odb.Storage
		if err := json.Unmarshal([]byte(text), &s); err != nil || len(s.Stored) != 5 {
			t.Fatalf("%s: %v", text, err)
		}
		for i, x := range s.Stored[:len(out)] {
			out[i] = x.Spare
		}
		return out
	}
	page, err := n.API.Call(t.Context(), auditapi.AuditChain, auditapi.ChainInput{After: 19, Limit: 31})
	if err != nil {
		t.Fatal(err)
	}
	receiptOf := func(e odb.AuditEntry) string { return fmt.Sprintf("%d:%s", e.Seq, e.Hash) }
	before, last := receiptOf(page.Entries[0]), receiptOf(page.Entries[30]) // of the entries 20 and 50
	do(0, "audit", "verify", "--expect", before, "--expect", last)

	do(2, "storage", "keep")
	do(1, "storage", "keep", "--history-revisions", "5") // fewer than can be
	do(0, "storage", "keep", "--history-revisions", "120")
	shown, _ := do(0, "storage", "free", "--dry-run", "-o", "json")
	freed, _ := do(0, "storage", "free", "-o", "json")
	again, _ := do(0, "storage", "-o", "json")
	if want := [4]int64{0, 31, 50, 0}; spare(shown) != want || spare(freed) != want || spare(again) != [4]int64{} {
		t.Errorf("packages, revisions, entries, runs: %d could go, %d went, %d can go now; want %d, the same, none", spare(shown), spare(freed), spare(again), want)
	}
	for _, place := range []string{"here", "copied"} {
		if place == "copied" {
			do(0, "odb", "copy", "--to", "sqlite:other.sqlite")
		}
		if out, _ := do(0, "audit", "verify", "--expect", last); !strings.Contains(out, "The audit log starts after entry 50: 50 removed") {
			t.Errorf("%s: verify says %s", place, out)
		}
		if _, errOut := do(1, "audit", "verify", "--expect", before); !strings.Contains(errOut, "can no longer be checked") || strings.Contains(errOut, "rewritten") {
			t.Errorf("%s: a receipt of a removed entry: %s", place, errOut)
		}
		do(0, "odb", "check")
		do(3, "diff", "20", "60")
		do(0, "diff", "31", "60")
	}
}
