package nodes

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

func newLB(a *app) *cobra.Command {
	show := newLBShow(a)
	return command.Alone(command.Parent(&cobra.Command{
		Use: "lb", Short: "How requests are spread over the nodes, and what became of them",
		Long: `Every node accepts requests for the whole cluster. It handles them itself while it has a
free processor core, and forwards the rest. These commands show how requests are distributed;
without a subcommand, lb runs show. The balancer definition holds the settings.`,
		Example: `  signalbox lb
  signalbox set balancer main policy=least_requests`,
	}, show, newLBSessions(a), newLBErrors(a), newLBWhy(a), newHAProxy(a)), show.RunE)
}

func newLBShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show", Short: "Each node's part of the requests, and why it gets fewer",
		Long: `Shows for each node whether it gets requests and since when, how many it has, had and
failed, and how long they took: half of them, 95 and 99 of 100 stayed below. RATE and times
are of the last half minute to minute, the rest since the node started.

RETRIED requests came to the node after another one had failed them. A node is EJECTED for a
while when it fails requests or is much slower than the others.`,
		Example: `  signalbox lb show
  signalbox lb show -o json | jq '.nodes[] | select(.why) | .name, .why'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			b, err := c.Balancer(ctx)
			if err != nil {
				return fmt.Errorf("look at the balancer: %w", err)
			}
			return a.Show(b, func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, n := range b.Nodes {
					rows = append(rows, screen.Row(
						n.Name, screen.State(n.State), n.Since, n.Weight, n.InFlight, fmt.Sprintf("%.1f/s", n.PerSecond), n.Requests,
						screen.Styled(screen.StyleIf(n.Errors > 0, screen.Red), fmt.Sprint(n.Errors)), n.Retries, n.Ejections,
						screen.Millis(n.P50MS), screen.Millis(n.P95MS), screen.Millis(n.P99MS),
					))
				}
				o.Table([]string{"NODE", "STATE", "SINCE", "WEIGHT", "IN FLIGHT", "RATE", "REQUESTS", "ERRORS", "RETRIED", "EJECTED", "P50", "P95", "P99"}, rows)
				for _, n := range b.Nodes {
					if n.Why != "" {
						o.Line("%s: %s", screen.Clean(n.Name), screen.Clean(n.Why))
					}
				}
				if b.Queued > 0 {
					o.Line("%s for a turn", screen.Plural(b.Queued, "request waits"))
				}
				for _, code := range slices.Sorted(maps.Keys(b.Refused)) {
					o.Line("refused as %s: %d", screen.Clean(code), b.Refused[code])
				}
				lineOfMissing(o, b.Coverage)
			})
		}),
	}
}

// lineOfMissing names the nodes that did not answer.
func lineOfMissing(o *screen.Screen, c client.Coverage) {
	if len(c.Missing) > 0 {
		o.Line("without %s, which did not answer", screen.Clean(strings.Join(c.Missing, ", ")))
	}
}

func newLBSessions(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "sessions", Short: "Requests that have not ended, the oldest first",
		Long: `Lists the requests of clients that have not ended, on all nodes: which node took each, and
which one works on it. One without a node waits for its turn.`,
		Example: `  signalbox lb sessions
  signalbox lb sessions -o json | jq '.items[] | select(.total_ms > 10000)'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			p, err := c.Running(ctx, "")
			if err != nil {
				return fmt.Errorf("list running requests: %w", err)
			}
			return a.Show(p, func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, r := range p.Items {
					rows = append(rows, screen.Row(screen.Millis(r.TotalMS), r.Method, r.Path, r.Client, r.Node, screen.OrDash(r.Backend), r.CID))
				}
				o.Table([]string{"FOR", "METHOD", "PATH", "CLIENT", "TAKEN BY", "NODE", "CORRELATION ID"}, rows)
				lineOfRest(o, p)
			})
		}),
	}
}

// lineOfRest says what a list of requests does not have.
func lineOfRest(o *screen.Screen, p client.RequestRecords) {
	if rest := p.Count - len(p.Items); rest > 0 {
		o.Line("and %d more", rest)
	}
	lineOfMissing(o, p.Coverage)
}

