package rolling

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// fleet is a cluster in memory: its nodes do at once what they are told.
type fleet struct {
	mu      sync.Mutex
	nodes   []nodeapi.Node
	refusal string // why no node restarts; empty: they do
}

func newFleet(names ...string) *fleet {
	f := &fleet{}
	for i, name := range names {
		f.nodes = append(f.nodes, nodeapi.Node{
			Name: name, ID: "id-" + name, State: "up", Rotation: string(odb.Online), Ready: true, Supervised: true,
			Work: &base.RunningWork{}, Revision: 7, Started: time.Now().Add(-time.Hour - time.Duration(i)*time.Second).UTC(),
		})
	}
	return f
}

// change calls f with a node, whose name or id is given.
func (f *fleet) change(name string, change func(*nodeapi.Node)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.nodes {
		if n := &f.nodes[i]; n.Name == name || n.ID == name {
			change(n)
		}
	}
}

func (f *fleet) restart(name string) {
	f.change(name, func(n *nodeapi.Node) { n.Started = time.Now().UTC() })
}

// seenBy is the cluster as one of its nodes sees it.
type seenBy struct {
	*fleet
	name string
}

func (c seenBy) Topology(context.Context) nodeapi.Topology {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := nodeapi.Topology{At: time.Now().UTC(), Nodes: slices.Clone(c.nodes)}
	for i := range t.Nodes {
		t.Nodes[i].Local = t.Nodes[i].Name == c.name
	}
	return t
}

func (c seenBy) Look(ctx context.Context, id string) (nodeapi.Node, error) {
	for _, n := range c.Topology(ctx).Nodes {
		if n.ID == id {
			return n, nil
		}
	}
	return nodeapi.Node{}, errors.New("it is no longer a member of the cluster")
}

func (c seenBy) Refresh(context.Context) error { return nil }

func (c seenBy) SetRotation(_ context.Context, id string, to odb.Rotation) error {
	c.change(id, func(n *nodeapi.Node) { n.Rotation, n.Ready = string(to), to == odb.Online })
	return nil
}

func (c seenBy) RestartProcess(_ context.Context, id string, _ time.Time) error {
	if c.refusal != "" {
		return &peer.Refusal{Status: 409, Reason: c.refusal}
	}
	c.restart(id)
	return nil
}

// on runs the restarts of a node until the test ends; ended hears what it drove to its end.
func (f *fleet) on(t *testing.T, name string, store Store, ended chan<- restartapi.RollingRestart) *Restarts {
	t.Helper()
	r := New(Config{
		Node: name, Store: store, Cluster: seenBy{f, name}, Active: func() bool { return true },
		Restart: func() error { f.restart(name); return nil },
		Ended:   func(r restartapi.RollingRestart) { ended <- r }, Log: slog.New(slog.DiscardHandler),
	})
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error, 1)
	go func() { stopped <- r.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-stopped; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	})
	return r
}

func await(t *testing.T, ended <-chan restartapi.RollingRestart) restartapi.RollingRestart {
	t.Helper()
	select {
	case r := <-ended:
		return r
	case <-time.After(testkit.Patience):
		t.Fatal("the restart does not end")
		return restartapi.RollingRestart{}
	}
}

// Each node is restarted once, that which was asked last, and all are online again.
func TestAllNodesRestart(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	f, ended := newFleet("one", "two", "three"), make(chan restartapi.RollingRestart, 3)
	first := f.on(t, "one", store, ended)
	f.on(t, "two", store, ended)
	f.change("three", func(n *nodeapi.Node) { n.Rotation, n.Ready = string(odb.Maintenance), false })
	begun := time.Now()
	if _, err := first.Begin(t.Context(), restartapi.BeginRestart{TimeoutSeconds: 60}, "ann"); err != nil {
		t.Fatal(err)
	}
	got := await(t, ended)
	if got.State != restartapi.RestartDone || got.By != "ann" || len(got.Nodes) != 3 || got.Nodes[2].Name != "one" {
		t.Fatalf("it ended as %+v", got)
	}
	for i, n := range (seenBy{f, "one"}).Topology(t.Context()).Nodes {
		want := string(odb.Online)
		if n.Name == "three" {
			want = string(odb.Maintenance)
		}
		if n.Started.Before(begun) || n.Rotation != want || got.Nodes[i].State != restartapi.StepDone {
			t.Errorf("%s runs since %s and is %s; its step is %+v", n.Name, n.Started, n.Rotation, got.Nodes[i])
		}
	}
	if last, err := first.State(t.Context()); err != nil || last.ID != got.ID || last.State != restartapi.RestartDone {
		t.Errorf("afterwards it is %+v, %v", last, err)
	}
}

// A node that refuses to restart gets its rotation back, and those after it are left alone.
func TestRefusalEndsTheRestart(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	f, ended := newFleet("one", "two"), make(chan restartapi.RollingRestart, 1)
	f.refusal = "nothing would start it again"
	if _, err := f.on(t, "one", store, ended).Begin(t.Context(), restartapi.BeginRestart{TimeoutSeconds: 60}, "ann"); err != nil {
		t.Fatal(err)
	}
	got := await(t, ended)
	if got.State != restartapi.RestartFailed || got.Error != "two: "+f.refusal || got.Nodes[0].Drained || got.Nodes[1].State != restartapi.StepLeft {
		t.Errorf("it ended as %+v", got)
	}
	if n, err := (seenBy{f, "one"}).Look(t.Context(), "id-two"); err != nil || n.Rotation != string(odb.Online) {
		t.Errorf("the node is %s, %v", n.Rotation, err)
	}
}

