package rolling

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/replica"
)

var noRemoteUpgrade = message.Template{
	Code: "no_remote_upgrade",
	Text: "it has not started yet, or its release has no remote upgrades and must be upgraded on its host",
}

// UpgradeStore is the part of the ODB that the coordinator of an upgrade uses.
type UpgradeStore interface {
	Store
	ListMembers(ctx context.Context) ([]odb.Member, error)
}

// UpgradesConfig connects [Upgrades] to its node. All fields are required.
type UpgradesConfig struct {
	Node      string  // its name
	Member    *Member // of this node
	Store     UpgradeStore
	Topology  func(context.Context) nodeapi.Topology
	Witnesses func() ([]replica.Witness, error) // a Conflict means that the ODB is not replicated
	// Audit records an upgrade that this node has ended.
	Audit func(action, outcome, subject, detail string)
	Log   *slog.Logger
}

// Upgrades starts, shows and aborts cluster upgrades. The node that holds the lease of rolling
// restarts coordinates them.
type Upgrades struct {
	cfg  UpgradesConfig
	wake chan struct{}
}

// NewUpgrades returns the cluster's upgrades.
func NewUpgrades(cfg UpgradesConfig) *Upgrades {
	return &Upgrades{cfg: cfg, wake: make(chan struct{}, 1)}
}

// Run runs the node's [Member], and coordinates an upgrade whenever no other node does, until ctx
// is done.
func (u *Upgrades) Run(ctx context.Context) error {
	var work errgroup.Group
	work.Go(func() error { return u.cfg.Member.run(ctx, u.wakeUp) })
	for {
		select {
		case <-ctx.Done():
			return work.Wait()
		case <-u.wake:
		}
		if err := u.coordinate(ctx); err != nil && ctx.Err() == nil && odb.KindOf(err) != odb.Conflict {
			u.cfg.Log.DebugContext(ctx, "cannot continue cluster upgrade", "error", err)
		}
	}
}

func (u *Upgrades) wakeUp() {
	select {
	case u.wake <- struct{}{}:
	default: // already signaled
	}
}

// State returns the progress of the latest upgrade.
func (u *Upgrades) State(ctx context.Context) (upgradeapi.ClusterUpgrade, error) {
	state, _, err := loadUpgrade(ctx, u.cfg.Store)
	return state.ClusterUpgrade, err
}

// StateWithOutput is [Upgrades.State] with the output of failed binaries, which can contain log lines.
func (u *Upgrades) StateWithOutput(ctx context.Context) (upgradeapi.ClusterUpgrade, error) {
	state, _, err := loadUpgrade(ctx, u.cfg.Store)
	return state.withOutput(), err
}

