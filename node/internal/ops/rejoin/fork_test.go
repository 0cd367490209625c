package rejoin

import (
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestSpooledActionsBelongToTheirEpoch(t *testing.T) {
	t.Parallel()
	ctx, log, actedAt := t.Context(), slog.New(slog.DiscardHandler), time.Unix(1e9, 5)
	check := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func() *sqldb.DB {
		db, err := sqldb.Open(ctx, sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: log})
		check(nil, err)
		t.Cleanup(func() { _ = db.Close() })
		return db
	}
	old, current, epoch := open(), open(), "0"
	cfg := audit.Config{
		Node: "b", Store: current, Spool: filepath.Join(t.TempDir(), "spool"), Log: log,
		Epoch: func() string { return epoch }, Now: func() time.Time { return actedAt },
	}
	entry := func(node, cid, detail string) odb.AuditEntry {
		return odb.AuditEntry{Node: node, CID: cid, Action: "act", Outcome: odb.AuditDone, Detail: detail}
	}
	stopped, err := audit.Open(cfg)
	check(nil, err)
	unconfirmed := entry("b", "unconfirmed", "token revoked")
	check(old.AppendAudit(ctx, []odb.AuditEntry{unconfirmed}))
	stopped.Add(unconfirmed)
	stopped.Add(entry("b", "before", "password changed"))
	stopped.Add(entry("b", "outage", "signed in"))
	stopped.Add(entry("a", "survivor", "account deleted"))
	epoch = "1f"
	stopped.Add(entry("b", "after", "password changed"))
	check(nil, stopped.Close())

	restarted, err := audit.Open(cfg)
	check(nil, err)
	check(nil, restarted.Flush(ctx))
	check(nil, restarted.Close())
	f, err := findFork(ctx, old, current, "b", "0")
	check(nil, err)
	hasCID := func(e odb.AuditEntry, cid string) bool { return e.CID == cid }
	if !slices.EqualFunc(f.lost, []string{"unconfirmed", "before"}, hasCID) || !f.lost[1].At.Equal(actedAt) {
		t.Errorf("lost %+v, want unconfirmed and before, at the time of its action", f.lost)
	}
	if !slices.EqualFunc(f.kept, []string{"after"}, hasCID) {
		t.Errorf("kept %+v, want only after", f.kept)
	}
}
