package python_test

import (
	"context"
	"encoding/json"
	"errors"
	"runtime"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/service"
)

// meeting returns an operation that blocks until three are running, and then returns its n.
func meeting() service.Operation {
	var mu sync.Mutex
	waiting, complete := 0, make(chan struct{})
	return func(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
		c.WatchEffects() // as ctx.once does, while other operations are running
		mu.Lock()
		met := complete
		if waiting++; waiting == 3 {
			close(complete)
			waiting, complete = 0, make(chan struct{})
		}
		mu.Unlock()
		var a struct{ N int }
		select {
		case <-met:
			err := json.Unmarshal(args, &a)
			return a.N, err
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func TestThreads(t *testing.T) {
	t.Parallel()
	src, g := testdata(t, "concurrent_calls.py"), newGate()
	broken := func(context.Context, *service.Call, json.RawMessage) (any, error) {
		return nil, &service.Error{Code: "outgoing_failed", Message: "erp failed", Status: 502, Cause: errors.New("connection refused")}
	}
	r := newRig(t, python.Config{}, g.ops(), map[string]service.Operation{"meet": meeting(), "broken": broken}).deploy(src)
	for name, want := range map[string]string{"pool": "[1,2,3]", "gathers": "[1,2,3]", "many": "true", "survives": `["timeout",true]`, "debugs": "1"} {
		if got := r.must(name, "null"); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
	r.logged("breakpoint() at " + placeOf(t, src, "pauses") + " is ignored")
	if _, err := r.call(t.Context(), "fails", "null"); err == nil || !strings.Contains(err.Error(), "erp failed (connection refused)") {
		t.Errorf("a thread's failed operation: got %v", err)
	}

	_, err := r.call(t.Context(), "wraps", "null")
	outer, inner := placeOf(t, src, "wraps"), placeOf(t, src, "parses")
	if fault := err.Fault(); fault.Place != outer || !strings.Contains(fault.Message, "'x' at "+inner) ||
		!strings.Contains(err.Stack, "\ncaused by ValueError\n    at parse ("+inner+")") {
		t.Errorf("a chained exception: got %+v and the stack\n%s", fault, err.Stack)
	}

	ctx, cancel := context.WithCancel(t.Context())
	done := r.start(ctx, "blocks")
	<-g.entered
	cancel()
	<-done
	r.logged("thread got canceled")

	for _, cid := range []string{"first", "second"} { // both use the same thread of a pool
		if _, err := r.invoker.Invoke(t.Context(), &service.Call{CID: cid, Service: "logs"}); err != nil {
			t.Fatal(err)
		}
		r.logged("cid=" + cid + ` message="thread of ` + cid + `"`)
		r.logged("cid=" + cid + ` message="task of ` + cid + `" fields="map[level:gold logger:threads odd:<class 'object'> order:7]"`)
	}
	r.must("leaves", "null")
	r.must("releases", "null")
	r.logged(`level=ERROR msg="Python service logged after its call ended" component=python package=demo service=leaves cid=cid-1 message="later canceled"`)
}

func TestUncaughtExceptionInThread(t *testing.T) {
	t.Parallel()
	r := newRig(t, python.Config{}).deploy(source("a.py", `import threading
from signalbox import service
@service("f")
def f(ctx):
    thread = threading.Thread(target=lambda: 1 / 0)
    thread.start()
    thread.join()`))
	r.must("f", "null")
	r.logged(`cid=cid-1 message="uncaught exception in a thread: ZeroDivisionError: division by zero at a.py:5"`)
}

const zatoPool = `import multiprocessing
from zato.server.service import Service
class Pool(Service):
    name = "zato-pool"
    def handle(self):
        with multiprocessing.get_context("spawn").Pool(1) as pool:
            self.response.payload = [pool.apply(double, [2])]
def double(n): return 2 * n
`

// TestProcessPools relies on the rig's directory, whose path is too long for a Unix socket.
func TestProcessPools(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	if runtime.GOOS != "linux" {
		t.Skip("other systems do not have every start method")
	}
	t.Parallel()
	r := newRig(t, python.Config{}).deploy(testdata(t, "concurrent_calls.py"))
	for _, method := range []string{"null", `"fork"`, `"forkserver"`, `"spawn"`} {
		if got := r.must("processes", method); got != "9" {
			t.Errorf("%s: got %s", method, got)
		}
	}
	r.must("manages", "null")
	if got := r.deploy(source("pool.py", zatoPool)).must("zato-pool", "null"); got != "[4]" {
		t.Errorf("a Zato service got %s", got)
	}
}

// TestLogAfterCancellation logs from a thread while the call is canceled but has not yet returned.
func TestLogAfterCancellation(t *testing.T) {
	t.Parallel()
	g := newGate()
	defer close(g.open)
	hold := func(context.Context, *service.Call, json.RawMessage) (any, error) {
		g.entered <- struct{}{}
		<-g.open
		return true, nil
	}
	r := newRig(t, python.Config{}, g.ops(), map[string]service.Operation{"hold": hold}).deploy(source("a.py", `import threading
from signalbox import ServiceError, service
def wait(ctx):
    try:
        ctx.host("gate", {})
    except ServiceError as error:
        print("cleanup after", error.code)
@service("f")
def f(ctx):
    threading.Thread(target=wait, args=(ctx,)).start()
    ctx.host("hold", {})`))
	ctx, cancel := context.WithCancel(t.Context())
	r.start(ctx, "f")
	<-g.entered
	<-g.entered
	cancel()
	r.logged(`cid=cid-1 message="cleanup after canceled"`)
}
