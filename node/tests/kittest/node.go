package kittest

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// Define creates or replaces one definition.
func Define(tb testing.TB, n *nodetest.Node, kind, name string, spec any) {
	tb.Helper()
	n.Apply(JSON(tb, map[string]any{"kind": kind, "name": name, "spec": spec}))
}

// WantInvoke calls a service, and fails the test unless its result or error contains want.
func WantInvoke(tb testing.TB, api *client.Client, service, input, want string) {
	tb.Helper()
	response, err := api.Invoke(tb.Context(), service, []byte(input), "")
	if got := fmt.Sprintf("%s %v", response.Body, err); !strings.Contains(got, want) {
		tb.Errorf("%s(%s): got %s, want %s", service, input, got, want)
	}
}

// AwaitMembers waits until every node sees all of the nodes as up.
func AwaitMembers(tb testing.TB, nodes ...*nodetest.Node) {
	tb.Helper()
	testkit.Succeeds(tb, func() error {
		for _, n := range nodes {
			if h := n.Health(); h.Up != len(nodes) {
				return fmt.Errorf("%s reports %s", n.Name, h)
			}
		}
		return nil
	})
}

// AwaitProblem waits until the node reports a problem that contains part.
func AwaitProblem(tb testing.TB, n *nodetest.Node, part string) {
	tb.Helper()
	testkit.Succeeds(tb, func() error {
		problems, err := n.API.List(tb.Context(), statusapi.ListProblems, wire.None{})
		if !strings.Contains(fmt.Sprint(problems), part) {
			return fmt.Errorf("want %q among %v: %w", part, problems, err)
		}
		return nil
	})
}
