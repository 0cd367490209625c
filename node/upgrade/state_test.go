//go:build unix

package upgrade_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

const stateServices = `import { service } from "@signalbox/sdk";
export const count = service({ name: "state.count", handle: (ctx) => ctx.kv.increment("count") });
export const publish = service({ name: "state.publish", handle: (ctx, id) => void ctx.publish("events", id) });
export const record = service({ name: "state.record", handle: (ctx, id) => void ctx.kv.set("seen:" + id, true) });
export const totals = service({ name: "state.totals", handle: (ctx, ids) =>
  [ctx.kv.get("count") ?? 0, ids.filter((id) => !ctx.kv.get("seen:" + id)).length] });
`

const stateChannels = `kind: channel
name: count
spec: {method: POST, path: /count, service: state.count}
---
kind: channel
name: publish
spec: {method: POST, path: /publish, service: state.publish}
---
kind: channel
name: async
spec: {method: POST, path: /async, service: state.record, async: true, max_in_flight: 16}
---
kind: channel
name: events
spec: {transport: topic, topic: {name: events}, service: state.record, max_in_flight: 16}
---
kind: channel
name: totals
spec: {method: POST, path: /totals, service: state.totals}
`

// stateLoad sends requests that use ctx.kv, a topic and an asynchronous channel, without retries.
type stateLoad struct {
	t        *testing.T
	nodes    []string // traffic URLs
	began    time.Time
	interval time.Duration // between requests
	stop     func()
	// restarting means that nodes close their ports. Like a load balancer, the client then uses
	// the next node if the port is closed.
	restarting atomic.Bool

	mu       sync.Mutex
	counted  int      // confirmed increments
	messages []string // IDs of confirmed messages
	failures []string
	slowest  time.Duration
}

// startStateLoad deploys the services and sends perSecond requests to the nodes in turn. Except
// in the bench tier, it limits the requests in flight, so that the load adapts to a slow machine.
func startStateLoad(perSecond int, nodes ...*box) *stateLoad {
	first := nodes[0]
	l := &stateLoad{t: first.T.(*testing.T)}
	first.Deploy("state", stateServices)
	first.Apply(stateChannels)
	for _, n := range nodes {
		l.nodes = append(l.nodes, n.Traffic)
		testkit.Succeeds(l.t, func() error { return l.checkTotals(n.Traffic) })
	}
	l.began, l.interval = time.Now(), time.Second/time.Duration(perSecond)
	ctx, cancel := context.WithCancel(l.t.Context())
	pooled := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8, IdleConnTimeout: time.Second}, Timeout: testkit.Patience}
	unpooled := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testkit.Patience}
	var all sync.WaitGroup
	inFlight := make(chan struct{}, 12)
	if testkit.In(testkit.Bench) {
		inFlight = make(chan struct{}, 60*perSecond)
	}
	all.Go(func() {
		tick := time.NewTicker(l.interval)
		defer tick.Stop()
		for id := 0; ctx.Err() == nil; id++ {
			<-tick.C
			c := unpooled
			if id%2 == 0 && !l.restarting.Load() {
				c = pooled
			}
			inFlight <- struct{}{}
			all.Go(func() { l.send(c, id); <-inFlight })
		}
	})
	l.stop = func() { cancel(); all.Wait(); pooled.CloseIdleConnections() }
	l.t.Cleanup(l.stop)
	l.awaitProgress()
	return l
}

func (l *stateLoad) send(c *http.Client, id int) {
	path, began := []string{"/count", "/publish", "/async"}[id%3], time.Now()
	node := l.nodes[id/3%len(l.nodes)]
	err := post(c, node+path, id)
	if l.restarting.Load() && portClosed(node, err) {
		err = post(c, l.nodes[(id/3+1)%len(l.nodes)]+path, id)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.slowest = max(l.slowest, time.Since(began))
	switch {
	case err != nil:
		l.failures = append(l.failures, fmt.Sprintf("%s, %s: %v", began.Format("15:04:05.000"), path, err))
	case path == "/count":
		l.counted++
	default:
		l.messages = append(l.messages, strconv.Itoa(id))
	}
}

// portClosed reports whether a request failed because the node's port was closed or just closing.
// The kernel resets a connection that it established between the last accept and the close.
// checkTotals detects a repeated increment, but not a repeated message.
func portClosed(node string, err error) bool {
	if errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) {
		var probe net.Conn
		if probe, err = net.DialTimeout("tcp", strings.TrimPrefix(node, "http://"), time.Second); err == nil {
			probe.Close()
		}
	}
	dial, ok := errors.AsType[*net.OpError](err)
	return ok && dial.Op == "dial"
}

