package alerts

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// world is a cluster on a simulated clock, network and ODB.
type world struct {
	t     *testing.T
	ids   []string
	calls sync.WaitGroup // delayed requests

	mu               sync.Mutex
	nodes            map[string]*simNode
	dirs             map[string]string
	health           healthapi.ClusterHealth
	snapshot         *odb.Snapshot
	isolated         map[string]bool // from the other nodes
	noODB            map[string]bool
	offline          map[string]bool                // reaches no notifier
	findsAlone       map[string][]healthapi.Finding // replaces health on a node
	connections      []outgoing.Health
	readOnly         bool
	reportsIsolation bool                 // each node finds the others down
	reportsODB       bool                 // an ODB that some node lacks is a finding
	latency          func() time.Duration // of each direction of a request to a node or the ODB; nil for none
	witnesses        map[string][]string
	marks            map[string]string
	lease            odb.Lease
	writes           int
	dial             func(ctx context.Context, node string) error // connects to a notifier; nil does so immediately
	receive          func(ctx context.Context, notifier string, n Notification) error
	sent             []sentNotification
	approvals        []workflow.Approval
	asked            int
	items            []todoapi.TodoItem
}

type sentNotification struct {
	Notification
	node, notifier string
}

type simNode struct {
	*Manager
	instance string
	mux      *http.ServeMux
	kill     context.CancelFunc
}

// simulate runs a test on nodes with the given IDs and the notifier "hook".
func simulate(t *testing.T, ids string, test func(w *world)) {
	t.Helper()
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		w := &world{
			t: t, ids: strings.Fields(ids), nodes: map[string]*simNode{}, dirs: map[string]string{},
			isolated: map[string]bool{}, noODB: map[string]bool{}, marks: map[string]string{},
			offline: map[string]bool{}, findsAlone: map[string][]healthapi.Finding{},
		}
		w.define(map[string]string{"hook": ""})
		for _, id := range w.ids {
			w.start(id)
		}
		w.pass(10 * time.Second)
		test(w)
		for _, id := range w.ids {
			w.crash(id)
		}
		w.calls.Wait()
	})
}

func (w *world) set(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) pass(d time.Duration) {
	<-time.After(d) // on the simulated clock
	synctest.Wait()
}

// define replaces the notifiers. The values are further fields of their specs.
func (w *world) define(notifiers map[string]string) {
	var all []odb.Definition
	for name, fields := range notifiers {
		spec := `{"type": "service", "service": "page"` + fields + `}`
		all = append(all, odb.Definition{ID: "id-" + name, Kind: "notifier", Name: name, Version: int64(len(spec)), Spec: []byte(spec)})
	}
	snapshot, err := odb.NewSnapshot(1, all)
	if err != nil {
		w.t.Fatal(err)
	}
	w.set(func() { w.snapshot = snapshot })
}

func down(name string) healthapi.Finding {
	return healthapi.Finding{
		Rule: "connection-down", Condition: healthapi.ConditionConnectionDown, Severity: healthapi.HealthCritical,
		Kind: "outgoing", Name: name, Since: time.Now(), Message: "Connection " + name + " is down.",
	}
}

func (w *world) find(findings ...healthapi.Finding) {
	w.set(func() { w.health = healthapi.ClusterHealth{Findings: findings} })
}

