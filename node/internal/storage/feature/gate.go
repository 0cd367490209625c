package feature

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// Store is the part of the ODB that a gate reads.
type Store interface {
	odb.Marks
	// ListMembers returns the nodes of the cluster, including removed ones.
	ListMembers(ctx context.Context) ([]odb.Member, error)
}

// Gate checks that all members of a cluster, running or not, support a feature. All fields
// but OnTrial are required.
type Gate struct {
	ID        string // of this node, which is not checked unless OnTrial is set
	Store     Store
	View      func(id string) (member.View, bool) // looks up a node by its ID
	Witnesses func() ([]replica.Witness, error)   // a Conflict means that the ODB is not replicated
	// OnTrial is true while an upgrade of this node can still be rolled back. The gate then assumes that this
	// node supports only the features that its previous binary announced.
	OnTrial bool
}

// Announce records this node's features in the ODB. It does nothing while an upgrade of this node can still
// be rolled back ([Gate.OnTrial]).
func (g Gate) Announce(ctx context.Context) error {
	if g.OnTrial {
		return nil
	}
	return Announce(ctx, g.Store, g.ID)
}

// Admit returns an Invalid error, naming the members to upgrade, if changes use a feature
// that a member lacks. Changes within the baseline cost no ODB access.
//
// It must run before the changes reach the ODB. An older replica would reject a change that
// the others apply, and an older node would stop serving the definition.
func (g Gate) Admit(ctx context.Context, changes []odb.Change) error {
	return g.check(ctx, featuresUsedBy(changes))
}

// Require is like [Gate.Admit], for an operation that needs one capability. The error refers to the
// operation as usedBy.
func (g Gate) Require(ctx context.Context, capability, usedBy string) error {
	return g.check(ctx, usage{capability: usedBy})
}

// RequireRetryable is like [Gate.Require], for work that is retried automatically. It returns an Unavailable
// error while the features of a member are not known yet.
func (g Gate) RequireRetryable(ctx context.Context, capability, usedBy string) error {
	peers, err := g.peers(ctx)
	if err != nil {
		return fmt.Errorf("check which features the cluster supports: %w", err)
	}
	for _, p := range peers {
		if why := p.pendingReason(); why != "" {
			return odb.Errorf(odb.Unavailable, "check features", "", "%s %s", p.displayName, why)
		}
	}
	return checkPeers(peers, usage{capability: usedBy})
}

// AdmitRole is like [Gate.Admit], for the role of an account or token.
func (g Gate) AdmitRole(ctx context.Context, role odb.Role) error {
	if role != odb.Support {
		return nil
	}
	return g.Require(ctx, supportRole, "the account or token")
}

// AdmitSecondFactor is like [Gate.Admit], for enabling or requiring the second factor of an account.
func (g Gate) AdmitSecondFactor(ctx context.Context) error {
	return g.Require(ctx, secondFactor, "the account")
}

// AdmitScheduledMute is like [Gate.Admit], for a mute of alerts that starts later.
func (g Gate) AdmitScheduledMute(ctx context.Context) error {
	return g.Require(ctx, scheduledMute, "the request")
}

// AdmitIntegrations is like [Gate.Admit], for deploying or pausing an integration. Its level says what an older
// node would ignore or fail to load: 1 is the listed order, 2 the blocks of [builderLevelTwo], and 3 this release's code.
func (g Gate) AdmitIntegrations(ctx context.Context, level int) error {
	switch level {
	case 0:
		return g.Require(ctx, integrations, "the request")
	case 1:
		return g.Require(ctx, listedOrder, "the integration")
	case 2:
		return g.Require(ctx, builderLevelTwo, "the integration")
	}
	return g.Require(ctx, SafeDefaults, "the integration")
}

// AdmitWorkflows is like [Gate.Admit], for deploying a package with workflows. An older node cannot load one
// that declares its signals.
func (g Gate) AdmitWorkflows(ctx context.Context, declaresSignals bool) error {
	if declaresSignals {
		return g.Require(ctx, WorkflowPatterns, "the package")
	}
	return g.Require(ctx, Workflows, "the package")
}

