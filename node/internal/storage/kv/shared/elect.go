package shared

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
)

const (
	// recentSyncWindow is how recently a replica must have been in sync with the previous primary to count as
	// having all of its writes.
	recentSyncWindow = 10 * time.Second
	// waitForNewer is how long a node waits before it acquires the free lease if another node has a more
	// up-to-date replica. waitForSilent is how long it waits if another node does not report its replication
	// position.
	waitForNewer, waitForSilent = 10 * time.Second, 5 * time.Second
	// positionTimeout is how long a node has to report its position.
	positionTimeout = 500 * time.Millisecond
)

// replicaStatus is what a node reports about its replica.
type replicaStatus struct {
	embedded.Position
	isPrimary        bool
	syncedSinceStart bool // it has been the primary or a follower at some time since it started
}

// election holds the inputs from which a node decides whether to acquire the free lease and become
// the primary.
type election struct {
	inSyncRecord
	self     peer.Reply[replicaStatus]
	others   []peer.Reply[replicaStatus]
	freeFor  time.Duration // how long the lease has been free
	followed bool          // this node was in sync with the last primary within recentSyncWindow
}

// shouldAcquire reports whether this node should acquire the primary's lease, which has been free
// for the given duration. It also stores the in-sync record on which the decision was based, and the
// nodes that block the election.
func (s *Shared) shouldAcquire(freeFor time.Duration) bool {
	var missing []string
	defer func() { s.awaited.Store(&missing) }()
	if s.hasActivePromise() {
		return false
	}
	last, err := s.readInSyncRecord(context.Background(), s.elector.Seen().Term)
	if err != nil {
		s.log.Warn("this node cannot take over the embedded Redis now", "error", err)
		return false
	}
	if s.cfg.Data.DiskFull() && len(last.Members) > 1 && freeFor < waitForSilent {
		return false // another member may have space
	}
	s.electionRecord = last
	e := election{inSyncRecord: last, freeFor: freeFor, followed: time.Since(time.Unix(0, s.lastInSync.Load())) < recentSyncWindow}
	for _, r := range s.replicaStatuses(context.Background()) {
		if r.Node.Local {
			e.self = r
		} else {
			e.others = append(e.others, r)
		}
	}
	acquire, missing := e.decide()
	return acquire
}

// decide reports whether this node should take over as the primary. If unreachable nodes block the election,
// awaited lists their names; they must come back or be removed from the cluster.
func (e election) decide() (takeOver bool, awaited []string) {
	if slices.ContainsFunc(e.others, func(r peer.Reply[replicaStatus]) bool { return r.Answer.isPrimary }) {
		return false, nil
	}
	member := slices.Contains(e.Members, e.self.Node.ID)
	members := slices.DeleteFunc(slices.Clone(e.others), func(r peer.Reply[replicaStatus]) bool { return !slices.Contains(e.Members, r.Node.ID) })
	switch {
	case !member && len(members) == 0:
		return e.decideAmong(e.others, false) // there is no set, or its members were removed
	case (!member || hasLostLog(e.self)) && !slices.ContainsFunc(members, func(r peer.Reply[replicaStatus]) bool { return !hasLostLog(r) }):
		return e.decideAfterDataLoss()
	case member:
		return e.decideAmong(members, true)
	}
	for _, r := range members {
		if r.Err == nil {
			return false, nil
		}
		awaited = append(awaited, r.Node.Name)
	}
	return false, awaited
}

// hasLostLog reports whether a node's status shows that it has restarted with a damaged or missing
// log file.
func hasLostLog(r peer.Reply[replicaStatus]) bool {
	return r.Err == nil && !r.Answer.syncedSinceStart && r.Answer.Term == 0
}

// decideAfterDataLoss is [election.decide] for the case that every member of the in-sync set has
// lost its log file. A node outside the set may then have more data, so the node with the most
// writes takes over. Terms are ignored, because a damaged file has no term.
func (e election) decideAfterDataLoss() (takeOver bool, awaited []string) {
	takeOver = true
	for _, r := range e.others {
		if r.Err != nil {
			awaited = append(awaited, r.Node.Name)
		} else if r.Answer.Number > e.self.Answer.Number {
			takeOver = false
		}
	}
	return takeOver && len(awaited) == 0, awaited
}

// decideAmong is the part of [election.decide] that compares this node's replica with those of the other
// candidates for primary. amongInSync is true if the candidates are the other members of the in-sync set, and
// false if they are all other nodes.
func (e election) decideAmong(candidates []peer.Reply[replicaStatus], amongInSync bool) (takeOver bool, awaited []string) {
	local := e.self.Answer
	// A member that has not restarted has every confirmed write. After a restart it may lack the
	// last second, or much more if its file is damaged, missing or old, or if it has only just joined.
	complete := amongInSync && local.syncedSinceStart
	doubtful := !local.syncedSinceStart && (amongInSync && local.Term < e.Term || local.Position == embedded.Position{})
	silent := false
	for _, r := range candidates {
		switch {
		case r.Err != nil && doubtful && (amongInSync || r.Node.Joined.Before(e.self.Node.Joined)):
			awaited = append(awaited, r.Node.Name)
		case r.Err != nil:
			silent = silent || r.Node.State != cluster.Down && !r.Node.Joining
		case r.Answer.After(local.Position) && (e.freeFor < waitForNewer || doubtful || amongInSync && !complete):
			return false, nil
		case r.Answer.Position == local.Position && r.Answer.syncedSinceStart && !local.syncedSinceStart && e.freeFor < waitForNewer:
			return false, nil // files of earlier versions can have gaps that their position does not show
		}
	}
	return len(awaited) == 0 && (!silent || complete || e.followed || e.freeFor >= waitForSilent), awaited
}

// replicaStatuses queries the status of every node's replica.
func (s *Shared) replicaStatuses(ctx context.Context) []peer.Reply[replicaStatus] {
	ctx, cancel := context.WithTimeout(ctx, positionTimeout)
	defer cancel()
	return peer.Each(ctx, s.cfg.Nodes, func(context.Context) (replicaStatus, error) {
		return replicaStatus{Position: s.cfg.Data.Position(), syncedSinceStart: s.syncedSinceStart.Load()}, nil
	}, s.fetchStatus)
}

// fetchStatus queries the status of another node's replica.
func (s *Shared) fetchStatus(ctx context.Context, v member.View) (p replicaStatus, err error) {
	conn, err := s.dial(ctx, v)
	if err != nil {
		return p, err
	}
	defer conn.Close() //nolint:errcheck // the reply has been read
	reply, err := remote.RoundTrip(ctx, conn, cmdPosition, inSyncFlag)
	if err != nil {
		return p, err
	}
	numbers, _ := reply.([]any)
	if len(numbers) < 4 {
		return p, errors.New("it did not report its replication position")
	}
	p.Term, _ = numbers[0].(int64)
	p.Number, _ = numbers[1].(int64)
	p.isPrimary, p.syncedSinceStart = numbers[2] == int64(1), numbers[3] == int64(1)
	return p, nil
}

// statusReply builds the reply to another node's [Shared.fetchStatus] request: the term, the sequence number,
// whether this node is the primary, and syncedSinceStart.
func (s *Shared) statusReply() []any {
	p, flag := s.cfg.Data.Position(), map[bool]int64{true: 1}
	return []any{p.Term, p.Number, flag[s.IsPrimary()], flag[s.syncedSinceStart.Load()]}
}
