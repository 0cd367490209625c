package health

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// failoverTime is how long a restart or upgrade can explain an unavailable ODB, Redis or channel.
const failoverTime = 30 * time.Second

func (a absence) work() string {
	if a.Upgrade {
		return "upgrade"
	}
	return "restart"
}

func (a absence) describe() string {
	if a.Signal {
		return fmt.Sprintf("Node %s was shut down and may be restarting.", a.Node)
	}
	if a.Upgrade {
		return fmt.Sprintf("Node %s is being upgraded.", a.Node)
	}
	return fmt.Sprintf("Node %s is restarting.", a.Node)
}

// isAbsent reports whether a node's restart or upgrade is on schedule.
func (e *evaluation) isAbsent(node string) bool { return e.now.Before(e.absences[node].Until) }

// limitShutdowns ignores a stop by a signal after its grace period, or if the cluster no longer serves.
func (e *evaluation) limitShutdowns() {
	serves := (e.group == nil || e.group.Majority) && slices.ContainsFunc(e.nodes, func(n nodeReport) bool {
		return n.State == cluster.Up && n.Rotation == odb.Online && (len(n.Roles) == 0 || slices.Contains(n.Roles, config.RoleServer))
	})
	maps.DeleteFunc(e.absences, func(name string, a absence) bool { return a.Signal && (!serves || !e.isAbsent(name)) })
}

// observeAbsence reports a node that has announced a restart or upgrade. It returns false if that
// does not explain the node's state.
func (e *evaluation) observeAbsence(n nodeReport) bool {
	a, up := e.absences[n.Name], n.State == cluster.Up
	o := observe(healthapi.ConditionNodeDrained, kindNode, n.Name, "")
	if !up {
		o = nodeDown(n)
	}
	switch {
	case up && n.Rotation == odb.Draining && slices.Contains(e.drained, n.Name):
		a = absence{Node: n.Name}
		o.Message, o.Planned, o.minor, o.NoAlert = a.describe(), a.work(), true, true
	case a.Until.IsZero(), up && a.Returned, a.Signal && (up || n.Rotation != odb.Online):
		return false
	case e.isAbsent(n.Name):
		o.Message, o.Planned, o.minor, o.NoAlert = a.describe(), a.work(), true, true
	case up, a.Returned, n.Since.After(a.Until), n.Rotation == odb.Maintenance:
		return false
	default: // even if it was drained for the restart
		o.Message, o.minor, o.NoAlert = fmt.Sprintf("Node %s has not returned from its %s.", n.Name, a.work()), false, false
	}
	e.add(o)
	return true
}

// isUnseen reports whether n may only seem unresponsive, because this node is restarting.
func (e *evaluation) isUnseen(n nodeReport) bool {
	for _, self := range e.nodes {
		if self.Local {
			return e.isAbsent(self.Name) && n.State == cluster.Unknown && n.Heard.IsZero() && e.now.Sub(n.Since) < startGrace
		}
	}
	return false
}

// mayBeFailover reports whether a restart can make the ODB or Redis unavailable on the given nodes.
// It does not affect the other nodes' connections to a server.
func (e *evaluation) mayBeFailover(part *statusapi.Part, nodes []string) bool {
	for _, name := range nodes {
		if !e.isAbsent(name) && part.Kind != odb.Replicated && part.Kind != "embedded" {
			return false
		}
	}
	return part.State != "read-only" && part.State != "behind"
}

// attributeToAbsence makes a recent finding a warning while a node restarts. The gap prevents an
// alert that is already open from being reported as recovered.
func (e *evaluation) attributeToAbsence(f *healthapi.Finding) {
	var cause absence
	for _, n := range e.nodes {
		if a := e.absences[n.Name]; a.Until.After(cause.Until) {
			cause = a
		}
	}
	since := instant.Earliest(instant.Earliest(e.before.Since[memoryKey(*f)], f.Since), e.now)
	if !e.isAbsent(cause.Node) || e.now.Sub(since) >= failoverTime {
		return
	}
	f.Severity, f.NoAlert, f.Planned, f.Message = healthapi.HealthWarning, true, cause.work(), f.Message+" "+cause.describe()
	e.skipObject(f.Kind+"/"+f.Name, "the "+cause.work()+" of node "+cause.Node+" is in progress", f.Condition)
}
