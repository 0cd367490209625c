package services_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/sqldb"
)

// workValue is the content of all work. It fits into a Modbus register.
const workValue = 9173

func workInput() string { return fmt.Sprintf(`{"value":%d}`, workValue) }

func startPlainNode(t *testing.T) []*nodetest.Node {
	return []*nodetest.Node{nodetest.Start(t, nodetest.Options{})}
}

// startPausedCluster returns two nodes. The pause also holds the definitions that are added later.
func startPausedCluster(t *testing.T) []*nodetest.Node {
	n := startPlainNode(t)[0]
	kittest.Check(t, n.Stop())
	settings, _, err := config.Load(n.Dir, nil, nil)
	kittest.Check(t, err)
	db := kittest.Must(sqldb.Open(t.Context(), sqldb.Config{DSN: settings.ODB}))(t)
	kittest.Check(t, pause.Stopped{Dir: n.Dir, Cluster: settings.Cluster, ODB: db}.Pause(t.Context(), "of a test", false))
	kittest.Check(t, db.Close())
	n = nodetest.Start(t, nodetest.Options{Dir: n.Dir})
	nodes := []*nodetest.Node{n, nodetest.Join(t, "second", n.JoinToken(joinapi.CreateJoinToken{}).Token)}
	kittest.AwaitMembers(t, nodes...)
	return nodes
}

// cell is one kind of work under one rule. The names of all its definitions start with its own.
type cell struct {
	*nodetest.Node
	nodes  []*nodetest.Node
	t      *testing.T
	name   string
	work   workKind
	remote *remoteSystem

	service       string
	connection    string // the settings of the connection to the partner
	showsIdentity bool   // the service sends the work's identity to the partner
	senders       sync.WaitGroup
}

func newCell(t *testing.T, nodes []*nodetest.Node, name string, w workKind) *cell {
	n := *nodes[0]
	n.T = t
	c := &cell{Node: &n, nodes: nodes, t: t, name: name, work: w, remote: &remoteSystem{}, service: name + ".run"}
	t.Cleanup(c.senders.Wait)
	return c
}

func (c *cell) expand(text string) string { return strings.ReplaceAll(text, "NAME", c.name) }

func (c *cell) owns(name string) bool { return strings.HasPrefix(name, c.name) }

func (c *cell) define() { c.work.define(c) }

// connectHTTP defines the connection to the partner, and one without limits that shows when a service starts.
func (c *cell) connectHTTP() {
	url := kittest.Serve(c.t, c.remote)
	c.Apply(fmt.Sprintf("{kind: outgoing, name: %s-start, spec: {url: %q, allow: [127.0.0.1], ping_every: 0s}}", c.name, url))
	c.connect(fmt.Sprintf("url: %q", url))
}

func (c *cell) connect(settings string) {
	c.connection = settings
	c.Apply(fmt.Sprintf("{kind: outgoing, name: %s, spec: {allow: [127.0.0.1], ping_every: 0s, %s}}", c.name, settings))
}

func (c *cell) changeConnection() { c.connect(c.connection + ", timeout: 45s") }

// send offers one unit of work in the background until the node accepts it, as a sender would.
func (c *cell) send() {
	c.senders.Go(func() {
		for !c.work.offer(c) && backoff.Sleep(c.t.Context(), 100*time.Millisecond) {
			continue
		}
	})
}

// fail sends one unit of work that the partner fails.
func (c *cell) fail() {
	c.remote.failing.Store(true)
	c.send()
	c.remote.await(c.t, 1)
	c.remote.failing.Store(false)
}

// repair performs the action of the cell's item in the to-do list.
func (c *cell) repair() {
	ctx, item := c.t.Context(), c.awaitTodoItem()
	switch item.Action {
	case todoapi.ActionResend:
		// A file's failure is listed just before the file reaches the failed folder, and cannot be resent until then.
		testkit.Succeeds(c.t, func() error {
			resent := kittest.Must(c.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{Query: &messageapi.MessageQuery{Cause: item.Failure.Cause, Unresolved: true}})))(c.t)
			if !slices.ContainsFunc(resent.Items, func(r messageapi.Resent) bool { return r.Outcome != "skipped" }) {
				return fmt.Errorf("nothing was resent: %+v", resent.Items)
			}
			return nil
		})
	case todoapi.ActionCorrect:
		kittest.Must(c.API.Call(ctx, messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{item.Records[0].ID}})))(c.t)
	case todoapi.ActionRetry:
		run := workflowapi.WorkflowRunRef{Workflow: item.Subject, ID: item.Runs[0].ID, Version: item.Runs[0].Version}
		kittest.Must(c.API.ActOnWorkflowRuns(ctx, workflowapi.RunRetry, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{run}}))(c.t)
	case todoapi.ActionSettle:
		testkit.Eventually(c.t, "the message has failed, so that the decision resends it", func() bool {
			failed := kittest.Must(c.API.Call(ctx, messageapi.ListMessages, messageapi.MessageQuery{Service: c.service, Unresolved: true}))(c.t).Items
			return len(failed) == 1 && failed[0].DeadLetter != ""
		})
		kittest.Must(c.API.Call(ctx, outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: item.Outcomes[0].Key, Version: item.Outcomes[0].Version})))(c.t)
	}
}