func (w *world) start(id string) {
	if w.dirs[id] == "" {
		w.dirs[id] = w.t.TempDir()
		if err := datadir.Make(w.dirs[id]); err != nil {
			w.t.Fatal(err)
		}
	}
	ready, dir, env := make(chan struct{}), w.dirs[id], environment{w, id}
	close(ready)
	ctx, kill := context.WithCancel(w.t.Context())
	n := &simNode{instance: odb.NewID(), mux: http.NewServeMux(), kill: kill, Manager: New(Config{
		ID: id, Cluster: "acme", Sender: env, Nodes: env, ODB: env, Dir: dir, Ready: ready, Now: time.Now, Log: slog.New(slog.DiscardHandler),
		Fingerprint: func() string { return "sha256:00ff" },
		Todo:        env,
		Health:      env.check,
		Witnesses:   env.readWitnesses,
		Connections: func() (all []outgoing.Health) { w.set(func() { all = w.connections }); return all },
		Approvals: func(context.Context) (open []workflow.Approval, _ error) {
			w.set(func() { open = slices.Clone(w.approvals) })
			return open, nil
		},
		Snapshot: func() (s *odb.Snapshot) { w.set(func() { s = w.snapshot }); return s },
		ODBDown:  func() (down bool) { w.set(func() { down = w.noODB[id] }); return down },
		Keep: func(name string, content []byte) {
			if w.node(id) != nil {
				_ = os.WriteFile(filepath.Join(dir, name), content, 0o600)
			}
		},
	})}
	n.Handle(n.mux)
	w.set(func() { w.nodes[id] = n })
	go func() { _ = n.Run(ctx) }()
}

func (w *world) node(id string) (n *simNode) {
	w.set(func() { n = w.nodes[id] })
	return n
}

// crash stops a node without letting it write or send anything more.
func (w *world) crash(id string) {
	if n := w.node(id); n != nil {
		w.set(func() { delete(w.nodes, id) })
		n.kill()
		<-n.stopped
	}
}

func (w *world) stop(id string) {
	w.node(id).Leave(w.t.Context())
	w.crash(id)
}

// expect compares the notifications since the last call, each as "NOTIFIER STATUS NAME".
func (w *world) expect(want ...string) []sentNotification {
	w.t.Helper()
	var sent []sentNotification
	w.set(func() { sent, w.sent = w.sent, nil })
	var got []string
	for _, n := range sent {
		got = append(got, fmt.Sprintf("%s %s %s", n.notifier, n.Status, strings.TrimPrefix(n.Object, "outgoing/")))
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		w.t.Fatalf("notifications = %q, want %q", got, want)
	}
	return sent
}

func (w *world) storedHead() (text string) {
	w.set(func() { text = w.marks["alerts"] })
	return text
}

func (w *world) takeWrites() (n int) {
	w.set(func() { n, w.writes = w.writes, 0 })
	return n
}

// environment is the world as one node reaches it.
type environment struct {
	*world
	id string
}

func (e environment) check(context.Context) (h healthapi.ClusterHealth) {
	e.set(func() {
		h = e.health
		if own, ok := e.findsAlone[e.id]; ok {
			h.Findings = own
		}
		if e.reportsIsolation {
			h.Findings = []healthapi.Finding{{Rule: "node-down", Condition: healthapi.ConditionNodeDown, Severity: healthapi.HealthCritical, Kind: "node", Name: "not " + e.id}}
		}
		if e.reportsODB && slices.ContainsFunc(e.ids, func(id string) bool { return e.noODB[id] }) {
			h.Findings = []healthapi.Finding{{Rule: "odb", Condition: healthapi.ConditionODB, Severity: healthapi.HealthCritical, Kind: "cluster", Name: "acme"}}
		}
	})
	return h
}

func (e environment) readWitnesses() (all map[string][]string) {
	e.set(func() { all = e.witnesses })
	return all
}

func (e environment) Send(ctx context.Context, to notifier, n Notification) error {
	var receive func(context.Context, string, Notification) error
	var offline bool
	var dial func(context.Context, string) error
	e.set(func() { receive, offline, dial = e.receive, e.offline[e.id], e.dial })
	if offline {
		return errors.New("network is unreachable")
	}
	if dial != nil {
		if err := dial(ctx, e.id); err != nil {
			return err
		}
	}
	if n.proceed != nil && !n.proceed(ctx) {
		return errPostponed
	}
	if receive != nil {
		if err := receive(ctx, to.Name, n); err != nil {
			return err
		}
	}
	e.set(func() { e.sent = append(e.sent, sentNotification{n, e.id, to.Name}) })
	return nil
}

func (e environment) Views() (all []member.View) {
	for _, id := range e.ids {
		v := member.View{Member: odb.Member{ID: id, Name: id}, Local: id == e.id}
		if n := e.node(id); n != nil {
			v.State, v.Instance = cluster.Up, n.instance
		}
		all = append(all, v)
	}
	return all
}

