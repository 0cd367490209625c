package level

import (
	"context"
	"fmt"
	"strings"

	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// Store is the part of the ODB that a gate reads.
type Store interface {
	odb.Marks
	// ListMembers returns the nodes of the cluster, including removed ones.
	ListMembers(ctx context.Context) ([]odb.Member, error)
}

// Gate checks that all members of a cluster, running or not, have announced this release.
type Gate struct {
	ID        string // of this node, which is not checked unless OnTrial is set
	Store     Store
	Witnesses func() ([]replica.Witness, error) // a Conflict means that the ODB is not replicated
	// OnTrial is true while an upgrade of this node can still be rolled back. The node then retains the level
	// that its previous binary announced.
	OnTrial bool
}

// Announce records this node's level in the ODB, unless it is on trial.
func (g Gate) Announce(ctx context.Context) error {
	if g.OnTrial {
		return nil
	}
	return Announce(ctx, g.Store, g.ID)
}

// Admit returns an Invalid error, naming the members to upgrade, if changes use a feature that the previous
// release lacks and the upgrade is not complete. Changes within the baseline cost no ODB access.
//
// It must run before the changes reach the ODB. An older replica would reject a change that
// the others apply, and an older node would stop serving the definition.
func (g Gate) Admit(ctx context.Context, changes []odb.Change) error {
	return g.check(ctx, featuresUsedBy(changes))
}

// RequireUpgraded returns an Invalid error, naming the members to upgrade, unless the upgrade is complete. The
// error refers to the caller's operation as usedBy.
func (g Gate) RequireUpgraded(ctx context.Context, usedBy string) error {
	return g.check(ctx, usage{newFeature: usedBy})
}

func (g Gate) check(ctx context.Context, used usage) error {
	if len(used) == 0 {
		return nil
	}
	older, joining, err := g.awaited(ctx)
	if err != nil {
		return fmt.Errorf("check whether every member is upgraded: %w", err)
	}
	var faults odb.Faults
	names := used.names()
	if len(older) > 0 {
		for _, name := range names {
			faults.Add("", "%s uses %s, which is not supported by %s; finish upgrading the cluster (or remove members that are permanently gone), then try again",
				used[name], name, strings.Join(older, ", "))
		}
	}
	for _, node := range joining {
		faults.Add("", "%s uses %s, which every member must support, but %s has joined and has not started yet; try again when it is up, or remove it if it is permanently gone",
			used[names[0]], names[0], node)
	}
	return faults.Err("", "")
}

// awaited names the members that have not announced this release. The joining ones are nodes whose release is not
// known yet.
func (g Gate) awaited(ctx context.Context) (older, joining []string, err error) {
	nodes, err := g.Store.ListMembers(ctx)
	if err != nil {
		return nil, nil, err
	}
	witnesses, err := g.Witnesses()
	if err != nil && odb.KindOf(err) != odb.Conflict {
		return nil, nil, err
	}
	for _, n := range nodes {
		if n.ID == g.ID && !g.OnTrial || !n.Removed.IsZero() {
			continue
		}
		mark, err := smallstate.MoreFeatures.For(n.ID).Read(ctx, g.Store)
		switch {
		case err != nil:
			return nil, nil, err
		case isUpgraded(mark.Value):
		case mark.Value == "" && n.ID != g.ID && !release.LevelOf(n.Version).Unsupported(): // the first releases have no mark
			joining = append(joining, "node "+n.Name)
		default:
			older = append(older, "node "+n.Name)
		}
	}
	for _, w := range witnesses {
		mark, err := smallstate.MoreFeatures.For(w.ID).Read(ctx, g.Store)
		if err != nil {
			return nil, nil, err
		}
		if !isUpgraded(mark.Value) {
			older = append(older, "witness "+w.Name)
		}
	}
	return older, joining, nil
}