func TestResetIsRetriedOnlyIfThePortIsClosed(t *testing.T) {
	ln, err := new(net.ListenConfig).Listen(t.Context(), "tcp", testkit.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	node := "http://" + ln.Addr().String()
	if portClosed(node, syscall.ECONNRESET) {
		t.Error("a reset from an open port is retried")
	}
	ln.Close()
	if portClosed(node, io.EOF) {
		t.Error("a connection that the node accepted and closed is retried")
	}
	testkit.Eventually(t, "a reset from the closed port is retried", func() bool { return portClosed(node, syscall.ECONNRESET) })
}

func post(c *http.Client, url string, id int) error {
	res, err := c.Post(url, "application/json", strings.NewReader(strconv.Itoa(id))) //nolint:noctx // the client has a timeout
	if err != nil {
		return err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode/100 != 2 {
		err = fmt.Errorf("%s: %d %s", url, res.StatusCode, strings.TrimSpace(string(text)))
	}
	return err
}

// awaitProgress returns when some more requests have ended.
func (l *stateLoad) awaitProgress() {
	ended := func() int {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.counted + len(l.messages) + len(l.failures)
	}
	before := ended()
	testkit.Eventually(l.t, "requests end", func() bool { return ended() >= before+30 })
}

// checkTotals succeeds if each confirmed increment was applied once, and each confirmed message was
// delivered. No request may be running.
func (l *stateLoad) checkTotals(node string) error {
	got, err := nodetest.TryDo(l.t.Context(), http.MethodPost, node+"/totals", "["+strings.Join(l.messages, ",")+"]", "Content-Type", "application/json")
	if want := fmt.Sprintf("[%d,0]", l.counted); err == nil && got.Body != want {
		err = fmt.Errorf("the counter and the number of undelivered messages are %s, want %s", got.Body, want)
	}
	return err
}

// verify stops the load, and fails the test if a request failed or had the wrong effect.
func (l *stateLoad) verify() {
	l.t.Helper()
	l.awaitProgress()
	took := time.Since(l.began)
	l.stop()
	total := l.counted + len(l.messages) + len(l.failures)
	if len(l.failures) > 0 {
		l.t.Fatalf("%d of %d requests failed:\n%s", len(l.failures), total, strings.Join(l.failures[:min(len(l.failures), 20)], "\n"))
	}
	l.t.Logf("%d requests in %s, none failed; the slowest took %s", total, took.Round(time.Second), l.slowest.Round(time.Millisecond))
	testkit.Within(l.t, "the mean interval between requests", took/time.Duration(total), l.interval*11/10)
	testkit.Succeeds(l.t, func() error { return l.checkTotals(l.nodes[0]) })
}

// mustUpgrade upgrades the node to the same binary.
func (b *box) mustUpgrade() {
	b.T.Helper()
	if code, said := b.upgrade(builder.Binary(b.T)); code != 0 {
		b.T.Fatalf("exit code %d: %s", code, said)
	}
}

// A single node fails no request that uses shared state, whether the new binary takes over or exits.
func TestStateDuringUpgrade(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	b := startBy(t, "up --odb replicated")
	load := startStateLoad(50, b)
	if code, said := b.upgrade(b.program(`case "$*" in version*|*--try*) exec "$REAL" "$@";; esac; exit 3`)); code != 1 {
		t.Fatalf("a binary that exits: exit code %d: %s", code, said)
	}
	b.mustUpgrade()
	load.verify()
}

// startThree starts three nodes with a replicated ODB, and waits until each of them votes.
func startThree(t *testing.T) []*box {
	t.Helper()
	nodes := []*box{startBy(t, "up --nodes 3 --odb replicated")}
	for _, name := range []string{"node-2", "node-3"} {
		n := &box{dir: filepath.Join(filepath.Dir(nodes[0].dir), name), tmp: nodes[0].tmp}
		n.T = t
		testkit.Succeeds(t, n.look)
		nodes = append(nodes, n)
	}
	testkit.Eventually(t, "the ODB tolerates a failure", func() bool {
		s, err := nodes[0].API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && s.ODBGroup.Spare > 0
	})
	return nodes
}

// command runs a command of the CLI on the node.
func (b *box) command(args ...string) error {
	out, err := exec.CommandContext(b.T.Context(), builder.Binary(b.T), append(args, "--dir", b.dir)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("signalbox %s: %w\n%s", args[0], err, out)
	}
	return nil
}

// upgradeAndRestart upgrades three nodes and then restarts them, one at a time and under load.
func upgradeAndRestart(t *testing.T, perSecond int) {
	t.Helper()
	nodes := startThree(t)
	load := startStateLoad(perSecond, nodes...)
	for _, n := range nodes {
		n.mustUpgrade()
	}
	load.restarting.Store(true)
	load.awaitProgress()
	if err := nodes[0].command("restart", "--rolling", "--wait"); err != nil {
		t.Error(err)
	}
	load.verify()
}

func TestStateDuringClusterUpgrade(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	upgradeAndRestart(t, 50)
}

// Three nodes under 200 requests/s fail no request.
func TestThreeNodesFailNoRequest(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	upgradeAndRestart(t, 200)
}
