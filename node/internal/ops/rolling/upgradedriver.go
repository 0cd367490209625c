package rolling

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// stage is an instruction that every member must carry out before the next stage starts.
type stage struct {
	from, instruction, done string // member states
	together                bool   // all members at once, because none is interrupted
}

// stages returns the stages that follow the preparation. The upgrade is committed before the last.
func stages(migrates bool) []stage {
	if migrates {
		return []stage{
			{from: upgradeapi.MemberPrepared, instruction: upgradeapi.MemberTesting, done: upgradeapi.MemberTested},
			{from: upgradeapi.MemberTested, instruction: upgradeapi.MemberFinishing, done: upgradeapi.MemberDone},
		}
	}
	return []stage{
		{from: upgradeapi.MemberPrepared, instruction: upgradeapi.MemberSwitching, done: upgradeapi.MemberSwitched},
		{from: upgradeapi.MemberSwitched, instruction: upgradeapi.MemberConfirming, done: upgradeapi.MemberConfirmed, together: true},
		{from: upgradeapi.MemberConfirmed, instruction: upgradeapi.MemberFinishing, done: upgradeapi.MemberDone, together: true},
	}
}

// stateAfter returns the member state that follows an instruction, or "" for any other state.
func stateAfter(instruction string) string {
	all := slices.Concat(stages(true), stages(false), []stage{
		{instruction: upgradeapi.MemberPreparing, done: upgradeapi.MemberPrepared}, {instruction: upgradeapi.MemberReverting, done: upgradeapi.MemberReverted},
	})
	if i := slices.IndexFunc(all, func(s stage) bool { return s.instruction == instruction }); i >= 0 {
		return all[i].done
	}
	return ""
}

func isBusy(s upgradeapi.UpgradeStep) bool { return stateAfter(s.State) != "" }

// upgradeDriver coordinates an upgrade while it holds the lease. It only reads the members' reports
// and writes their instructions, so a successor needs nothing but the stored state.
type upgradeDriver struct {
	upgradeState
	cfg      UpgradesConfig
	members  func(context.Context) ([]upgradeapi.UpgradeMember, error)
	watching time.Time // since when it could read the reports without interruption
}