// AdmitComparison is like [Gate.Admit], for comparing the replicas of a replicated ODB.
func (g Gate) AdmitComparison(ctx context.Context) error {
	return g.Require(ctx, ReplicaComparison, "the request")
}

// check returns an error if another member lacks one of the used features, or if a member's
// features are not known yet.
func (g Gate) check(ctx context.Context, used usage) error {
	if len(used) == 0 {
		return nil
	}
	peers, err := g.peers(ctx)
	if err != nil {
		return fmt.Errorf("check which features the cluster supports: %w", err)
	}
	return checkPeers(peers, used)
}

// checkPeers is [Gate.check] for peers that have already been read.
func checkPeers(peers []peer, used usage) error {
	var faults odb.Faults
	for _, name := range used.names() {
		var lacking []string
		for _, p := range peers {
			if p.pendingReason() == "" && !slices.Contains(p.featureHashes, featureHash(name)) {
				lacking = append(lacking, p.displayName)
			}
		}
		if len(lacking) > 0 {
			faults.Add("", "%s uses %s, which is not supported by %s; finish upgrading the cluster (or remove members that are permanently gone), then try again",
				used[name], name, strings.Join(lacking, ", "))
		}
	}
	for _, p := range peers {
		if why := p.pendingReason(); why != "" {
			first := used.names()[0]
			faults.Add("", "%s uses %s, which every member must support, but %s %s", used[first], first, p.displayName, why)
		}
	}
	return faults.Err("", "")
}

// peer describes the feature support of another node or of a witness.
type peer struct {
	id, displayName string
	featureHashes   []string
	legacy          bool // its release announces no features, so any recorded ones are stale
	unstarted       bool // it has joined the cluster but has not started yet
	starting        bool // it is expected to announce its features: its release does so, or it just joined
}

// startupGracePeriod is the time that a newly joined node has to announce its features. After that, the node
// is assumed to run an old release.
const startupGracePeriod = 2 * time.Minute

// processStart is when this process started. Only nodes that joined after that time get the
// [startupGracePeriod]. A node that joined earlier may look new only because this node has restarted.
var processStart = time.Now()

// pendingReason returns why a member's features are not known yet, with advice for the operator. It
// returns "" if the features are known.
func (p peer) pendingReason() string {
	switch {
	case p.legacy || len(p.featureHashes) > 0:
		return ""
	case p.unstarted:
		return "has joined and has not started yet; try again when it is up, or remove it if it is permanently gone"
	case p.starting:
		return "is starting and has not announced its features yet; try again when it is up"
	}
	return ""
}

// peers returns the other nodes and the witnesses, with the features that they have announced.
func (g Gate) peers(ctx context.Context) ([]peer, error) {
	nodes, err := g.Store.ListMembers(ctx)
	if err != nil {
		return nil, err
	}
	witnesses, err := g.Witnesses()
	if err != nil && odb.KindOf(err) != odb.Conflict {
		return nil, err
	}
	var all []peer
	for _, n := range nodes {
		if n.ID == g.ID && !g.OnTrial || !n.Removed.IsZero() {
			continue
		}
		v, _ := g.View(n.ID)
		p := peer{id: n.ID, displayName: "node " + n.Name, legacy: v.Instance != "" && !v.Meta.Features}
		p.unstarted = v.Instance == "" && n.Control == ""
		p.starting = v.Meta.Features || n.Joined.After(processStart) && time.Since(n.Joined) < startupGracePeriod
		all = append(all, p)
	}
	for _, w := range witnesses {
		all = append(all, peer{id: w.ID, displayName: "witness " + w.Name})
	}
	for i, p := range all {
		if p.legacy {
			continue
		}
		text, err := announcedFeatureHashes(ctx, g.Store, p.id)
		if err != nil {
			return nil, err
		}
		all[i].featureHashes = strings.Fields(text)
	}
	return all, nil
}
