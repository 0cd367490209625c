package raftgroup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/replica/comparison"
)

// opForceRecovery is the operation name in errors from [Group.ForceRecovery].
const opForceRecovery = "rescue ODB"

var errRemovedHost = odb.Errorf(odb.Conflict, opForceRecovery, "", "this node was removed from the cluster and cannot start again; rescue a current member, or restore a backup")

// NewerReplicaError reports that a rescue must run on another node.
type NewerReplicaError struct {
	Nodes []string // names of the nodes with the newest replica; never empty
}

// Error implements error.
func (e *NewerReplicaError) Error() string {
	return strings.Join(e.Nodes, " or ") + " has newer changes than this node; rescue the ODB there"
}

// ForceRecovery implements "odb rescue". It recovers the ODB from this node's replica after the quorum
// is permanently lost, by making the replica the only member of the group ([replica.Store.Alone]). A dry
// run only reports the outcome. It returns a Conflict if a majority of the voters responds, or if a
// reachable node has newer changes.
func (g *Group) ForceRecovery(ctx context.Context, dryRun bool) (placementapi.RescuedODB, error) {
	o := g.currentReplica()
	if o == nil {
		return placementapi.RescuedODB{}, odb.Errorf(odb.NotFound, opForceRecovery, "", "this cluster does not use a replicated ODB, or this node cannot open its replica; see the node's status for the cause")
	}
	if !dryRun {
		g.rescuing.Lock()
		defer g.rescuing.Unlock()
	}
	outvoted := outvotedRisk(o.comparer.Verdict(), g.cfg.ID) // a rescue discards the verdict
	result, err := forceRecoveryFrom(ctx, o.Store, g.cfg.ID, g.nodeName, dryRun)
	result.Risks = append(outvoted, result.Risks...)
	g.view.mu.Lock()
	defer g.view.mu.Unlock()
	g.view.replica = nil // the cached view shows the old membership
	return result, err
}

// RescueFunc edits the state of a replica that is being rescued; see [replica.Config.OnRecovery].
type RescueFunc = func(ctx context.Context, db interface {
	odb.Store
	odb.Durable
}) error

// StoppedRescue is the argument of [ForceRecoveryStopped].
type StoppedRescue struct {
	Dir      string // the data directory
	DSN      string
	DryRun   bool
	OnRescue RescueFunc // as in [Config]; may be nil
	Log      *slog.Logger
}

// ForceRecoveryStopped is [Group.ForceRecovery] for a stopped node. It cannot check whether the
// other nodes are reachable.
func ForceRecoveryStopped(ctx context.Context, cfg StoppedRescue) (result placementapi.RescuedODB, err error) {
	parsed, err := odb.ParseDSN(cfg.DSN)
	if err != nil {
		return result, err
	}
	if parsed.Kind != odb.Replicated {
		return result, odb.Errorf(odb.NotFound, opForceRecovery, "", "this cluster does not use a replicated ODB")
	}
	identity, err := cluster.OpenIdentity(filepath.Join(cfg.Dir, datadir.Keys))
	if err != nil {
		return result, err
	}
	if recordedRemoval(cfg.Dir, identity.ID()) != nil {
		return result, errRemovedHost
	}
	var comparer comparison.Replica
	ctx = comparison.WithReceiver(ctx, func(r comparison.Replica) { comparer = r })
	s, err := replica.OpenStopped(ctx, replica.Config{ID: identity.ID(), Folder: ReplicaDir(cfg.Dir, parsed.Group), OnRecovery: cfg.OnRescue, Log: cfg.Log})
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, s.Close()) }() //nolint:contextcheck // closing has no context
	names := map[string]string{}
	all, err := s.Known(ctx)
	for _, m := range all {
		names[m.ID] = m.Name
		if m.ID == identity.ID() && !m.Removed.IsZero() {
			return result, errRemovedHost
		}
	}
	if err != nil {
		return result, err
	}
	outvoted := outvotedRisk(comparer.Verdict(), identity.ID())
	result, err = forceRecoveryFrom(ctx, s, identity.ID(), func(id string) string { return cmp.Or(names[id], id) }, cfg.DryRun)
	result.Risks = append(outvoted, result.Risks...)
	return result, err
}

// checkQuorumLost returns why the member selfID must not force a recovery of its group, or nil.
func checkQuorumLost(status replica.Standing, selfID string) error {
	isOtherVoter := func(m replica.Condition) bool { return m.Voter && m.ID != selfID }
	switch {
	case len(status.Members) == 1 && status.Members[0].Stopped != replica.StopNone:
		return fmt.Errorf("this node has no usable replica: %s", status.Members[0].Error)
	case status.Majority || !slices.ContainsFunc(status.Members, isOtherVoter): // a single voter is about to elect itself
		return errors.New("the ODB has a quorum, so no rescue is needed")
	case majorityResponds(status.Members):
		return errors.New("a majority of the voters responds, so no rescue is needed; see signalbox odb group")
	}
	return nil
}

// forceRecoveryFrom implements [Group.ForceRecovery] and [ForceRecoveryStopped] on the replica s, whose
// member ID is selfID. nodeName maps a member ID to a display name.
func forceRecoveryFrom(ctx context.Context, s *replica.Store, selfID string, nodeName func(id string) string, dryRun bool) (placementapi.RescuedODB, error) {
	status := s.Standing(ctx)
	result := placementapi.RescuedODB{Node: nodeName(selfID), Lost: []string{}, Follow: []string{}}
	if err := checkQuorumLost(status, selfID); err != nil {
		return result, odb.Errorf(odb.Conflict, opForceRecovery, result.Node, "%w", err)
	}
	displayName := func(m replica.Condition) string {
		if w, ok := replica.WitnessAt(m.Address); ok {
			return w.Name
		}
		return nodeName(m.ID)
	}
	var newer []string
	behind := false
	for _, m := range status.Members {
		switch {
		case m.ID == selfID:
			result.Newest, behind = m.Newest, !m.Fullest
		case !m.Answers:
			result.Lost = append(result.Lost, displayName(m))
		default:
			result.Follow = append(result.Follow, displayName(m))
			if _, witness := replica.WitnessAt(m.Address); m.Fullest && !witness {
				newer = append(newer, displayName(m))
			}
		}
	}
	slices.Sort(result.Lost)
	slices.Sort(result.Follow)
	slices.Sort(newer)
	if behind && len(newer) > 0 {
		return result, odb.Errorf(odb.Conflict, opForceRecovery, result.Node, "%w", &NewerReplicaError{newer})
	}
	risks := rescueRisks(status.Members, selfID)
	result.Risks = withPausedRuns(ctx, s, risks)
	if dryRun {
		return result, nil
	}
	marks, _ := s.ForkMarks(ctx) //nolint:errcheck // without them, a returning host only yields more dead letters
	var err error
	if result.Saved, err = s.Alone(ctx, selfID); err != nil {
		return result, err
	}
	result.Risks = withPausedRuns(ctx, s, risks) // the recovery has applied the rest of the log
	for name, value := range marks {
		err = errors.Join(err, s.SetMark(ctx, name, value))
	}
	for _, m := range status.Members { // syncMembers adds the nodes again
		if _, ok := replica.WitnessAt(m.Address); ok {
			err = errors.Join(err, s.Add(ctx, m.ID, m.Address))
		}
	}
	return result, err
}