// coordinate drives the upgrade in progress, unless another node does. It returns when the upgrade
// is over, the lease is lost or the node is about to stop.
func (u *Upgrades) coordinate(ctx context.Context) error {
	active := u.cfg.Member.cfg.Active
	// Reading first spares a replicated ODB a write per poll.
	if held, err := smallstate.CoordinatorLease.Read(ctx, u.cfg.Store); err != nil || held.Left > 0 || !active() {
		return err
	}
	lease, err := takeLease(ctx, u.cfg.Store, u.cfg.Node)
	if err != nil {
		return err
	}
	defer lease.release(ctx, u.cfg.Log)
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for watching := time.Now(); active(); {
		d := upgradeDriver{cfg: u.cfg, members: u.Members, watching: watching}
		if err := d.poll(ctx, lease); odb.KindOf(err) == odb.Unavailable {
			watching = time.Now()
		} else if err != nil || d.Over() {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
	return nil
}

// poll loads the state, advances it and saves it if it has changed.
func (d *upgradeDriver) poll(ctx context.Context, lease *heldLease) (err error) {
	if err := lease.hold(ctx, leaseTTL/3); err != nil {
		return err
	}
	var savedAt time.Time
	if d.upgradeState, savedAt, err = loadUpgrade(ctx, d.cfg.Store); err != nil || d.Over() {
		return err
	}
	before := d.ClusterUpgrade
	before.Members = slices.Clone(d.Members)
	d.Driver = d.cfg.Node
	if lease.forgotten(savedAt) && !d.Committed {
		d.stop("no node has continued the upgrade since " + savedAt.UTC().Format(time.RFC3339))
	}
	if err := d.advance(ctx); err != nil {
		return err
	}
	unchanged := d.State == before.State && d.Driver == before.Driver && slices.Equal(d.Members, before.Members)
	if unchanged && !lease.forgotten(savedAt.Add(-forgottenAfter/2)) {
		return nil
	}
	if err := lease.hold(ctx, 0); err != nil {
		return err
	}
	if err := upgradeRecord.save(lease.fenced(ctx), d.cfg.Store, d.upgradeState); err != nil || !d.Over() {
		return err
	}
	outcome := odb.AuditFailed
	if d.State == upgradeapi.ClusterUpgradeDone {
		outcome = odb.AuditDone
	}
	d.cfg.Log.InfoContext(ctx, "cluster upgrade finished", "state", d.State, "version", d.To, "reason", d.Error)
	d.cfg.Audit("clusterUpgrade", outcome, "upgrade/"+d.ID, cmp.Or(d.Error, "version "+d.To))
	return nil
}

// advance applies the members' reports and an abort request, and gives the next instructions.
func (d *upgradeDriver) advance(ctx context.Context) error {
	members, err := d.members(ctx)
	if err != nil {
		return err
	}
	by, err := abortWantedBy(ctx, d.cfg.Store, d.ID)
	if err != nil {
		return err
	}
	if by != "" && d.Error == "" && !d.Committed {
		d.AbortedBy = by
		d.stop("aborted by " + by)
	}
	for i := range d.Members {
		s := &d.Members[i]
		r, err := readReport(ctx, d.cfg.Store, s.ID)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(members, func(m upgradeapi.UpgradeMember) bool { return m.ID == s.ID }) {
			d.observe(s, r)
		} else if s.State != upgradeapi.MemberRemoved {
			setState(s, upgradeapi.MemberRemoved)
		}
	}
	for _, m := range members {
		if !d.Committed && !slices.ContainsFunc(d.Members, func(s upgradeapi.UpgradeStep) bool { return s.ID == m.ID }) {
			d.stop(m.Name + " joined the cluster during the upgrade")
		}
	}
	if !d.awaitsNodes(ctx) {
		d.instruct()
	}
	return nil
}

// awaitsNodes reports whether the next switch must wait for a node that does not respond, because restarting
// another one could lose the quorum. After the timeout, it stops the upgrade.
func (d *upgradeDriver) awaitsNodes(ctx context.Context) bool {
	next := slices.IndexFunc(d.Members, func(s upgradeapi.UpgradeStep) bool {
		return s.State == upgradeapi.MemberPrepared || s.State == upgradeapi.MemberTested
	})
	if next < 0 || d.Error != "" || d.Committed || slices.ContainsFunc(d.Members, isBusy) {
		return false
	}
	silent := silentNodes(d.cfg.Topology(ctx))
	last := slices.MaxFunc(d.Members, func(a, b upgradeapi.UpgradeStep) int { return a.Since.Compare(b.Since) })
	if silent != "" && d.timedOut(last.Since) {
		d.stop(silent)
		return false
	}
	d.Members[next].Waiting = silent
	return silent != ""
}

// silentNodes describes the nodes that do not respond; "" if all do.
func silentNodes(t nodeapi.Topology) string {
	return describeMatching(t.Nodes, func(n nodeapi.Node) bool { return !answers(n) }, "does not respond")
}

func (d *upgradeDriver) timeout() time.Duration { return time.Duration(d.TimeoutSeconds) * time.Second }

// timedOut ignores the time before the driver could read the reports.
func (d *upgradeDriver) timedOut(since time.Time) bool {
	return min(time.Since(since), time.Since(d.watching)) > d.timeout()
}

func setState(s *upgradeapi.UpgradeStep, state string) {
	s.State, s.Since, s.Waiting = state, time.Now().UTC(), ""
	if s.Error == "" {
		s.Work = nil
	}
}

// observe updates a member's step from its report.
func (d *upgradeDriver) observe(s *upgradeapi.UpgradeStep, r report) {
	s.Version = cmp.Or(r.Version, s.Version)
	if r.Upgrade != d.ID {
		r = report{}
	}
	if r.Received > s.Received { // a slow transfer does not time out while it progresses
		s.Received, s.Since = r.Received, time.Now().UTC()
	}
	observeWork(s, r)
	switch {
	case r.Error != "" && s.Error == "" && s.State != upgradeapi.MemberReverting:
		d.fail(s, r.Error)
		if r.Output != "" {
			d.Outputs = append(d.Outputs, failureOutput{Member: s.Name, Error: r.Error, Output: r.Output})
		}
	case !isBusy(*s):
	case r.Done == s.State:
		if s.State == upgradeapi.MemberPreparing {
			d.prepared(s, r)
		}
		setState(s, stateAfter(r.Done))
	case d.timedOut(s.Since):
		d.fail(s, fmt.Sprintf("timed out after %s while %s: %s", d.timeout(), s.State, cmp.Or(s.Waiting, "it does not respond")))
	default:
		s.Waiting = r.Waiting
	}
}

// prepared notes what a member has found out about its binary.
func (d *upgradeDriver) prepared(s *upgradeapi.UpgradeStep, r report) {
	if d.To = cmp.Or(d.To, r.To); d.To != r.To {
		d.stop(fmt.Sprintf("the binaries have different versions: %s, and %s for %s", d.To, r.To, s.Platform))
	}
	d.Migrates = d.Migrates || r.Migrates
}

// fail records a member's failure and stops the upgrade.
func (d *upgradeDriver) fail(s *upgradeapi.UpgradeStep, why string) {
	reverting := s.State == upgradeapi.MemberReverting
	s.Error = why
	d.stop(s.Name + ": " + why)
	switch {
	case reverting:
		d.Error += "; " + s.Name + " has not rolled back"
		setState(s, upgradeapi.MemberFailed)
	case d.State == upgradeapi.ClusterUpgradeRollingBack:
		setState(s, upgradeapi.MemberReverting)
	default:
		setState(s, upgradeapi.MemberFailed)
	}
}

// stop records the first reason why the upgrade cannot succeed, and starts the rollback if members
// are switching.
func (d *upgradeDriver) stop(why string) {
	d.Error = cmp.Or(d.Error, why)
	if d.State != upgradeapi.ClusterUpgradeSwitching {
		return
	}
	d.State = upgradeapi.ClusterUpgradeRollingBack
	for i := range d.Members {
		switch s := &d.Members[i]; s.State {
		case upgradeapi.MemberSwitching, upgradeapi.MemberTesting: // it may be unhealthy, so it is first
			setState(s, upgradeapi.MemberReverting)
		case upgradeapi.MemberConfirming, upgradeapi.MemberConfirmed:
			setState(s, upgradeapi.MemberSwitched)
		}
	}
}

// instruct gives the next instructions, or ends the upgrade.
func (d *upgradeDriver) instruct() {
	switch {
	case d.State == upgradeapi.ClusterUpgradePreparing && d.Error != "":
		d.end(upgradeapi.ClusterUpgradeRejected)
	case slices.ContainsFunc(d.Members, isBusy):
	case d.State == upgradeapi.ClusterUpgradeRollingBack:
		d.rollBack()
	case d.Error != "":
		d.end(upgradeapi.ClusterUpgradeFailed)
	default:
		for _, next := range stages(d.Migrates) {
			if d.start(next) {
				d.State, d.Committed = upgradeapi.ClusterUpgradeSwitching, next.instruction == upgradeapi.MemberFinishing
				if d.Committed {
					d.State = upgradeapi.ClusterUpgradeFinishing
				}
				return
			}
		}
		d.end(upgradeapi.ClusterUpgradeDone)
	}
}

// start instructs the next member or members of a stage. It returns false if the stage is complete.
func (d *upgradeDriver) start(next stage) (started bool) {
	for i := range d.Members {
		if s := &d.Members[i]; s.State == next.from && (next.together || !started) {
			setState(s, next.instruction)
			started = true
		}
	}
	return started
}

// rollBack instructs the next member to revert, or ends the upgrade.
func (d *upgradeDriver) rollBack() {
	switch {
	case d.start(stage{from: upgradeapi.MemberSwitched, instruction: upgradeapi.MemberReverting}):
	case slices.ContainsFunc(d.Members, func(s upgradeapi.UpgradeStep) bool { return s.State == upgradeapi.MemberFailed }):
		d.end(upgradeapi.ClusterUpgradeFailed)
	default:
		d.end(upgradeapi.ClusterUpgradeRolledBack)
	}
}

func (d *upgradeDriver) end(state string) {
	for i := range d.Members {
		if s := &d.Members[i]; slices.Contains([]string{upgradeapi.MemberPreparing, upgradeapi.MemberPrepared, upgradeapi.MemberTested}, s.State) {
			setState(s, upgradeapi.MemberSkipped)
		}
	}
	now := time.Now().UTC()
	d.State, d.Ended = state, &now
}
