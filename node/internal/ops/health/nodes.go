package health

import (
	"fmt"
	"math"
	"strings"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// The kinds of objects that are not definitions.
const (
	kindNode    = "node"
	kindCluster = "cluster"
)

// returnGrace is how long the last observations of a node that is down can hold alerts open.
const returnGrace = time.Minute

// joinGrace is how long a node may take from joining the cluster to its first start.
const joinGrace = time.Hour

func (e *evaluation) observeNodes() {
	for _, n := range e.nodes {
		if n.Joining {
			e.observeJoining(n)
			continue
		}
		switch {
		case e.observeAbsence(n):
		case e.isUnseen(n):
			e.skipObject(kindNode+"/"+n.Name, n.Why, healthapi.ConditionNodeDown)
		case n.State != cluster.Up:
			e.add(nodeDown(n))
		case n.Rotation == odb.Maintenance:
			e.add(observe(healthapi.ConditionNodeDrained, kindNode, n.Name, fmt.Sprintf("Node %s is in maintenance.", n.Name)))
		case n.Rotation == odb.Draining:
			e.add(observe(healthapi.ConditionNodeDrained, kindNode, n.Name, fmt.Sprintf("Node %s is drained and accepts no new work.", n.Name)))
		}
		if !n.reported {
			e.skipNode(n)
		} else if n.Disk.Total() > 0 {
			used := percent(n.Disk.Used, n.Disk.Total())
			o := observe(healthapi.ConditionDisk, kindNode, n.Name, fmt.Sprintf("The disk of node %s is %.0f%% full.", n.Name, math.Floor(used)))
			o.Value, o.Detail = used, fmt.Sprintf("%.1f GiB free", float64(n.Disk.Free)/(1<<30))
			e.add(o)
		}
	}
}

// observeJoining warns about a node that was never started. It has served nothing, so its absence
// is no outage and leaves no condition unchecked.
func (e *evaluation) observeJoining(n nodeReport) {
	if due := n.Joined.Add(joinGrace); e.now.After(due) {
		o := nodeDown(n)
		o.Message, o.Since, o.minor = fmt.Sprintf("Node %s has joined the cluster but was never started.", n.Name), due, true
		o.Cause = base.NewCause(base.CauseNodeNeverStarted)
		e.add(o)
	}
}

// nodeDown describes a node that is not up. Stopping a node that is out of rotation is planned work.
func nodeDown(n nodeReport) observation {
	state := "is down"
	if n.State != cluster.Down {
		state = "is not responding"
	}
	o := observe(healthapi.ConditionNodeDown, kindNode, n.Name, fmt.Sprintf("Node %s %s.", n.Name, state))
	o.Since, o.Detail = n.Since, n.Why
	if n.Rotation == odb.Maintenance || n.Rotation == odb.Draining {
		o.minor, o.NoAlert = true, true
	}
	return o
}

// skipNode notes what a node without a report might have contributed. A node that is down must
// not delay the recovery of conditions that it had no part in, and delays that of connections and
// channels only for [returnGrace], because the other nodes observe them too.
func (e *evaluation) skipNode(n nodeReport) {
	reason := n.whyNoReport()
	e.skipObject(kindNode+"/"+n.Name, reason, healthapi.ConditionDisk)
	if n.State != cluster.Up && n.State != cluster.Down { // it may still be running; see [WhyUncheckedAlert]
		e.skipObject(kindNode+"/"+n.Name, reason, healthapi.ConditionConnectionDown)
	}
	switch {
	case n.State != cluster.Up && e.now.Sub(n.Since) > returnGrace:
	case n.State != cluster.Up && n.previous != nil:
		e.skip(reason, n.previous.conditions()...)
	case n.State == cluster.Down:
		e.skip(reason, healthapi.ConditionCertificate, healthapi.ConditionInactive)
	default:
		e.skip(reason, healthapi.ConditionCertificate, healthapi.ConditionInactive, healthapi.ConditionConnectionDown, healthapi.ConditionErrorRate, healthapi.ConditionChannelDown, healthapi.ConditionBacklog)
	}
}

// onNodes returns " on node a" or " on nodes a, b", or nothing if all reporting nodes are named.
func (e *evaluation) onNodes(names []string) string {
	switch {
	case len(names) >= e.reporting():
		return ""
	case len(names) == 1:
		return " on node " + names[0]
	}
	return " on nodes " + strings.Join(names, ", ")
}

func (e *evaluation) reporting() (count int) {
	for _, n := range e.nodes {
		if n.reported {
			count++
		}
	}
	return count
}

// percent is rounded to two decimals.
func percent(part, whole int64) float64 {
	return math.Round(1e4*float64(part)/float64(whole)) / 100
}