// A restart that nobody carried on for long is not carried on: the node that was at
// work is told as failed, and that it may still be drained; others are left alone.
func TestOldRestartIsForgotten(t *testing.T) {
	t.Parallel()
	store, file := newStore(t)
	now := time.Now().UTC()
	step := func(name, state string, begun *time.Time) restartapi.RestartStep {
		return restartapi.RestartStep{Name: name, ID: "id-" + name, State: state, Since: now, Begun: begun, Drained: begun != nil, Rotation: "online", Before: now, Started: now}
	}
	err := save(t.Context(), store, restartapi.RollingRestart{
		ID: "x", State: restartapi.RestartRunning, By: "ann", Begun: now, TimeoutSeconds: 60,
		Nodes: []restartapi.RestartStep{step("one", restartapi.StepDraining, &now), step("two", restartapi.StepWaiting, nil)},
	})
	if err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite3", "file:"+file)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.ExecContext(t.Context(), "UPDATE odb_meta SET at_us = at_us - ? WHERE name = 'rolling_restart'", (forgottenAfter + time.Minute).Microseconds())
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	ended := make(chan restartapi.RollingRestart, 1)
	newFleet("one", "two").on(t, "one", store, ended)
	got := await(t, ended)
	if got.State != restartapi.RestartFailed || !strings.Contains(got.Error, "no node has continued it") {
		t.Errorf("it ended as %+v", got)
	}
	if first := got.Nodes[0]; first.State != restartapi.StepFailed || !strings.Contains(first.Error, "may still be drained") {
		t.Errorf("the node at work is %+v", first)
	}
	if second := got.Nodes[1]; second.State != restartapi.StepLeft {
		t.Errorf("the other node is %+v", second)
	}
}

// A driver that dies after it drained a node and before it wrote so leaves no node
// drained when the restart is aborted.
func TestAbortPutsBackWhatADeadDriverDrained(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	f, ended := newFleet("one", "two"), make(chan restartapi.RollingRestart, 1)
	if err := (seenBy{f, "one"}).SetRotation(t.Context(), "id-two", odb.Draining); err != nil {
		t.Fatal(err)
	}
	now := time.Now().UTC()
	err := save(t.Context(), store, restartapi.RollingRestart{
		ID: "x", State: restartapi.RestartAborting, By: "ann", AbortedBy: "ann", Begun: now, TimeoutSeconds: 60,
		Nodes: []restartapi.RestartStep{{Name: "two", ID: "id-two", State: restartapi.StepDraining, Since: now, Begun: &now, Rotation: "online", Before: now, Started: now}},
	})
	if err != nil {
		t.Fatal(err)
	}
	f.on(t, "one", store, ended)
	if got := await(t, ended); got.State != restartapi.RestartAborted || got.Nodes[0].State != restartapi.StepLeft {
		t.Errorf("it ended as %+v", got)
	}
	if n, err := (seenBy{f, "one"}).Look(t.Context(), "id-two"); err != nil || n.Rotation != string(odb.Online) {
		t.Errorf("the node is %s, %v", n.Rotation, err)
	}
}

// The plan says what speaks against a restart, and what keeps it from beginning.
func TestPlan(t *testing.T) {
	t.Parallel()
	store, _ := newStore(t)
	for name, tc := range map[string]struct {
		trouble func(*nodeapi.Node) // of the node two
		failed  string              // ids of checks
		blocked bool
	}{
		"nothing":       {func(*nodeapi.Node) {}, "", false},
		"silent":        {func(n *nodeapi.Node) { n.Started, n.State, n.Ready = time.Time{}, "unknown", false }, "answers up spare", true},
		"by hand":       {func(n *nodeapi.Node) { n.Supervised = false }, "supervised", true},
		"behind":        {func(n *nodeapi.Node) { n.Revision-- }, "level", false},
		"does not help": {func(n *nodeapi.Node) { n.Rotation, n.Ready = string(odb.Draining), false }, "spare rotation", false},
	} {
		f := newFleet("one", "two")
		f.change("two", tc.trouble)
		r := New(Config{Node: "one", Store: store, Cluster: seenBy{f, "one"}})
		p, err := r.Plan(t.Context(), nil)
		var failed []string
		for _, c := range p.Checks {
			if !c.OK {
				failed = append(failed, c.ID)
			}
		}
		if err != nil || strings.Join(failed, " ") != tc.failed || p.Possible == tc.blocked {
			t.Errorf("%s: the plan is %+v, %v", name, p, err)
		}
	}
	r := New(Config{Node: "one", Store: store, Cluster: seenBy{newFleet("one"), "one"}})
	if _, err := r.Plan(t.Context(), []string{"nobody"}); odb.KindOf(err) != odb.NotFound {
		t.Errorf("a plan for a node that is not there: %v", err)
	}
}
