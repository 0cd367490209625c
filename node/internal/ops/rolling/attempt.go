package rolling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/wire/upgradeapi"
)

// maxHandover is the longest timeout that a handover accepts.
const maxHandover = 10 * time.Minute

// update changes the member's state, on disk first.
func (m *Member) update(change func(*binstore.State)) error {
	next := m.state
	change(&next)
	if err := m.cfg.Binaries.Save(next); err != nil {
		return err
	}
	m.state = next
	m.noteTrial()
	return nil
}

func (m *Member) noteTrial() {
	a := m.state.Attempt
	permanent := a.Phase == binstore.Final || a.Phase == binstore.Committed || a.From.SHA256 == m.running
	m.onTrial.Store(m.runsAttempt() && !permanent)
}

// runsAttempt reports whether this process runs the binary of the latest attempt.
func (m *Member) runsAttempt() bool { return m.running != "" && m.running == m.state.Attempt.To.SHA256 }

// mustReturn reports whether this process runs a binary that was abandoned.
func (m *Member) mustReturn() bool {
	a := m.state.Attempt
	return a.Phase == binstore.Abandoned && m.runsAttempt() && a.From.SHA256 != m.running
}

// begin starts the switch to the upgrade's binary, once the node's running work has finished. Before the commit,
// only the coordinator's timeout ends that wait.
func (m *Member) begin(ctx context.Context, u upgradeState, phase binstore.Phase) error {
	binary, _ := u.binaryFor(binstore.Platform)
	var limit time.Duration
	if phase == binstore.Final {
		limit = forcedSwitchAfter(u)
	}
	if binary.SHA256 != m.running && !m.awaitWork(u, limit) {
		return nil
	}
	return m.start(ctx, binstore.Attempt{Upgrade: u.ID, Phase: phase, TimeoutSeconds: u.TimeoutSeconds, To: binstore.Binary{SHA256: binary.SHA256, Version: u.To}})
}

// start records an attempt that begins at the running binary, and starts its switch.
func (m *Member) start(ctx context.Context, a binstore.Attempt) error {
	a.From, a.FromPath = binstore.Binary{SHA256: m.running, Version: m.cfg.Version}, m.cfg.Process.Binary()
	a.Known = slices.Sorted(maps.Keys(m.cfg.Problems(ctx)))
	m.problemSince = time.Time{}
	m.cfg.Binaries.ClearOutput()
	if a.Phase == binstore.Final {
		if err := m.cfg.Binaries.MarkFinal(a); err != nil {
			return err
		}
	}
	running := a.To.SHA256 == m.running // an upgrade that failed elsewhere is being repeated
	if running && a.Phase == binstore.Testing {
		a.Phase = binstore.Tested
	}
	if err := m.update(func(s *binstore.State) { s.Attempt, s.Starts = a, 0 }); err != nil || running {
		return err
	}
	m.cfg.Log.InfoContext(ctx, "switching binary for cluster upgrade", "version", a.To.Version, "phase", a.Phase)
	if err := m.switchTo(ctx, m.cfg.Binaries.Path(a.To.SHA256)); err != nil && ctx.Err() == nil {
		return m.abandon(ctx, err.Error())
	}
	return nil
}

// switchTo starts the switch to a binary. A stored one is verified first.
func (m *Member) switchTo(ctx context.Context, file string) error {
	if hash := m.cfg.Binaries.HashAt(file); hash != "" {
		if err := m.cfg.Binaries.Verify(hash); err != nil {
			return err
		}
	}
	err := m.cfg.Process.Switch(ctx, file, min(m.state.Attempt.StartTimeout(), maxHandover))
	m.switching = err == nil
	return err
}

// abandon ends the attempt. why is empty if the cluster has asked for it.
func (m *Member) abandon(ctx context.Context, why string) error {
	m.cfg.Log.WarnContext(ctx, "abandoning new binary", "version", m.state.Attempt.To.Version, "reason", cmp.Or(why, "the cluster upgrade was stopped"))
	return m.update(func(s *binstore.State) { s.Abandon(why) })
}

// superviseAttempt commits or abandons the pending attempt when its outcome is known, and leaves an
// abandoned binary. u is valid only if odbUp is true.
func (m *Member) superviseAttempt(ctx context.Context, u upgradeState, odbUp bool) error {
	if m.switching && m.cfg.Process.SwitchError() == "" {
		return nil
	}
	m.switching = false
	a := m.state.Attempt
	timeout := time.Duration(a.TimeoutSeconds) * time.Second
	stopped := u.ID != a.Upgrade || u.Over() || u.instruction(m.cfg.ID) == upgradeapi.MemberReverting
	var err error
	switch {
	case a.Phase == binstore.Tested && odbUp && stopped && u.lastCommit() != a.Upgrade:
		err = m.abandon(ctx, "") // a later migration is no proof that this upgrade was committed
	case !a.Pending():
	case !m.runsAttempt():
		err = m.abandon(ctx, cmp.Or(m.cfg.Process.SwitchError(), "version "+a.To.Version+" did not start"))
	case a.Phase == binstore.Final, odbUp && u.lastCommit() == a.Upgrade:
		err = m.commit(ctx)
	case odbUp && stopped:
		err = m.abandon(ctx, "")
	case m.problem != "" && time.Since(m.problemSince) > timeout:
		err = m.abandon(ctx, fmt.Sprintf("version %s was unhealthy for %s: %s", a.To.Version, timeout, m.problem))
	}
	if err != nil || !m.mustReturn() || !m.awaitWorkBeforeReturn(u) {
		return err
	}
	return m.returnToPrevious(ctx)
}

// commit makes the running binary permanent and deletes those that are no longer needed.
func (m *Member) commit(ctx context.Context) error {
	if err := m.update((*binstore.State).Commit); err != nil {
		return err
	}
	m.cfg.Log.InfoContext(ctx, "new binary is permanent", "version", m.cfg.Version)
	m.cfg.Binaries.Prune(func(base.UpgradeBinary) bool { return true })
	return m.cfg.Announce(ctx)
}

// returnToPrevious starts the switch back to the binary that ran before the attempt.
func (m *Member) returnToPrevious(ctx context.Context) error {
	if m.state.Attempt.Returns >= maxReturns {
		return errors.New("the previous binary did not take over; restart the member to run it")
	}
	if time.Now().Before(m.retryAt) {
		return m.returnErr
	}
	m.retryAt = time.Now().Add(tellAgain)
	if m.returnErr = m.switchTo(ctx, m.state.Attempt.FromPath); m.returnErr != nil {
		return m.returnErr
	}
	return m.update(func(s *binstore.State) { s.Attempt.Returns++ })
}
