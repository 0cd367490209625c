package tests_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const stockServices = `import { service } from "@signalbox/sdk";
export const reserve = service({
  name: "stock.reserve",
  handle: (ctx, article: string) => ({ fence: ctx.lock(article).fence, count: ctx.kv.increment("reserved") }),
});`

type reservation struct{ Fence, Count int64 }

func reserve(t *testing.T, n *nodetest.Node, article string) (r reservation) {
	t.Helper()
	testkit.Eventually(t, "Redis is available", func() bool {
		s, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && s.Redis.State == "up"
	})
	a, err := n.API.Invoke(t.Context(), "stock.reserve", json.RawMessage(`"`+article+`"`), "")
	if err != nil || json.Unmarshal(a.Body, &r) != nil {
		t.Fatalf("reserve %s: %s, %v", article, a.Body, err)
	}
	return r
}

// A restore brings back ctx.kv, and fences exceed those issued after the backup, also for a
// lock that the backup does not know.
func TestRestoreKeepsSharedState(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "service_memory": "48MiB"}})
	n.Deploy("stock", stockServices)
	reserve(t, n, "known")
	running, _ := backUp(t, n)
	var known, unknown reservation
	for range 3 {
		known, unknown = reserve(t, n, "known"), reserve(t, n, "unknown")
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	floating := map[string]string{"linux": "192.0.2.100/24"}[runtime.GOOS] // recorded only, never assigned
	env := func(name string) (string, bool) { return floating, name == "SIGNALBOX_FLOATING_ADDRESS" }
	var b bytes.Buffer
	if _, err := recovery.BackupStopped(t.Context(), recovery.StoppedConfig{Dir: n.Dir, Env: env, Passphrase: phrase}, &b); err != nil {
		t.Fatal(err)
	}
	stopped := filepath.Join(t.TempDir(), "stopped.sbx")
	if err := os.WriteFile(stopped, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	restored := restoreFrom(t, running, "replicated", &logText{})
	if got := reserve(t, restored, "known"); got.Count != 2 || got.Fence <= known.Fence {
		t.Errorf("got %+v after %+v, want the count 2 and a higher fence", got, known)
	}
	if got := reserve(t, restored, "unknown"); got.Fence <= unknown.Fence {
		t.Errorf("got %+v after %+v, want a higher fence", got, unknown)
	}
	known = reserve(t, restored, "known") // the restore of the newer backup must exceed this one too
	done, err := recovery.Restore(t.Context(), recovery.RestoreConfig{
		File: stopped, Passphrase: phrase, Dir: filepath.Join(testkit.DataDir(t), "node"),
		Values: map[string]string{"traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"},
	})
	if err != nil || !done.KeyValues || done.FloatingAddress != floating || done.Config.FloatingAddress != "" {
		t.Fatalf("restored %+v, %v; want ctx.kv, and the floating address reported but not set", done, err)
	}
	if got := reserve(t, nodetest.Start(t, nodetest.Options{Dir: done.Config.Dir}), "known"); got.Count != 8 || got.Fence <= known.Fence {
		t.Errorf("from the stopped node: got %+v after %+v, want the count 8 and a higher fence", got, known)
	}
}

// A restored node does not wait for the leases of the old cluster.
func TestRestoreReleasesLeases(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	take := func(dsn string) odb.Lease {
		t.Helper()
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = db.Close() }()
		lease, err := db.TakeLease(t.Context(), "example", "holder", time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return lease
	}
	source := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	old := take(source)
	file, _ := backUp(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "odb": source}}))
	done, err := recovery.Restore(t.Context(), recovery.RestoreConfig{File: file, Passphrase: phrase, Dir: filepath.Join(testkit.DataDir(t), "node")})
	if err != nil {
		t.Fatal(err)
	}
	if lease := take(done.Config.ODB); lease.Term <= old.Term {
		t.Errorf("got the term %d after %d, want a higher one", lease.Term, old.Term)
	}
}

// Restored runs are paused even if the cluster is not.
func TestRestorePausesWorkflowRuns(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	open := func(dsn string) *sqldb.DB {
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = db.Close() })
		return db
	}
	source := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	run := odb.WorkflowRun{
		Key: "0123456789abcdef0123456789abcdef", ID: "1", Version: 1, WorkflowStatus: odb.WorkflowStatus{Workflow: "order", State: odb.WorkflowWaiting},
	}
	if _, err := open(source).ChangeWorkflowRuns(t.Context(), []odb.WorkflowChange{{Run: run}}); err != nil {
		t.Fatal(err)
	}
	file, _ := backUp(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"cluster": "acme", "odb": source}}))
	target := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	for _, dsn := range []string{target, "replicated"} {
		done, err := recovery.Restore(t.Context(), recovery.RestoreConfig{
			File: file, Passphrase: phrase, Dir: filepath.Join(testkit.DataDir(t), "node"), Values: map[string]string{"odb": dsn},
		})
		if err != nil || done.PausedRuns != 1 || done.Paused {
			t.Fatalf("%s: got %+v, %v; want only the run to be paused", dsn, done, err)
		}
	}
	if h, err := open(target).ReadWorkflowRun(t.Context(), run.Key); err != nil || h.Run.State != odb.WorkflowPaused {
		t.Errorf("got %+v, %v; want a paused run", h.Run, err)
	}
}
