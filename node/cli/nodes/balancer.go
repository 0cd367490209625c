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
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

func newLB(a *app) *cobra.Command {
	show := newLBShow(a)
	return command.Alone(command.Parent(&cobra.Command{
		Use: "lb", Short: "Inspect load balancing across the nodes",
		Long: `Every node accepts requests for the whole cluster. It handles them itself while it has a
free processor core, and forwards the rest. These commands show how requests are distributed;
without a subcommand, lb runs show. The balancer definition holds the settings.`,
		Example: `  signalbox lb
  signalbox set balancer main policy=least_requests`,
	}, show, newLBSessions(a), newLBErrors(a), newLBWhy(a), newHAProxy(a)), show.RunE)
}

func newLBShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show", Short: "Show each node's share of requests, errors and latency",
		Long: `Shows each node's load balancing state, request counts and latency percentiles
(P50, P95, P99). RATE and latency cover the last 30 to 60 seconds; the counters
are totals since the node started.

RETRIED counts requests that the node received after they failed on another
node. EJECTED counts how often the node was temporarily excluded for failing
requests or being much slower than the others.`,
		Example: `  signalbox lb show
  signalbox lb show -o json | jq '.nodes[] | select(.why) | .name, .why'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			b, err := c.Call(ctx, nodeapi.GetBalancer, wire.None{})
			if err != nil {
				return fmt.Errorf("get load balancer status: %w", err)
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
					o.Line("%s queued", screen.Plural(b.Queued, "request"))
				}
				for _, code := range slices.Sorted(maps.Keys(b.Refused)) {
					o.Line("rejected as %s: %d", screen.Clean(code), b.Refused[code])
				}
				lineOfMissing(o, b.Coverage)
			})
		}),
	}
}

// lineOfMissing names the nodes that did not answer.
func lineOfMissing(o *screen.Screen, c api.Coverage) {
	if len(c.Missing) > 0 {
		o.Line("results are incomplete: no response from %s", screen.Clean(strings.Join(c.Missing, ", ")))
	}
}

func newLBSessions(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "sessions", Short: "List in-flight requests, oldest first",
		Long: `Lists the client requests in flight on all nodes, with the node that received
each request and the node that is processing it. A request without a processing
node is queued.`,
		Example: `  signalbox lb sessions
  signalbox lb sessions -o json | jq '.items[] | select(.total_ms > 10000)'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			p, err := c.Call(ctx, nodeapi.RunningRequests, nodeapi.RequestsInput{})
			if err != nil {
				return fmt.Errorf("list running requests: %w", err)
			}
			return a.Show(p, func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, r := range p.Items {
					rows = append(rows, screen.Row(screen.Millis(r.TotalMS), r.Method, r.Path, r.Client, r.Node, screen.OrDash(r.Backend), r.CID))
				}
				o.Table([]string{"AGE", "METHOD", "PATH", "CLIENT", "RECEIVED BY", "NODE", "CORRELATION ID"}, rows)
				lineOfRest(o, p)
			})
		}),
	}
}

// lineOfRest says what a list of requests does not have.
func lineOfRest(o *screen.Screen, p nodeapi.RequestRecords) {
	if rest := p.Count - len(p.Items); rest > 0 {
		o.Line("and %d more", rest)
	}
	lineOfMissing(o, p.Coverage)
}

