package tests_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
)

// A box without anything becomes a node that serves.
func TestPaceOfJoining(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Deploy("hello", helloV1)
	first.Apply(helloChannel)
	token := first.JoinToken(joinapi.CreateJoinToken{Uses: 3})
	var took []time.Duration
	for i := range 3 {
		begun := time.Now()
		n := nodetest.Join(t, fmt.Sprintf("box-%d", i), token.Token)
		if a := n.Do("POST", "/hello", `{"name":"Ada"}`); a.Status != 200 {
			t.Errorf("the new node answers %d", a.Status)
		}
		took = append(took, time.Since(begun))
	}
	slices.Sort(took)
	t.Logf("from nothing to the first answer: %s, %s, %s", took[0], took[1], took[2])
	testkit.Report(t, testkit.Took("the fastest join", took[0]).AtMost(5).Target(2))
}

// spread measures how long changes take to be in force on all nodes, from the
// moment that a client asks for them.
func spread(t *testing.T, nodes []*nodetest.Node, changes int) []time.Duration {
	t.Helper()
	var took []time.Duration
	for i := range changes {
		by, begun := nodes[i%len(nodes)], time.Now()
		out, err := by.API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{
			Name: "a.yaml", Text: fmt.Sprintf("kind: channel\nname: pace\nspec: {method: GET, path: /pace/%d, service: signalbox.echo}\n", i),
		}}}))
		if err != nil {
			t.Fatal(err)
		}
		slowest := make([]time.Duration, len(nodes))
		var wg sync.WaitGroup
		for k, n := range nodes {
			wg.Go(func() {
				tick := time.NewTicker(time.Millisecond)
				defer tick.Stop()
				for n.Health().Revision < out.Revision {
					if time.Since(begun) > testkit.Patience {
						t.Errorf("%s has not reached revision %d", n.Name, out.Revision)
						return
					}
					<-tick.C
				}
				slowest[k] = time.Since(begun)
			})
		}
		wg.Wait()
		took = append(took, slices.Max(slowest))
	}
	slices.Sort(took)
	return took
}

// paceCluster starts size nodes with one ODB.
func paceCluster(t *testing.T, size int, deaf bool) []*nodetest.Node {
	t.Helper()
	nodes := []*nodetest.Node{nodetest.Start(t, nodetest.Options{Settings: quick, Deaf: deaf})}
	token := nodes[0].JoinToken(joinapi.CreateJoinToken{Uses: size - 1})
	for i := range size - 1 {
		dir := filepath.Join(t.TempDir(), fmt.Sprint(i))
		values := map[string]string{"name": fmt.Sprintf("n%d", i), "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
		if _, err := joining.Join(t.Context(), joining.Config{Dir: dir, Values: values, Token: token.Token}); err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, nodetest.Start(t, nodetest.Options{Dir: dir, Deaf: deaf}))
	}
	kittest.AwaitMembers(t, nodes...)
	return nodes
}

// Changes reach another node by polling when every hint is lost.
func TestChangesSpreadWithoutHints(t *testing.T) {
	t.Parallel()
	spread(t, paceCluster(t, 2, true), 2)
}

// A node polls the ODB once a second, so only hints let it follow more changes, one at a
// time, than there were polls.
func TestChangesSpreadByHint(t *testing.T) {
	t.Parallel()
	nodes := paceCluster(t, 2, false)
	begun, followed := time.Now(), 0
	testkit.Eventually(t, "the second node follows more changes than polling allows", func() bool {
		nodes[0].Apply(channelNamed(fmt.Sprint("change", followed)))
		testkit.Eventually(t, "the second node has the change", func() bool { return nodes[1].Health().Revision >= nodes[0].Health().Revision })
		followed++
		return followed > int(time.Since(begun)/time.Second)+5
	})
}

// A change reaches five nodes by hint, and by looking when every hint is lost.
func TestPaceOfChanges(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	for name, tc := range map[string]struct {
		deaf     bool
		changes  int
		p50, p99 time.Duration // generous: this machine does other things too
		wanted   time.Duration
	}{
		"by hint": {false, 60, 600 * time.Millisecond, 3 * time.Second, 300 * time.Millisecond}, // by poll p50 is a second
		"by poll": {true, 4, 4 * time.Second, 5 * time.Second, 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			took := spread(t, paceCluster(t, 5, tc.deaf), tc.changes)
			p50, p99 := took[len(took)/2], took[len(took)*99/100]
			testkit.Within(t, "a change reaches five nodes, p50", p50, tc.p50)
			testkit.Report(t, testkit.Took("a change reaches five nodes, p99", p99).AtMost(tc.p99.Seconds()).Target(tc.wanted.Seconds()))
			if tc.deaf && p50 < 50*time.Millisecond {
				t.Errorf("p50 is %s: hints were not lost", p50)
			}
		})
	}
}
