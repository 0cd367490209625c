package rolling

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// mostNodes is the most nodes of one rolling restart.
const mostNodes = 200

// Plan says what a restart of nodes, by name or id, would do; of all when none is given.
func (r *Restarts) Plan(ctx context.Context, names []string) (restartapi.RestartPlan, error) {
	busy, err := inProgress(ctx, r.cfg.Store)
	if err != nil {
		return restartapi.RestartPlan{}, err
	}
	t := r.cfg.Cluster.Topology(ctx)
	todo, err := choose(t.Nodes, names)
	if err != nil {
		return restartapi.RestartPlan{}, err
	}
	p := restartapi.RestartPlan{Possible: true, Nodes: []restartapi.RestartStep{}, Checks: checks(busy, t, todo, r.handsOver(t))}
	for _, c := range p.Checks {
		p.Possible = p.Possible && (c.OK || !c.Blocks)
	}
	for _, n := range todo {
		p.Nodes = append(p.Nodes, restartapi.RestartStep{
			Name: n.Name, ID: n.ID, State: restartapi.StepWaiting, Since: t.At, Rotation: n.Rotation, Before: n.Started, Started: n.Started,
			Revision: n.Revision, InFlight: n.InFlight,
		})
	}
	return p, nil
}

// checks looks at what speaks against a restart of todo.
func checks(busy string, t nodeapi.Topology, todo []nodeapi.Node, handover bool) []restartapi.RestartCheck {
	var split string
	if len(t.Parts) > 1 {
		split = "the cluster is partitioned: some nodes cannot reach each other"
	}
	silent := func(n nodeapi.Node) bool { return !answers(n) }
	byHand := func(n nodeapi.Node) bool { return answers(n) && !n.Supervised }
	notUp := func(n nodeapi.Node) bool { return n.State != "up" }
	notOnline := func(n nodeapi.Node) bool { return !isOnline(n.Rotation) }
	interrupts := func(n nodeapi.Node) bool { return !handover && irreplaceable(t.Nodes)(n) }
	blocks, warns := true, false
	return []restartapi.RestartCheck{
		check("idle", blocks, busy),
		check("answers", blocks, describeMatching(todo, silent, "does not respond")),
		check("supervised", blocks, describeMatching(todo, byHand, "was started manually, so nothing would restart it")),
		check("up", warns, describeMatching(t.Nodes, notUp, "is not up")),
		check("level", warns, describeMatching(t.Nodes, notLevel(t.Nodes), "is not at the latest revision")),
		check("whole", warns, split),
		check("spare", warns, describeMatching(todo, interrupts, "is the only node that accepts requests: clients get no response while it restarts")),
		check("rotation", warns, describeMatching(todo, notOnline, "is not online and will keep that state after its restart")),
	}
}

func check(id string, blocks bool, text string) restartapi.RestartCheck {
	return restartapi.RestartCheck{ID: id, OK: text == "", Blocks: blocks, Text: text}
}

// choose returns the nodes to restart, the one that answers last: it drives until its
// own turn.
func choose(all []nodeapi.Node, names []string) ([]nodeapi.Node, error) {
	const op = "plan restart"
	var out []nodeapi.Node
	for _, name := range names {
		if !slices.ContainsFunc(all, func(n nodeapi.Node) bool { return n.Name == name || n.ID == name }) {
			return nil, odb.Errorf(odb.NotFound, op, name, "no such node")
		}
	}
	for _, n := range all {
		if len(names) == 0 || slices.Contains(names, n.Name) || slices.Contains(names, n.ID) {
			out = append(out, n)
		}
	}
	if len(out) > mostNodes {
		return nil, odb.Errorf(odb.Invalid, op, "", "%d nodes exceed the limit of %d per rolling restart; specify which nodes to restart", len(out), mostNodes)
	}
	turn := map[bool]int{false: 0, true: 1} // by whether it is this node
	slices.SortStableFunc(out, func(a, b nodeapi.Node) int { return cmp.Compare(turn[a.Local], turn[b.Local]) })
	return out, nil
}

// describeMatching says of which nodes something is true; empty for none.
func describeMatching(nodes []nodeapi.Node, is func(nodeapi.Node) bool, what string) string {
	var out []string
	for _, n := range nodes {
		if is(n) {
			out = append(out, n.Name+" "+what)
		}
	}
	return strings.Join(out, "; ")
}

// notLevel reports whether a node that answers runs an older revision than another.
func notLevel(nodes []nodeapi.Node) func(nodeapi.Node) bool {
	var newest int64
	for _, n := range nodes {
		newest = max(newest, n.Revision)
	}
	return func(n nodeapi.Node) bool { return answers(n) && n.Revision < newest }
}

// irreplaceable reports whether a node takes requests and no other does.
func irreplaceable(all []nodeapi.Node) func(nodeapi.Node) bool {
	return func(n nodeapi.Node) bool {
		standsIn := func(o nodeapi.Node) bool { return o.ID != n.ID && o.Ready && isOnline(o.Rotation) && isServer(o) }
		return isOnline(n.Rotation) && isServer(n) && !slices.ContainsFunc(all, standsIn)
	}
}

// isServer reports whether a node answers requests itself.
func isServer(n nodeapi.Node) bool { return len(n.Roles) == 0 || slices.Contains(n.Roles, "server") }
