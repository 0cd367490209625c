package start

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/joining"
)

// listenFor is how long announcements are awaited: nodes answer within a second.
const listenFor = 2 * time.Second

// discover returns whom to ask: who has the address, else the one cluster that
// announces itself, else the one that the user chooses.
func (a *app) discover(ctx context.Context, address string) (joining.Found, error) {
	if address != "" {
		if _, port, err := net.SplitHostPort(address); err != nil || port == "" {
			return joining.Found{}, command.Usagef("invalid --address %q: must be HOST:PORT, such as 10.0.0.5:8183", address)
		}
	}
	if address != "" {
		return joining.Found{Control: []string{address}}, nil
	}
	a.Note("Searching for clusters on the local network …")
	found, err := joining.Discover(ctx, joining.DiscoverConfig{For: listenFor, Port: a.Env.DiscoveryPort, Log: command.NewLogger(a.Env.Stderr, "warn", "text")})
	if err != nil {
		return joining.Found{}, err
	}
	clusters := byCluster(found)
	if len(clusters) > 0 {
		a.showFound(found)
	}
	switch len(clusters) {
	case 0:
		return joining.Found{}, command.Failf(command.ExitNotFound, "no clusters found on the local network").
			Trying("signalbox join --discover --address HOST:8183, or join with a token from signalbox token create")
	case 1:
		return clusters[0], ctx.Err()
	}
	return a.choose(clusters)
}

// byCluster joins the nodes of each cluster: all their addresses are tried.
func byCluster(found []joining.Found) []joining.Found {
	var out []joining.Found
	for _, f := range found {
		i := slices.IndexFunc(out, func(o joining.Found) bool { return o.CA == f.CA })
		if i < 0 {
			out = append(out, joining.Found{Cluster: f.Cluster, CA: f.CA})
			i = len(out) - 1
		}
		out[i].Control = append(out[i].Control, f.Control...)
	}
	return out
}

// showFound lists what announced itself, on stderr: the result is the node.
func (a *app) showFound(found []joining.Found) {
	var rows [][]screen.Cell
	for _, f := range found {
		rows = append(rows, screen.Row(f.Cluster, f.Node, strings.Join(f.Control, ", "), f.CA))
	}
	a.Err.Line("")
	a.Err.Table([]string{"CLUSTER", "NODE", "ADDRESS", "CERTIFICATE AUTHORITY (SHA-256)"}, rows)
	a.Err.Line("")
}

// choose asks on a terminal which of several clusters is meant.
func (a *app) choose(clusters []joining.Found) (joining.Found, error) {
	if !command.IsTerminal(a.Env.Stdin) {
		return joining.Found{}, command.Failf(command.ExitConflict, "found %s on the local network", screen.Plural(len(clusters), "cluster")).
			Trying("select one with signalbox join --discover --address HOST:PORT")
	}
	for i, c := range clusters {
		a.Err.Line("  %d  %s at %s, CA %.16s…", i+1, screen.Clean(c.Cluster), screen.Clean(c.Control[0]), c.CA)
	}
	a.Err.Write(fmt.Sprintf("Select a cluster [1-%d]: ", len(clusters)))
	answer, err := bufio.NewReader(a.Env.Stdin).ReadString('\n')
	if err != nil {
		return joining.Found{}, fmt.Errorf("read answer: %w", err)
	}
	n, err := strconv.Atoi(strings.TrimSpace(answer))
	if err != nil || n < 1 || n > len(clusters) {
		return joining.Found{}, command.Failf(command.ExitFailed, "cancelled: expected a number from 1 to %d", len(clusters))
	}
	return clusters[n-1], nil
}
