package mesh_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/odb"
)

// A member that does not or cannot accept forwarded requests receives none, and the reason is
// reported.
func TestIneligibleBackends(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	two.see(one, two)
	two.mesh.EnterRotation(t.Context())
	for name, tc := range map[string]struct {
		change func()
		state  lb.State
		why    string
	}{
		"stopped":   {func() { one.views[1].State, one.views[1].Why = cluster.Down, "it said that it stops" }, lb.Down, "it said that it stops"},
		"drained":   {func() { one.views[1].Rotation = odb.Draining }, lb.Draining, "drained it"},
		"away":      {func() { one.views[1].Rotation = odb.Maintenance }, lb.Maintenance, "into maintenance"},
		"no server": {func() { one.views[1].Meta.Roles = []string{"balancer", "scheduler"} }, lb.Maintenance, "server role"},
		"unknown":   {func() { one.views[1].Control = "" }, lb.Down, "address"},
	} {
		one.see(one, two)
		one.mu.Lock()
		tc.change()
		one.mu.Unlock()
		one.mesh.UpdateBackends()
		if code, text := one.ask(t); code != http.StatusServiceUnavailable {
			t.Errorf("%s: answered %d %s", name, code, text)
		}
		if f := one.balancer.Backends()[1]; f.State != tc.state || !strings.Contains(f.Why, tc.why) {
			t.Errorf("%s: it is %s because %q, want %s because %q", name, f.State, f.Why, tc.state, tc.why)
		}
	}
	one.see(one, two)
	testkit.Eventually(t, "the node gets requests again", func() bool { // health checks failed while it had no address
		code, _ := one.ask(t)
		return code == http.StatusOK
	})
}

// A node enters rotation when no other has a newer revision. Later revisions do not take it out.
func TestEnterRotation(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	revisionOfTwo := func(revision int64) {
		one.see(one, two)
		one.mu.Lock()
		one.views[1].Meta = cluster.Meta{Ready: true, Revision: revision}
		one.mu.Unlock()
		one.mesh.UpdateBackends()
	}
	revisionOfTwo(8) // one runs 7
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	one.mesh.EnterRotation(impatient)
	if s := one.balancer.Local().State(); s != lb.Down {
		t.Errorf("behind another one it is %s", s)
	}
	revisionOfTwo(7)
	if s := one.balancer.Local().State(); s != lb.Up {
		t.Errorf("level with the other one it is %s", s)
	}
	revisionOfTwo(9)
	if s := one.balancer.Local().State(); s != lb.Up {
		t.Errorf("after a change it is %s", s)
	}
}

// A stopping node notifies the others, which stop forwarding to it.
func TestLeave(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	one, two := open(t, nodes[0]), open(t, nodes[1])
	one.mesh.EnterRotation(t.Context())
	connect(t, one, two)
	// The notice has a deadline, and a health check would report the state as well, so the
	// test looks for the reason that only the notice gives.
	testkit.Succeeds(t, func() error {
		two.mesh.Leave(t.Context())
		if f := one.balancer.Backends()[1]; f.State != lb.Draining || !strings.Contains(f.Why, "is stopping") {
			return fmt.Errorf("the other one holds it to be %s because %q", f.State, f.Why)
		}
		return nil
	})
	testkit.Succeeds(t, func() error {
		if code, text := two.ask(t); code != http.StatusOK || !strings.HasPrefix(text, "one") {
			return fmt.Errorf("a client that still comes to it gets %d %s", code, text)
		}
		return nil
	})
}