func (c *cell) ownItems(list todoapi.TodoList) []todoapi.TodoItem {
	return slices.DeleteFunc(list.Items, func(i todoapi.TodoItem) bool { return !c.owns(i.Subject) })
}

func (c *cell) todoItems() []todoapi.TodoItem {
	return c.ownItems(kittest.Must(c.API.Call(c.t.Context(), todoapi.ListTodo, wire.None{}))(c.t))
}

// awaitTodoItem returns the cell's only item, once that has the expected kind and action.
func (c *cell) awaitTodoItem() todoapi.TodoItem {
	var items []todoapi.TodoItem
	testkit.Succeeds(c.t, func() error {
		items = c.todoItems()
		if len(items) != 1 || items[0].Kind != c.work.todoKind || items[0].Action != c.work.todoAction || items[0].Count != 1 {
			return fmt.Errorf("the to-do list has %+v; want only one %s with the action %s", items, c.work.todoKind, c.work.todoAction)
		}
		return nil
	})
	return items[0]
}

// resume resumes the cell's paused definitions of some kinds, and waits until every node knows that.
func (c *cell) resume(includes func(kind string) bool) {
	paused := func(through *client.Client) (keys []string) {
		for _, item := range kittest.Must(through.Call(c.t.Context(), pauseapi.GetPause, wire.None{}))(c.t).Items {
			if item.Paused && c.owns(item.Name) && includes(item.Kind) {
				keys = append(keys, item.Kind+"/"+item.Name)
			}
		}
		return keys
	}
	if keys := paused(c.API); len(keys) > 0 {
		kittest.Must(c.API.Call(c.t.Context(), pauseapi.ResumeClusterOp, wire.WithBody(pauseapi.ResumeCluster{Items: keys})))(c.t)
	}
	for _, n := range c.nodes {
		through := nodetest.NewClient(c.t, n.Control, c.CA, c.Token)
		testkit.Eventually(c.t, "every node has resumed", func() bool { return len(paused(through)) == 0 })
	}
}

func (c *cell) setRotation(r odb.Rotation) {
	kittest.Must(c.API.Call(c.t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("test", nodeapi.SetRotation{Rotation: r})))(c.t)
}

func (c *cell) runningWork() *base.RunningWork {
	work := kittest.Must(c.API.List(c.t.Context(), statusapi.ListNodes, wire.None{}))(c.t)[0].Work
	if work == nil {
		c.t.Fatal("the node does not report its running work")
	}
	return work
}

// remoteSystem is a cell's partner: an HTTP server or a Modbus device.
type remoteSystem struct {
	failing atomic.Bool
	starts  atomic.Int64
	blocked sync.RWMutex

	mu   sync.Mutex
	keys []string // of the work that has arrived
}

// receive records a unit of work, and reports whether it succeeds.
func (r *remoteSystem) receive(key string) bool {
	fails := r.failing.Load()
	r.mu.Lock()
	r.keys = append(r.keys, key)
	r.mu.Unlock()
	r.blocked.RLock()
	defer r.blocked.RUnlock()
	return !fails
}

func (r *remoteSystem) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	switch request.URL.Path {
	case "/start":
		r.starts.Add(1)
	case "/throttle":
		w.Header().Set("Retry-After", "600")
		w.WriteHeader(http.StatusTooManyRequests)
	case "/work":
		if !r.receive(request.Header.Get("Idempotency-Key")) {
			w.WriteHeader(http.StatusUnprocessableEntity)
		}
	}
}

// serveModbus returns the port of a device that fails a write by not confirming it.
func (r *remoteSystem) serveModbus(t *testing.T) (port string) {
	const writeRegister = 6
	_, port, _ = net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		for request := make([]byte, 12); ; {
			if _, err := io.ReadFull(c, request); err != nil {
				return
			}
			if request[7] != writeRegister { // a health check, to which any response will do
				c.Write(append(request[:4:4], 0, 3, request[6], request[7]|0x80, 1))
			} else if r.receive(fmt.Sprintf("%d", request[8:10])) {
				c.Write(request)
			} else {
				return
			}
		}
	}))
	return port
}

// block delays the responses until release is called.
func (r *remoteSystem) block() (release func()) {
	r.blocked.Lock()
	return sync.OnceFunc(r.blocked.Unlock)
}

func (r *remoteSystem) arrived() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.keys)
}

// await returns the keys once exactly n units of work have arrived.
func (r *remoteSystem) await(t *testing.T, n int) []string {
	t.Helper()
	testkit.Eventually(t, fmt.Sprintf("the partner has received %d requests", n), func() bool { return len(r.arrived()) >= n })
	keys := r.arrived()
	if len(keys) != n {
		t.Fatalf("the partner has received %d requests, want %d", len(keys), n)
	}
	return keys
}

// staysAt fails if more work arrives within the time that a unit normally needs. No event shows that work
// does not start.
func (r *remoteSystem) staysAt(t *testing.T, n int) {
	t.Helper()
	backoff.Sleep(t.Context(), time.Second)
	r.await(t, n)
}

func (r *remoteSystem) wantStarts(t *testing.T, want int64) {
	t.Helper()
	if got := r.starts.Load(); got != want {
		t.Fatalf("the service has started %d times, want %d", got, want)
	}
}
