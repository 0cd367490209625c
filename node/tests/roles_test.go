package tests_test

import (
	"net/http"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/statusapi"
)

const echoChannel = "kind: channel\nname: echo\nspec: {method: GET, path: /echo, service: signalbox.echo}\n"

// A node without the role server answers no request itself, one without scheduler never leads.
func TestRoles(t *testing.T) {
	t.Parallel()
	for roles, want := range map[string]struct {
		status int
		leads  bool
	}{"scheduler": {http.StatusServiceUnavailable, true}, "server": {http.StatusOK, false}} {
		n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"roles": roles}})
		n.Apply(echoChannel)
		if a := n.Do(http.MethodGet, "/echo", ""); a.Status != want.status {
			t.Errorf("%s: answered %d %s, want %d", roles, a.Status, a.Body, want.status)
		}
		testkit.Eventually(t, "the schedule is known", func() bool {
			s, err := n.API.Call(t.Context(), jobapi.GetSchedule, wire.None{})
			return err == nil && slices.Contains(s.Candidates, "test") == want.leads && (s.Leader == "test") == want.leads
		})
		nodes, err := n.API.List(t.Context(), statusapi.ListNodes, wire.None{})
		if err != nil || len(nodes) != 1 || !nodes[0].Ready || !slices.Contains(nodes[0].Roles, roles) {
			t.Errorf("%s: the node is shown as %+v, %v", roles, nodes, err)
		}
	}
}
