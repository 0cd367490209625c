package clusterview

import (
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/wire/nodeapi"
)

// Topology shows the nodes and the ways between them: each node is asked what it measures.
func (c *Cluster) Topology(ctx context.Context) nodeapi.Topology {
	all := c.hellos(ctx)
	names := map[string]string{}
	for _, r := range all {
		names[r.Node.ID] = r.Node.Name
	}
	t := nodeapi.Topology{At: time.Now().UTC(), Nodes: c.describeAll(all), Links: []nodeapi.Link{}, Missing: []string{}}
	hears := map[string]map[string]bool{} // name to names
	for _, r := range all {
		if r.Err != nil {
			if r.Node.State != cluster.Down && r.Node.Control != "" { // one that never ran has no address
				t.Missing = append(t.Missing, r.Node.Name)
			}
			continue
		}
		heard := map[string]bool{}
		hears[r.Node.Name] = heard
		for _, id := range r.Answer.Hears {
			heard[names[id]] = true
		}
		for _, l := range r.Answer.Links {
			if to, known := names[l.ID]; known {
				t.Links = append(t.Links, link(r.Node.Name, to, l))
			}
		}
	}
	t.Parts = parts(hears)
	t.Split = len(t.Parts) > 1 || len(t.Missing) > 0
	return t
}

func link(from, to string, l cluster.Link) nodeapi.Link {
	out := nodeapi.Link{
		From: from, To: to, RTTMS: milliseconds(l.RTT), Loss: l.Loss, SkewMS: milliseconds(l.Skew), TCPOnly: l.TCPOnly, Silent: l.Silent,
	}
	if !l.Answer.IsZero() {
		at := l.Answer.UTC()
		out.Answer = &at
	}
	return out
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// parts groups the nodes that answered by who hears whom, both ways.
func parts(hears map[string]map[string]bool) [][]string {
	out := [][]string{}
	seen := map[string]bool{}
	for name := range hears {
		if seen[name] {
			continue
		}
		var part []string
		todo := []string{name}
		for len(todo) > 0 {
			next := todo[0]
			todo = todo[1:]
			if seen[next] {
				continue
			}
			seen[next] = true
			part = append(part, next)
			for other := range hears {
				if hears[next][other] && hears[other][next] {
					todo = append(todo, other)
				}
			}
		}
		slices.Sort(part)
		out = append(out, part)
	}
	slices.SortFunc(out, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	return out
}
