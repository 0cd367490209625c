package python_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

// gate is an operation that blocks until it is opened.
type gate struct{ entered, open chan struct{} }

func newGate() gate { return gate{make(chan struct{}, 16), make(chan struct{})} }

func (g gate) ops() map[string]service.Operation {
	return map[string]service.Operation{"gate": func(ctx context.Context, _ *service.Call, _ json.RawMessage) (any, error) {
		g.entered <- struct{}{}
		select {
		case <-g.open:
			return nil, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}}
}

type outcome struct {
	out string
	err *service.Error
}

func (r *rig) start(ctx context.Context, name string) chan outcome {
	done := make(chan outcome, 1)
	go func() {
		out, err := r.call(ctx, name, "null")
		done <- outcome{out, err}
	}()
	return done
}

func (r *rig) workers(want int) {
	r.t.Helper()
	testkit.Eventually(r.t, fmt.Sprintf("there are %d workers", want), func() bool { return r.Stats().Workers == want })
}

const bystander = "import os, signalbox\n@signalbox.service('other')\ndef other(ctx): return os.getpid()"

func TestWorkerDies(t *testing.T) {
	t.Parallel()
	src, g := testdata(t, "faults.py"), newGate()
	close(g.open)
	r := newRig(t, python.Config{}, g.ops()).deploy(src).deploy(source("other.py", bystander))
	other := r.must("other", "null")
	crash := "signal: segmentation fault"
	if runtime.GOOS == "windows" {
		crash = "exit status"
	}
	for name, want := range map[string]string{
		"exit":  "worker_failed: the Python worker of package demo exited unexpectedly (exit status 3)",
		"crash": "exited unexpectedly (" + crash,
	} {
		before := r.must("pid", "null")
		_, err := r.call(t.Context(), name, "null")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("%s: got %v, want %s", name, err, want)
		}
		if name == "crash" && err.Fault().Place != placeOf(t, src, "crashes") {
			t.Errorf("the crash is located at %q", err.Fault().Place)
		}
		if r.must("pid", "null") == before || r.must("other", "null") != other {
			t.Errorf("%s: only the failed worker must be replaced", name)
		}
	}
	if got := r.Stats().Failures; got != 2 {
		t.Errorf("%d failures were counted, want 2", got)
	}
}

func TestMemoryBomb(t *testing.T) {
	t.Parallel()
	g := newGate()
	r := newRig(t, python.Config{WorkerMemory: 100 << 20}, g.ops()).deploy(testdata(t, "faults.py"))
	waiting := r.start(t.Context(), "waits")
	<-g.entered
	bomb := r.start(t.Context(), "bomb")
	r.logged("Python worker failed")
	close(g.open)
	for _, done := range []chan outcome{bomb, waiting} {
		if o := <-done; o.err == nil || o.err.Code != service.CodeMemory || !strings.Contains(o.err.Message, "limit of 100 MiB") {
			t.Errorf("got %v, want out_of_memory", o)
		}
	}
	r.must("pid", "null")
}

func TestEndlessLoop(t *testing.T) {
	t.Parallel()
	src, g := testdata(t, "faults.py"), newGate()
	r := newRig(t, python.Config{StuckAfter: time.Millisecond}, g.ops()).deploy(src)
	before := r.must("pid", "null")
	waiting := r.start(t.Context(), "waits")
	<-g.entered
	_, err := r.call(t.Context(), "loop", "null")
	if err == nil || err.Status != 504 {
		t.Fatalf("got %v, want a timeout", err)
	}
	if place := err.Fault().Place; place != placeOf(t, src, "loops") && (place != "" || testkit.In(testkit.Bench)) {
		t.Errorf("the timeout is located at %q", place) // a busy machine may not report it in time
	}
	testkit.Eventually(t, "a new worker serves calls", func() bool { return r.must("pid", "null") != before })
	close(g.open)
	if o := <-waiting; o.out != before {
		t.Errorf("the call that was running in the old worker got %v", o)
	}
	r.workers(1)

	// This loop holds the interpreter lock, so nothing else in the worker runs.
	if _, err := r.call(t.Context(), "regex", "null"); err == nil || err.Status != 504 {
		t.Fatalf("got %v, want a timeout", err)
	}
	r.workers(0)
	r.must("pid", "null")
}

func TestCanceledCallLosesItsOperations(t *testing.T) {
	t.Parallel()
	g := newGate()
	r := newRig(t, python.Config{Threads: 1}, g.ops()).deploy(testdata(t, "faults.py"))
	before := r.must("pid", "null")
	ctx, cancel := context.WithCancel(t.Context())
	done := r.start(ctx, "retries")
	<-g.entered
	late, stop := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer stop()
	if _, err := r.call(late, "pid", "null"); err == nil || err.Code != service.CodeBusy && err.Code != service.CodeTimeout {
		t.Errorf("a call without a free thread got %v", err)
	}
	cancel()
	if o := <-done; o.err == nil || o.err.Code != service.CodeCanceled {
		t.Errorf("got %v, want canceled", o)
	}
	r.logged("gave up: canceled")
	if r.must("pid", "null") != before || len(g.entered) != 0 {
		t.Error("the worker was replaced, or the canceled call ran another operation")
	}
}

func TestMemoryBudgetEvictsIdleWorkers(t *testing.T) {
	t.Parallel()
	heavy := func(name string) string {
		return "import os, signalbox\n@signalbox.service('" + name + "')\ndef f(ctx):\n  f.held = b'x' * (50 << 20)\n  return os.getpid()"
	}
	r := newRig(t, python.Config{Memory: 110 << 20}).deploy(source("a.py", heavy("a"))).deploy(source("b.py", heavy("b")))
	first := r.must("a", "null")
	r.must("b", "null")
	r.logged("idle Python worker stopped")
	r.workers(1)
	if r.must("a", "null") == first {
		t.Error("the least recently used worker was not the one that was stopped")
	}
}

func TestIsolation(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("Landlock and /proc require Linux")
	}
	// Not t.TempDir: the tiers put that in /dev/shm, where every worker may write.
	root, err := os.MkdirTemp("/tmp", "signalbox-isolation")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) })
	shared, elsewhere := filepath.Join(root, "shared"), filepath.Join(root, "elsewhere")
	for _, dir := range []string{shared + "/data", shared + "/exports", elsewhere} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	cfg := python.Config{Env: []string{"TZ=UTC"}, Writable: []string{shared}, Hidden: []string{filepath.Join(shared, "data")}}
	r := newRig(t, cfg).deploy(testdata(t, "faults.py"))
	if got, want := r.must("environment", "null"), `["HOME","LANG","MALLOC_ARENA_MAX","PATH","TEMP","TMPDIR","TZ"]`; got != want {
		t.Errorf("the environment has %s, want %s", got, want)
	}
	t.Run("Landlock", func(t *testing.T) {
		if strings.Contains(r.log.String(), "not confined") {
			t.Skip("the kernel does not offer Landlock")
		}
		for path, want := range map[string]string{
			"": "allowed", shared + "/exports/a": "allowed", shared + "/data/keys": "denied", elsewhere + "/a": "denied",
		} {
			if got := r.must("touch", `"`+path+`"`); got != `"`+want+`"` {
				t.Errorf("%q: got %s, want %s", path, got, want)
			}
		}
	})
	pids := []string{r.must("child", "null"), r.must("pid", "null")}
	r.Close()
	for _, pid := range pids {
		testkit.Eventually(t, "process "+pid+" has exited", func() bool {
			stat, err := os.ReadFile("/proc/" + pid + "/stat")
			return err != nil || strings.Contains(string(stat), ") Z ")
		})
	}
}
