package tests_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/timeseriesapi"
)

// Every request to three nodes is counted once, although Redis freezes and dies and nodes
// restart. Nodes write to Redis at each full minute and when they stop; what they have
// written cannot be read during the outage, so requests sent during it use their own channel.
func TestFiguresWithoutRedis(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	server := testservers.Redis(t, "--appendonly", "yes", "--appendfsync", "always")
	first := nodetest.Start(t, nodetest.Options{})
	first.Deploy("hello", nodetest.Hello)
	first.Apply(nodetest.HelloAt("/before") + "---\n" + nodetest.HelloAt("/during") +
		"---\nkind: redis\nname: main\nspec: {addresses: ['" + server.Address() + "'], connect_timeout: 2s}\n")
	join := func(name string) *nodetest.Node {
		t.Helper()
		return nodetest.Join(t, name, first.JoinToken(joinapi.CreateJoinToken{}).Token, map[string]string{"control": testkit.Address(t), "gossip": testkit.Address(t)})
	}
	second, third := join("second"), join("third")
	begun := time.Now().Add(-time.Minute)
	send := func(n *nodetest.Node, path string, times int) {
		t.Helper()
		for range times {
			if got := n.Do("POST", path, `{"name":"Ala"}`); got.Status != 200 {
				t.Fatalf("it answered %d %s", got.Status, got.Body)
			}
		}
	}
	counted := func(n *nodetest.Node, scope, name string, want int64) (warning string) {
		t.Helper()
		testkit.Succeeds(t, func() error {
			got, err := n.API.Figures(t.Context(), timeseriesapi.FiguresQuery{Scope: scope, Name: name, From: begun, Points: 10})
			if err == nil && (got.All.Count != want || got.All.Failed != 0 || got.All.BytesIn == 0) {
				err = fmt.Errorf("%s %q: want %d requests, got %+v", scope, name, want, got)
			}
			warning = got.Warning
			return err
		})
		return warning
	}
	countedInAllScopes := func(n *nodetest.Node, want int64) {
		t.Helper()
		for _, scope := range []string{"service", "channel", "node"} {
			counted(n, scope, "", want)
		}
	}
	stop := func(n *nodetest.Node) {
		t.Helper()
		if err := n.Stop(); err != nil {
			t.Fatal(err)
		}
	}
	send(first, "/before", 20)
	send(second, "/before", 11)
	send(third, "/before", 7)
	stop(third) // writes its requests to Redis
	third = nodetest.Start(t, nodetest.Options{Dir: third.Dir})
	countedInAllScopes(second, 38)

	server.Freeze()
	send(second, "/during", 5)
	stop(second)
	server.Kill()
	second = nodetest.Start(t, nodetest.Options{Dir: second.Dir})
	send(second, "/during", 3)
	send(third, "/during", 2)
	if warning := counted(third, "channel", "during", 10); !strings.Contains(warning, "Redis") {
		t.Errorf("the warning %q does not mention the Redis outage", warning)
	}
	server.Start()
	countedInAllScopes(first, 48)
}
