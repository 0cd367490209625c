package clusterview

import (
	"cmp"
	"context"
	"slices"

	"signalbox.internal/lb"
	"signalbox.internal/node/wire/nodeapi"
)

// Balancing is what the balancer of a node tells.
type Balancing interface {
	Backends() []lb.Figures
	Stats() lb.Stats
	Running() []lb.Record
}

// balancing is how one node spreads requests.
type balancing struct {
	Backends []nodeapi.Backend `json:"backends"`
	Queued   int64             `json:"queued"`
	Refused  map[string]int64  `json:"refused"`
}

func (c *Cluster) ownBalancing(context.Context) balancing {
	s := c.cfg.Balancer.Stats()
	out := balancing{Queued: s.Queued, Refused: s.Refused}
	for _, f := range c.cfg.Balancer.Backends() {
		out.Backends = append(out.Backends, c.backendOf(f))
	}
	return out
}

func (c *Cluster) backendOf(f lb.Figures) nodeapi.Backend {
	name := f.Name
	if f.Local {
		name = c.cfg.Self.Name
	}
	return nodeapi.Backend{
		Name: name, By: c.cfg.Self.Name, State: string(f.State), Since: f.Since, Why: f.Why, Weight: f.Weight, InFlight: f.InFlight,
		Requests: f.Requests, PerSecond: f.PerSecond, Errors: f.Errors, Retries: f.Retries, Ejections: f.Ejections,
		P50MS: milliseconds(f.P50), P95MS: milliseconds(f.P95), P99MS: milliseconds(f.P99),
		CheckedAt: f.Check.At, CheckMS: milliseconds(f.Check.Took), CheckError: f.Check.Error,
	}
}

// Balancer tells how requests are spread over the nodes.
func (c *Cluster) Balancer(ctx context.Context) nodeapi.Balancer {
	all, coverage := gather(ctx, c.cfg.Nodes, "/balancer", c.ownBalancing)
	out := nodeapi.Balancer{Nodes: []nodeapi.Backend{}, Views: []nodeapi.Backend{}, Refused: map[string]int64{}, Coverage: coverage}
	for _, one := range all {
		out.Queued += one.Queued
		for code, n := range one.Refused {
			if n > 0 {
				out.Refused[code] += n
			}
		}
		out.Views = append(out.Views, one.Backends...)
	}
	slices.SortStableFunc(out.Views, func(a, b nodeapi.Backend) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.By, b.By)) })
	for rest := out.Views; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Name == rest[0].Name {
			n++
		}
		out.Nodes = append(out.Nodes, together(rest[:n]))
		rest = rest[n:]
	}
	return out
}

// together makes one of what several nodes see of a node. It knows best how it is and what
// it has done, the others whether it answers them.
func together(views []nodeapi.Backend) nodeapi.Backend {
	own := slices.IndexFunc(views, func(v nodeapi.Backend) bool { return v.By == v.Name })
	out := nodeapi.Backend{Name: views[0].Name, State: views[0].State, Since: views[0].Since, Weight: views[0].Weight}
	if own >= 0 {
		out = views[own]
		out.By = ""
	}
	for i, v := range views {
		if i == own {
			continue
		}
		out.Errors += v.Errors
		out.Retries += v.Retries
		out.Ejections += v.Ejections
		if own < 0 {
			out.InFlight += v.InFlight
			out.Requests += v.Requests
			out.PerSecond += v.PerSecond
			out.P50MS, out.P95MS, out.P99MS = max(out.P50MS, v.P50MS), max(out.P95MS, v.P95MS), max(out.P99MS, v.P99MS)
		}
		if v.CheckedAt.After(out.CheckedAt) {
			out.CheckedAt, out.CheckMS, out.CheckError = v.CheckedAt, v.CheckMS, v.CheckError
		}
	}
	if out.Why == "" {
		out.Why = whyOf(views)
	}
	return out
}

// whyOf returns why a node gets fewer requests, and who says so where not all others do.
func whyOf(views []nodeapi.Backend) string {
	others := slices.DeleteFunc(slices.Clone(views), func(v nodeapi.Backend) bool { return v.By == v.Name })
	first := slices.IndexFunc(others, func(v nodeapi.Backend) bool { return v.Why != "" })
	if first < 0 {
		return ""
	}
	one := others[first]
	if slices.ContainsFunc(others, func(v nodeapi.Backend) bool { return v.Why != one.Why }) {
		return one.By + ": " + one.Why
	}
	return one.Why
}
