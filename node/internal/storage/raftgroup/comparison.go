package raftgroup

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/shellword"
)

// Comparison returns what this node's replica knows about differences between the replicas, or nil if they
// have never been compared. It performs no I/O.
func (g *Group) Comparison() *placementapi.ODBComparison {
	o := g.currentReplica()
	if o == nil {
		return nil
	}
	return g.describe(o, o.comparer.Verdict())
}

// CheckNotOutvoted returns a Conflict if this node's replica differs from the majority's. It performs no I/O.
func (g *Group) CheckNotOutvoted() error {
	if o := g.currentReplica(); o != nil && o.comparer.Verdict().Outvoted(g.cfg.ID) {
		return odb.Errorf(odb.Conflict, "read ODB", "", "%w", comparison.ErrOutvoted)
	}
	return nil
}

// describe converts a verdict to the API type.
func (g *Group) describe(o *openReplica, v comparison.Verdict) *placementapi.ODBComparison {
	if v.At.IsZero() {
		return nil
	}
	shown := &placementapi.ODBComparison{At: v.At.UTC(), Differences: []placementapi.ODBDifference{}}
	for _, d := range v.Differences {
		shown.Differences = append(shown.Differences, placementapi.ODBDifference{Node: g.memberName(o, d.Member), Tables: d.Tables, Outvoted: d.Outvoted})
	}
	for _, id := range v.Missing {
		shown.Missing = append(shown.Missing, g.memberName(o, id))
	}
	slices.SortFunc(shown.Differences, func(a, b placementapi.ODBDifference) int { return cmp.Compare(a.Node, b.Node) })
	slices.Sort(shown.Missing)
	return shown
}

// memberName returns the name of a node or witness, or its ID if the name is unknown.
func (g *Group) memberName(o *openReplica, id string) string {
	members, _ := o.Members() //nolint:errcheck // a stopped replica lists no witnesses
	for _, m := range members {
		if w, ok := replica.WitnessAt(m.Address); ok && m.ID == id {
			return w.Name
		}
	}
	return g.nodeName(id)
}

// compare compares the replicas now.
func (g *Group) compare(ctx context.Context, o *openReplica) (comparison.Verdict, error) {
	label, _, err := o.releases(ctx)
	if err != nil {
		return comparison.Verdict{}, err
	}
	return o.comparer.Compare(ctx, label)
}

// releases returns a label that changes with the group's members and the nodes' releases, and reports
// whether all nodes run the same release.
func (o *openReplica) releases(ctx context.Context) (label string, uniform bool, err error) {
	nodes, err := o.ListMembers(ctx)
	if err != nil {
		return "", false, err
	}
	replicas, err := o.Members()
	if err != nil {
		return "", false, err
	}
	versions := map[string]bool{}
	var lines []string
	for _, r := range replicas {
		line := r.ID
		if i := slices.IndexFunc(nodes, func(m odb.Member) bool { return m.ID == r.ID }); i >= 0 {
			line += " " + nodes[i].Version
			versions[nodes[i].Version] = true
		}
		lines = append(lines, line)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(lines, "\n")))), len(versions) == 1, nil
}

// CheckReplicas implements databaseadmin.Replicas.
func (g *Group) CheckReplicas(ctx context.Context, report *odb.CheckReport) {
	const check = "comparison"
	o := g.currentReplica()
	if o == nil {
		return
	}
	members, err := o.Members()
	if err == nil && len(members) < 2 {
		return
	}
	_, err = g.compare(ctx, o)
	if err != nil {
		report.Add(check, odb.FindingWarning, "the replicas were not compared: "+err.Error(), "check again when every member is upgraded and the ODB has a quorum")
	}
	known := g.Comparison() // without a new comparison, the differences from earlier ones
	if known == nil {
		return
	}
	for _, d := range known.Differences {
		tables := strings.Join(d.Tables, ", ")
		if d.Outvoted {
			report.Add(check, odb.FindingFault, fmt.Sprintf("the replica on %s differs from the majority in %s", d.Node, tables), "signalbox odb repair "+shellword.Quote(d.Node))
		} else {
			report.Add(check, odb.FindingFault, fmt.Sprintf("the replica on %s differs from others in %s", d.Node, tables), NoMajorityAdvice)
		}
	}
	switch {
	case err != nil:
	case len(known.Missing) > 0:
		report.Add(check, odb.FindingWarning, "these replicas were not compared: "+strings.Join(known.Missing, ", "), "check again when they are running and in sync; the leader's log has the reason")
	case len(known.Differences) == 0:
		report.Add(check, odb.FindingOK, fmt.Sprintf("all %d replicas are equal", len(members)), "")
	}
}

// NoMajorityAdvice says what to do about a difference if no majority of the replicas is equal.
const NoMajorityAdvice = "no majority of the replicas is equal; start any missing members and check again, or decide which nodes are wrong, remove them and add them again with an empty data directory"