// Members lists the witnesses and nodes in upgrade order. This node is last, so that it can
// coordinate for as long as possible.
func (u *Upgrades) Members(ctx context.Context) ([]upgradeapi.UpgradeMember, error) {
	nodes, err := u.cfg.Store.ListMembers(ctx)
	if err != nil {
		return nil, err
	}
	witnesses, err := u.cfg.Witnesses()
	if err != nil && odb.KindOf(err) != odb.Conflict {
		return nil, err
	}
	var all, self []upgradeapi.UpgradeMember
	for _, w := range witnesses {
		all = append(all, upgradeapi.UpgradeMember{Name: w.Name, ID: w.ID, Witness: true})
	}
	for _, n := range nodes {
		m := upgradeapi.UpgradeMember{Name: n.Name, ID: n.ID, Version: n.Version}
		if n.ID == u.cfg.Member.cfg.ID {
			self = append(self, m)
		} else if n.Removed.IsZero() {
			all = append(all, m)
		}
	}
	all = append(all, self...)
	for i := range all {
		if err := u.describe(ctx, &all[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// describe completes a member from its report.
func (u *Upgrades) describe(ctx context.Context, m *upgradeapi.UpgradeMember) (err error) {
	var r report
	if m.ID == u.cfg.Member.cfg.ID {
		r = u.cfg.Member.describe()
	} else {
		r, err = readReport(ctx, u.cfg.Store, m.ID)
	}
	m.Version, m.Platform, m.Obstacle, m.Cause = cmp.Or(r.Version, m.Version), r.Platform, r.Obstacle, r.Cause
	if r.Platform == "" {
		n := noRemoteUpgrade.New()
		m.Obstacle, m.Cause = n.Text, n.Cause
	}
	return err
}

// Upload verifies and stores a binary. size is negative if it is unknown. A binary for this node's
// platform is also checked against this node; the other members check theirs before any switches.
func (u *Upgrades) Upload(ctx context.Context, binary io.Reader, size int64, signature string) (base.UpgradeBinary, error) {
	const op = "upload binary"
	member := u.cfg.Member
	if why := member.describe().Obstacle; why != "" {
		return base.UpgradeBinary{}, odb.Errorf(odb.Conflict, op, "", "%s cannot be upgraded remotely: %s", u.cfg.Node, why)
	}
	if err := u.requireIdle(ctx, op); err != nil {
		return base.UpgradeBinary{}, err
	}
	members, err := u.Members(ctx)
	if err != nil {
		return base.UpgradeBinary{}, err
	}
	b, err := member.cfg.Binaries.Receive(binary, size, signature)
	if err != nil {
		return b, err
	}
	if b.Platform == binstore.Platform {
		var found upgradeapi.Upgrade
		if found, err = member.inspect(ctx, b.SHA256); err != nil {
			err = odb.Errorf(odb.Invalid, op, "", "%w", err)
		}
		b.Version = found.To
	} else if !slices.ContainsFunc(members, func(m upgradeapi.UpgradeMember) bool { return m.Platform == b.Platform }) {
		err = odb.Errorf(odb.Invalid, op, "", "the binary is built for %s, which no member uses; %s runs on %s", b.Platform, u.cfg.Node, binstore.Platform)
	}
	if err != nil {
		member.cfg.Binaries.Prune(func(stored base.UpgradeBinary) bool { return stored.SHA256 == b.SHA256 })
	}
	return b, err
}

// requireIdle returns a Conflict if a restart or an upgrade is in progress.
func (u *Upgrades) requireIdle(ctx context.Context, op string) error {
	why, err := inProgress(ctx, u.cfg.Store)
	if why != "" {
		return odb.Errorf(odb.Conflict, op, "", "%s", why)
	}
	return err
}

const beginOp = "start upgrade"

// Begin starts an upgrade to binaries that were uploaded to this node. in.TimeoutSeconds must be
// set. It returns a Conflict if a member cannot take part.
func (u *Upgrades) Begin(ctx context.Context, in upgradeapi.BeginClusterUpgrade, by string) (upgradeapi.ClusterUpgrade, error) {
	next := upgradeState{ClusterUpgrade: upgradeapi.ClusterUpgrade{
		ID: odb.NewID(), State: upgradeapi.ClusterUpgradePreparing, By: by, Begun: time.Now().UTC(), TimeoutSeconds: in.TimeoutSeconds, Driver: u.cfg.Node,
		Interrupt: in.Interrupt,
	}}
	lease, err := awaitLease(ctx, u.cfg.Store, u.cfg.Node, func() error { return u.requireIdle(ctx, beginOp) })
	if err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	defer u.wakeUp()
	defer lease.release(ctx, u.cfg.Log)
	if err := u.requireIdle(ctx, beginOp); err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	last, _, err := loadUpgrade(ctx, u.cfg.Store)
	if err == nil {
		next.EarlierCommit = last.lastCommit()
		err = u.plan(ctx, &next, in.Binaries)
	}
	if err == nil {
		err = lease.hold(ctx, 0)
	}
	if err != nil {
		return upgradeapi.ClusterUpgrade{}, err
	}
	return next.ClusterUpgrade, upgradeRecord.save(lease.fenced(ctx), u.cfg.Store, next)
}

// plan adds the binaries and the members to a new upgrade.
func (u *Upgrades) plan(ctx context.Context, next *upgradeState, hashes []string) error {
	for _, hash := range hashes {
		b, err := u.cfg.Member.cfg.Binaries.Describe(hash)
		if err != nil {
			return err
		}
		if _, twice := next.binaryFor(b.Platform); twice {
			return odb.Errorf(odb.Invalid, beginOp, "", "more than one binary is for %s", b.Platform)
		}
		next.Binaries = append(next.Binaries, b)
	}
	members, err := u.Members(ctx)
	if err != nil {
		return err
	}
	var obstacles []string
	if silent := silentNodes(u.cfg.Topology(ctx)); silent != "" {
		obstacles = append(obstacles, silent)
	}
	for _, m := range members {
		if _, found := next.binaryFor(m.Platform); !found && m.Obstacle == "" {
			m.Obstacle = "it needs a binary for " + m.Platform
		}
		if m.Obstacle != "" {
			obstacles = append(obstacles, m.Name+": "+m.Obstacle)
		}
		next.Members = append(next.Members, upgradeapi.UpgradeStep{
			Name: m.Name, ID: m.ID, Witness: m.Witness, Platform: m.Platform, From: m.Version, Version: m.Version, State: upgradeapi.MemberPreparing, Since: next.Begun,
		})
	}
	if len(obstacles) > 0 {
		return odb.Errorf(odb.Conflict, beginOp, "", "nothing was changed: %s", strings.Join(obstacles, "; "))
	}
	return nil
}

// Abort asks the coordinator to roll the upgrade back. It returns a Conflict if none is in progress
// or if it is already committed.
func (u *Upgrades) Abort(ctx context.Context, by string) (upgradeapi.ClusterUpgrade, error) {
	const op = "abort upgrade"
	now, err := u.State(ctx)
	switch {
	case err != nil:
		return now, err
	case now.Over():
		return now, odb.Errorf(odb.Conflict, op, "", "no cluster upgrade is in progress")
	case now.Committed:
		return now, odb.Errorf(odb.Conflict, op, "", "every member has passed and the upgrade is committed, so it can no longer be rolled back")
	}
	now.AbortedBy = by
	return now, askToAbort(ctx, u.cfg.Store, now.ID, by)
}