// call runs a request with the world's latency. One that times out may still take effect.
func (e environment) call(ctx context.Context, do func() error) error {
	var there, back time.Duration
	e.set(func() {
		if e.latency != nil {
			there, back = e.latency(), e.latency()
		}
	})
	if there+back == 0 {
		return do()
	}
	done := make(chan error, 1)
	e.calls.Go(func() {
		if <-time.After(there); ctx.Err() != nil && there%2 == 0 {
			return
		}
		err := do()
		<-time.After(back)
		done <- err
	})
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (e environment) Ask(ctx context.Context, v member.View, path string, in, out any) error {
	var cut bool
	e.set(func() { cut = e.isolated[e.id] || e.isolated[v.ID] })
	other := e.node(v.ID)
	switch {
	case other == nil || e.node(e.id) == nil:
		return errors.New("connection refused")
	case cut:
		<-ctx.Done()
		return ctx.Err()
	}
	body, _ := json.Marshal(in)
	response := httptest.NewRecorder()
	method := http.MethodPost
	if in == nil {
		method = http.MethodGet
	}
	request := httptest.NewRequestWithContext(ctx, method, path, bytes.NewReader(body))
	if err := e.call(ctx, func() error { other.mux.ServeHTTP(response, request); return nil }); err != nil {
		return err
	}
	if response.Code != http.StatusOK {
		return &peer.Refusal{Status: response.Code}
	} else if out == nil {
		return nil
	}
	return json.Unmarshal(response.Body.Bytes(), out)
}

// access runs an ODB operation.
func access[T any](ctx context.Context, e environment, write bool, do func() (T, error)) (none T, err error) {
	var result T
	err = e.call(ctx, func() (err error) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.noODB[e.id] || e.nodes[e.id] == nil || write && e.readOnly {
			return odb.Errorf(odb.Unavailable, "access", "", "the ODB is unavailable")
		}
		if write {
			e.writes++
		}
		result, err = do()
		return err
	})
	if err != nil {
		return none, err
	}
	return result, nil
}

func (e environment) Mark(ctx context.Context, name string) (odb.Mark, error) {
	return access(ctx, e, false, func() (m odb.Mark, err error) {
		if m.Value = e.marks[name]; m.Value == "" {
			err = odb.Errorf(odb.NotFound, "read mark", name, "not set")
		}
		return m, err
	})
}

func (e environment) SetMark(ctx context.Context, name, value string) error {
	_, err := access(ctx, e, true, func() (string, error) { e.marks[name] = value; return value, nil })
	return err
}

func (e environment) ReadLease(ctx context.Context, _ string) (odb.Lease, error) {
	return access(ctx, e, false, func() (odb.Lease, error) {
		l := e.lease
		l.Left = max(0, time.Until(l.Expires))
		return l, nil
	})
}

func (e environment) TakeLease(ctx context.Context, _, holder string, ttl time.Duration) (odb.Lease, error) {
	return access(ctx, e, true, func() (odb.Lease, error) {
		if time.Now().Before(e.lease.Expires) {
			return odb.Lease{}, odb.Errorf(odb.Conflict, "take lease", "", "held")
		}
		e.lease = odb.Lease{Holder: holder, Term: e.lease.Term + 1, Expires: time.Now().Add(ttl)}
		return e.lease, nil
	})
}

func (e environment) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	return access(ctx, e, true, func() (odb.Lease, error) {
		if e.lease.Term != l.Term {
			return l, odb.Errorf(odb.Conflict, "renew lease", "", "lost")
		}
		e.lease.Expires = time.Now().Add(ttl)
		return l, nil
	})
}

func (e environment) ReleaseLease(ctx context.Context, l odb.Lease) error {
	_, err := access(ctx, e, true, func() (odb.Lease, error) {
		if e.lease.Term == l.Term && time.Now().Before(e.lease.Expires) {
			e.lease.Expires = time.Time{}
		}
		return l, nil
	})
	return err
}