func newLBErrors(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "errors", Short: "The last requests that went wrong, the newest first",
		Long: `Lists the last requests that were refused by the balancer, failed (500 and above), broke
off, needed a second node or a second for their answer to begin, on all nodes. Each node
remembers 500 of them until it restarts.`,
		Example: `  signalbox lb errors
  signalbox lb errors -o json | jq '.items[] | select(.end == "busy") | .client'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			p, err := c.Failed(ctx, "")
			if err != nil {
				return fmt.Errorf("list requests that went wrong: %w", err)
			}
			return a.Show(p, func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, r := range p.Items {
					rows = append(rows, screen.Row(r.Began, r.Method, r.Path, screen.OrDash(statusOf(r)), screen.OrDash(r.Backend), screen.Millis(r.TotalMS), r.CID, r.Why))
				}
				o.Table([]string{"AT", "METHOD", "PATH", "STATUS", "NODE", "TOOK", "CORRELATION ID", "WHY"}, rows)
				lineOfRest(o, p)
			})
		}),
	}
}

// statusOf returns the status of the answer; empty: there was none.
func statusOf(r client.RequestRecord) string {
	if r.Status == 0 {
		return ""
	}
	return fmt.Sprint(r.Status)
}

func newLBWhy(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "why NODE|CORRELATION-ID", Short: "Why a node gets no requests, or what became of one request",
		Long: `With the name of a node: how each node sees it, and why it gets no requests or fewer than its
share. With the correlation id of a request (X-Correlation-Id of its answer): where it was,
for how long, and what went wrong. Requests that went well are in the access log, if the
balancer definition wants it.`,
		Example: `  signalbox lb why box-2
  signalbox lb why 0193d5c2a7f1`,
		Args: command.Args(1, 1, "NODE or CORRELATION-ID"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			b, err := c.Balancer(ctx)
			if err != nil {
				return fmt.Errorf("look at the balancer: %w", err)
			}
			for _, n := range b.Nodes {
				if n.Name == given[0] {
					b.Nodes = []client.Backend{n}
					b.Views = slices.DeleteFunc(b.Views, func(v client.Backend) bool { return v.Name != n.Name })
					return a.Show(b, func(o *screen.Screen) { whyNode(o, n, b) })
				}
			}
			return a.whyRequest(ctx, c, given[0])
		}),
	}
}

func whyNode(o *screen.Screen, n client.Backend, b client.Balancer) {
	switch {
	case n.Why != "":
		o.Line("%s is %s: %s", screen.Clean(n.Name), n.State, screen.Clean(n.Why))
	case n.State != "up":
		o.Line("%s is %s and gets no new requests", screen.Clean(n.Name), n.State)
	default:
		o.Line("%s gets its share of the requests", screen.Clean(n.Name))
	}
	var rows [][]screen.Cell
	for _, v := range b.Views {
		check := "-"
		switch {
		case v.CheckError != "":
			check = v.CheckError
		case !v.CheckedAt.IsZero():
			check = "answered after " + screen.FormatMillis(v.CheckMS)
		}
		rows = append(rows, screen.Row(v.By, screen.State(v.State), v.Since, v.Requests, v.Errors, check, screen.OrDash(v.Why)))
	}
	o.Table([]string{"SEEN BY", "STATE", "SINCE", "REQUESTS", "ERRORS", "LAST CHECK", "WHY"}, rows)
	lineOfMissing(o, b.Coverage)
}

func (a *app) whyRequest(ctx context.Context, c *client.Client, cid string) error {
	p, err := c.Running(ctx, cid)
	if err == nil && len(p.Items) == 0 {
		p, err = c.Failed(ctx, cid)
	}
	if err != nil {
		return fmt.Errorf("look for request %s: %w", screen.Clean(cid), err)
	}
	if len(p.Items) == 0 {
		return command.Failf(command.ExitNotFound, "%s is no node, and no request that runs or went wrong lately has this correlation id: it went well, or is forgotten", screen.Clean(cid)).
			Trying("signalbox lb errors")
	}
	return a.Show(p, func(o *screen.Screen) {
		for _, r := range p.Items {
			end := "has run for " + screen.FormatMillis(r.TotalMS)
			if r.End != "" {
				end = fmt.Sprintf("ended after %s with %s", screen.FormatMillis(r.TotalMS), cmp.Or(statusOf(r), "no answer"))
			}
			o.Line("%s %s %s", r.Method, screen.Clean(r.Path), end)
			o.Facts(
				[2]string{"Why", screen.OrDash(r.Why)}, [2]string{"Client", r.Client}, [2]string{"Taken by", r.Node}, [2]string{"Node", screen.OrDash(r.Backend)},
				[2]string{"At", screen.LocalTime(r.Began)}, [2]string{"Handed over after", screen.FormatMillis(r.QueueMS)},
				[2]string{"Answer after", screen.FormatMillis(r.FirstByteMS)}, [2]string{"Nodes before", fmt.Sprint(r.Retries)},
			)
		}
		lineOfMissing(o, p.Coverage)
	})
}