func newLBErrors(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "errors", Short: "List recent failed and slow requests, newest first",
		Long: `Lists recent requests on all nodes that the load balancer rejected, or that
failed (status 500 or above), were aborted, were retried on another node, or
took a second or more to start responding. Each node keeps the last 500 in
memory until it restarts.`,
		Example: `  signalbox lb errors
  signalbox lb errors -o json | jq '.items[] | select(.end == "busy") | .client'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			p, err := c.Call(ctx, nodeapi.FailedRequests, nodeapi.RequestsInput{})
			if err != nil {
				return fmt.Errorf("list failed requests: %w", err)
			}
			return a.Show(p, func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, r := range p.Items {
					rows = append(rows, screen.Row(r.Began, r.Method, r.Path, screen.OrDash(statusOf(r)), screen.OrDash(r.Backend), screen.Millis(r.TotalMS), r.CID, r.Why))
				}
				o.Table([]string{"TIME", "METHOD", "PATH", "STATUS", "NODE", "DURATION", "CORRELATION ID", "REASON"}, rows)
				lineOfRest(o, p)
			})
		}),
	}
}

// statusOf returns the status of the answer; empty: there was none.
func statusOf(r api.RequestRecord) string {
	if r.Status == 0 {
		return ""
	}
	return fmt.Sprint(r.Status)
}

func newLBWhy(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "why NODE|CORRELATION-ID", Short: "Explain a node's share of traffic or a request's outcome",
		Long: `With a node name, shows how every node sees that node and why it receives no
requests or less than its share.

With a correlation ID (the X-Correlation-Id response header), shows where the
request was processed, how long it took and what went wrong. Successful requests
appear only in the access log, if it is enabled in the balancer definition.`,
		Example: `  signalbox lb why node-2
  signalbox lb why 0193d5c2a7f1`,
		Args: command.Args(1, 1, "NODE or CORRELATION-ID"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			b, err := c.Call(ctx, nodeapi.GetBalancer, wire.None{})
			if err != nil {
				return fmt.Errorf("get load balancer status: %w", err)
			}
			for _, n := range b.Nodes {
				if n.Name == given[0] {
					b.Nodes = []nodeapi.Backend{n}
					b.Views = slices.DeleteFunc(b.Views, func(v nodeapi.Backend) bool { return v.Name != n.Name })
					return a.Show(b, func(o *screen.Screen) { whyNode(o, n, b) })
				}
			}
			return a.whyRequest(ctx, c, given[0])
		}),
	}
}

func whyNode(o *screen.Screen, n nodeapi.Backend, b nodeapi.Balancer) {
	switch {
	case n.Why != "":
		o.Line("%s is %s: %s", screen.Clean(n.Name), n.State, screen.Clean(n.Why))
	case n.State != "up":
		o.Line("%s is %s and receives no new requests", screen.Clean(n.Name), n.State)
	default:
		o.Line("%s receives its full share of requests", screen.Clean(n.Name))
	}
	var rows [][]screen.Cell
	for _, v := range b.Views {
		check := "-"
		switch {
		case v.CheckError != "":
			check = v.CheckError
		case !v.CheckedAt.IsZero():
			check = "responded in " + screen.FormatMillis(v.CheckMS)
		}
		rows = append(rows, screen.Row(v.By, screen.State(v.State), v.Since, v.Requests, v.Errors, check, screen.OrDash(v.Why)))
	}
	o.Table([]string{"SEEN BY", "STATE", "SINCE", "REQUESTS", "ERRORS", "LAST CHECK", "REASON"}, rows)
	lineOfMissing(o, b.Coverage)
}

func (a *app) whyRequest(ctx context.Context, c *client.Client, cid string) error {
	p, err := c.Call(ctx, nodeapi.RunningRequests, nodeapi.RequestsInput{CID: cid})
	if err == nil && len(p.Items) == 0 {
		p, err = c.Call(ctx, nodeapi.FailedRequests, nodeapi.RequestsInput{CID: cid})
	}
	if err != nil {
		return fmt.Errorf("look up request %s: %w", screen.Clean(cid), err)
	}
	if len(p.Items) == 0 {
		return command.Failf(command.ExitNotFound, "%s matches no node and no in-flight or recently failed request; the request may have succeeded, or its record has expired", screen.Clean(cid)).
			Trying("signalbox lb errors")
	}
	return a.Show(p, func(o *screen.Screen) {
		for _, r := range p.Items {
			end := "has been running for " + screen.FormatMillis(r.TotalMS)
			if r.End != "" {
				end = fmt.Sprintf("finished after %s with %s", screen.FormatMillis(r.TotalMS), cmp.Or(statusOf(r), "no response"))
			}
			o.Line("%s %s %s", r.Method, screen.Clean(r.Path), end)
			o.Facts(
				[2]string{"Reason", screen.OrDash(r.Why)}, [2]string{"Client", r.Client}, [2]string{"Received by", r.Node}, [2]string{"Node", screen.OrDash(r.Backend)},
				[2]string{"Time", screen.LocalTime(r.Began)}, [2]string{"Forwarded after", screen.FormatMillis(r.QueueMS)},
				[2]string{"First byte after", screen.FormatMillis(r.FirstByteMS)}, [2]string{"Retries", fmt.Sprint(r.Retries)},
			)
		}
		lineOfMissing(o, p.Coverage)
	})
}
