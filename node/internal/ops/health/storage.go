package health

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

const day = 24 * time.Hour

// worstPart merges the nodes' reports of the ODB or Redis. It returns nil if that is up on all.
func (e *evaluation) worstPart(of func(report) *statusapi.Part) (part *statusapi.Part, nodes []string) {
	for _, n := range e.nodes {
		if p := of(n.report); p != nil {
			nodes = append(nodes, n.Name)
			if part == nil || p.Since.Before(part.Since) {
				part = p
			}
		}
	}
	return part, nodes
}

func (e *evaluation) observeODB() {
	o := observe(healthapi.ConditionODB, kindCluster, e.cluster, "")
	part, nodes := e.worstPart(func(r report) *statusapi.Part { return r.ODB })
	switch {
	case part == nil:
		e.observeReplicas()
		return
	case e.group != nil && e.group.AwaitingLeader:
		o.Message, o.Detail, o.Since = "The ODB has no leader.", quorumAdvice(e.group), part.Since
		o.Cause = base.NewCause(base.CauseODBNoQuorum)
	case e.group != nil && !e.group.Majority:
		o.Message, o.Detail, o.Since = "The ODB has no quorum.", quorumAdvice(e.group), part.Since
		o.Cause = base.NewCause(base.CauseODBNoQuorum)
	default:
		state := cmp.Or(map[string]string{"behind": "older than the running configuration", "read-only": "read-only"}[part.State], "unavailable")
		o.Message, o.Detail, o.Since = fmt.Sprintf("The ODB is %s%s.", state, e.onNodes(nodes)), part.Error, part.Since
		o.Cause = part.Cause
	}
	if part.State == "behind" {
		o.Cause = base.NewCause(base.CauseODBBehind)
	}
	o.transient = e.mayBeFailover(part, nodes)
	e.add(o)
	e.odbDown = e.holds(o.Condition, o.Kind, o.Name)
}

// quorumAdvice distinguishes replicas that run but have stopped, as on a full disk, from missing ones.
func quorumAdvice(group *placementapi.ODBGroup) string {
	var advice []string
	if i := slices.IndexFunc(group.Members, func(m placementapi.ODBMember) bool { return m.Stopped != "" }); i >= 0 {
		advice = append(advice, fmt.Sprintf("the replica on %s has stopped: %s", group.Members[i].Name, group.Members[i].Error))
	}
	if group.AwaitingLeader {
		advice = append(advice, "a majority of the voters responds")
	}
	if len(advice) == 0 || slices.ContainsFunc(group.Members, func(m placementapi.ODBMember) bool { return !m.Answers }) {
		advice = append(advice, "start the missing replicas")
	}
	return strings.Join(append(advice, "see signalbox odb group"), "; ")
}

// observeReplicas reports an impaired replica, unless its node is already reported as down.
func (e *evaluation) observeReplicas() {
	if e.group == nil {
		return
	}
	i := slices.IndexFunc(e.group.Members, func(m placementapi.ODBMember) bool {
		return m.Stopped != "" || m.Witness && !m.Answers
	})
	if i < 0 {
		return
	}
	m := e.group.Members[i]
	o := observe(healthapi.ConditionODB, kindCluster, e.cluster, fmt.Sprintf("The ODB replica on %s has stopped.", m.Name))
	if !m.Answers {
		o.Message = fmt.Sprintf("The ODB witness %s is not responding.", m.Name)
	}
	o.Detail, o.minor = m.Error, true
	o.Cause = base.NewCause(base.CauseReplicaStopped)
	if e.group.Spare == 0 {
		o.Message += " One more failure would lose quorum."
	}
	e.add(o)
}

// redisStartGrace is how long after a node's start its embedded Redis may wait for the lease and load its data.
const redisStartGrace = 20 * time.Second

// isStarting reports whether an unavailable Redis may only be starting with its node.
func isStarting(redis *statusapi.Part, uptime time.Duration) bool {
	return redis.Kind == "embedded" && uptime < redisStartGrace
}

func (e *evaluation) observeRedis() {
	part, nodes := e.worstPart(func(r report) *statusapi.Part { return r.Redis })
	if part == nil {
		return
	}
	o := observe(healthapi.ConditionRedis, kindCluster, e.cluster, fmt.Sprintf("Redis is unavailable%s.", e.onNodes(nodes)))
	o.Since, o.Detail, o.transient = part.Since, strings.TrimLeft(strings.TrimPrefix(part.Error, "Redis is unavailable"), ": "), e.mayBeFailover(part, nodes)
	if part.Kind == "embedded" { // it needs a lease, and its time can be that of the node's start
		o.explained, o.Since = e.odbDown, time.Time{}
	}
	e.add(o)
}

func (e *evaluation) observeBackup() {
	if !e.ledger.backupKnown {
		e.skip(odbUnreadable, healthapi.ConditionBackupAge)
	} else if !e.ledger.backupDue.IsZero() {
		e.add(backupAge(e.cluster, e.ledger.backupDue, e.ledger.backedUp, e.now))
	}
}

// backupAge measures from the last backup, or from the creation of a cluster that has none.
func backupAge(cluster string, from time.Time, backedUp bool, now time.Time) observation {
	days := float64(now.Sub(from)) / float64(day)
	o := observe(healthapi.ConditionBackupAge, kindCluster, cluster, "The cluster has never been backed up.")
	if backedUp {
		o.Message = fmt.Sprintf("The last backup is %s old.", plural(int64(days), "day"))
	}
	o.Value = math.Floor(days*1e6) / 1e6
	o.crossed = func(threshold float64) time.Time { return from.Add(time.Duration(threshold * float64(day))) }
	return o
}

func plural(n int64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
