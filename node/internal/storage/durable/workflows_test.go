package durable_test

import (
	"bytes"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const runKey = "0123456789abcdef0123456789abcdef"

func newRun(state odb.WorkflowState) []odb.WorkflowChange {
	return []odb.WorkflowChange{{
		Run:    odb.WorkflowRun{Key: runKey, ID: "1", Version: 1, Body: []byte(secret), WorkflowStatus: odb.WorkflowStatus{Workflow: "order", State: state}},
		Events: [][]byte{[]byte(secret), []byte(secret)}, Wake: new(message(secret, 0)),
	}}
}

func TestWorkflowEncryption(t *testing.T) {
	t.Parallel()
	ctx, f, changes := t.Context(), filled(t, 1), newRun(odb.WorkflowRunning)
	_, err := f.ChangeWorkflowRuns(ctx, changes)
	if must(t, err); string(changes[0].Events[0])+string(changes[0].Wake.Body) != secret+secret {
		t.Error("the caller's change was modified")
	}
	readable(t, f.Store, 2)
	var dump bytes.Buffer
	_, err = f.db.Dump(ctx, &dump, nil)
	if must(t, err); strings.Contains(dump.String(), secret) {
		t.Error("the database contains plaintext")
	}
	_, err = f.ring.Rotate()
	must(t, err)
	_, err = f.Reencrypt(ctx, 0)
	must(t, err)
	if byKey, _, err := f.KeyUsage(ctx); err != nil || byKey[f.ring.Primary()] != 9 {
		t.Errorf("got %v, %v; want 9 values with the new key", byKey, err)
	}

	keyless := durable.New(durable.Config{ODB: durable.FixedODB{Store: f.db}, Ring: newRing(t)})
	if _, err := keyless.ReadWorkflowRun(ctx, runKey); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("without the key: got %v, want Unavailable", err)
	}
	if runs, err := keyless.ListWorkflowRuns(ctx, odb.WorkflowQuery{}); err != nil || len(runs) != 1 || runs[0].Body != nil {
		t.Errorf("without the key: got %+v, %v; want a run without its body", runs, err)
	}

	stored, err := f.db.ReadWorkflowRun(ctx, runKey)
	must(t, err)
	stored.Run.Version++
	_, err = f.db.ChangeWorkflowRuns(ctx, []odb.WorkflowChange{{Run: stored.Run, Events: [][]byte{stored.Events[1], stored.Events[1]}}})
	must(t, err)
	h, err := f.ReadWorkflowRun(ctx, runKey)
	if must(t, err); string(h.Run.Body) != secret || h.Events[0] != nil || string(h.Events[1]) != secret {
		t.Errorf("got %q and %q, want all but the misplaced event", h.Run.Body, h.Events)
	}
}

func TestWorkflowRetention(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	var days atomic.Int64
	db, err := sqldb.Open(ctx, sqldb.Config{
		DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: slog.New(slog.DiscardHandler),
		Clock: func() time.Time { return time.Now().AddDate(0, 0, int(days.Load())) },
	})
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	s := durable.New(durable.Config{ODB: durable.FixedODB{Store: atReserve{db}}, Ring: newRing(t), Metadata: db})
	_, err = s.ChangeWorkflowRuns(ctx, newRun(odb.WorkflowDone))
	must(t, err)
	days.Store(10)
	for _, c := range []struct{ days, want int }{{0, 0}, {11, 0}, {9, 1}} {
		keep := odb.Retention{RunDays: c.days}
		must(t, odb.SetRetention(ctx, db, keep))
		usage, err := db.Storage(ctx, keep, 0)
		must(t, err)
		if n, err := s.Prune(ctx); err != nil || n != c.want || usage.Messages[3].Spare != int64(n) {
			t.Errorf("run_days %d: pruned %d of %+v, %v; want %d", c.days, n, usage.Messages, err, c.want)
		}
	}
}
