package rolling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/platform/binstore"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
)

const (
	// settleTime is how long a binary must be healthy without interruption.
	settleTime = 5 * time.Second
	// pollTimeout limits each access to the ODB, so that a member notices when it has none.
	pollTimeout = 10 * time.Second
	// maxReturns limits the switches back to the previous binary, each of which interrupts the member.
	maxReturns = 3
)

// ErrTested ends a process that was started only to test its binary.
var ErrTested = errors.New("the test start has ended; the previous binary continues until every member is tested")

// Process is the operating system process of a member.
type Process interface {
	Handover
	// Binary returns the path of the running binary.
	Binary() string
	// Switchable returns an error if the process can never switch to another binary.
	Switchable() error
	// Inspect runs a binary to check that it could take over. It returns its version and migrations.
	Inspect(ctx context.Context, file string) (upgradeapi.Upgrade, error)
	// Switch starts the switch to a binary. The member then stops, and a new one is created in
	// whichever process continues.
	Switch(ctx context.Context, file string, timeout time.Duration) error
}

// MemberConfig connects a [Member] to its node or witness. All fields except Work are required.
type MemberConfig struct {
	ID, Version string
	Witness     bool
	Binaries    *binstore.Store
	Process     Process
	Store       odb.Marks
	Active      func() bool // it serves and is not about to stop
	// Problems describes what is wrong with the member. The keys are the same in every process.
	Problems func(context.Context) map[string]string
	Announce func(context.Context) error // records the binary's features in the ODB
	// Fetch passes a binary from another node to receive.
	Fetch func(ctx context.Context, hash string, receive func(io.Reader) error) error
	Work  *drain.Tracker // what a switch waits for; nil on a witness
	Log   *slog.Logger
}

// Member carries out the coordinator's instructions on one node or witness, and reports the results.
// It rolls back on its own if a new binary is unhealthy, which includes being unable to use the ODB.
type Member struct {
	cfg     MemberConfig
	running string // hash of the running binary; empty if it is not a stored one
	onTrial atomic.Bool

	// The rest belongs to the goroutine of Run.
	state        binstore.State
	unreadable   error     // of the state; never changes
	switching    bool      // this instance has started a switch
	retryAt      time.Time // of the switch back, after returnErr
	returnErr    error
	followedAt   time.Time // of the last try to follow a migration
	preparation  *preparation
	problem      string    // why the binary is unhealthy
	problemSince time.Time // when problem last became empty or non-empty
	reported     report

	hold       *drain.Hold       // set while the member waits for running work, or switches
	holdNeeded bool              // awaitWork was called in this poll
	awaited    *base.RunningWork // what remained at that call
}

// NewMember reads the member's state. The caller must hold the lock of the data directory.
func NewMember(cfg MemberConfig) *Member {
	m := &Member{cfg: cfg, running: cfg.Binaries.HashAt(cfg.Process.Binary())}
	m.state, m.unreadable = cfg.Binaries.State()
	if m.state.Attempt.Phase != binstore.Tested { // a failed switch may have caused this start
		m.followedAt = time.Now()
	}
	m.noteTrial()
	return m
}

// OnTrial reports whether the cluster may still roll this binary back. Until then, the member must
// not migrate the ODB, announce new features or use them.
func (m *Member) OnTrial() bool { return m.onTrial.Load() }

// Configured must be called before Run, once the member could serve. In a test start, it records
// the result and returns an error that wraps [ErrTested].
func (m *Member) Configured(problems []odb.Problem) error {
	if !m.runsAttempt() || m.state.Attempt.Phase != binstore.Testing {
		return nil
	}
	return errors.Join(ErrTested, m.update(func(s *binstore.State) {
		s.Attempt.Phase, s.Starts = binstore.Tested, 0
		if why := m.newProblem(NodeProblems(problems, true, nil)); why != "" {
			s.Abandon("version " + m.cfg.Version + " failed its test start: " + why)
		}
	}))
}

// NodeProblems returns a node's [MemberConfig.Problems], given the definitions that it could not
// activate, its readiness and the result of its liveness check.
func NodeProblems(inactive []odb.Problem, ready bool, alive error) map[string]string {
	all := map[string]string{}
	for _, p := range inactive {
		all[p.Kind+"/"+p.Name] = p.Kind + "/" + p.Name + ": " + p.Reason
	}
	if !ready {
		all["ready"] = "it does not accept requests"
	}
	if alive != nil {
		all["alive"] = alive.Error()
	}
	return all
}

// TakenOutOfRotation reports whether an administrator has told a node to accept no requests. That is
// not a problem of its binary.
func TakenOutOfRotation(r odb.Rotation) bool { return r == odb.Draining || r == odb.Maintenance }

// Run follows the cluster's upgrades until ctx is done.
func (m *Member) Run(ctx context.Context) error { return m.run(ctx, func() {}) }

// run calls inProgress after each poll that finds an upgrade in progress.
func (m *Member) run(ctx context.Context, inProgress func()) error {
	defer m.stopPreparation()
	defer func() { m.hold.Release() }()
	var activeSince time.Time
	for {
		wait := lookEvery
		if m.cfg.Active() {
			if activeSince.IsZero() {
				activeSince = time.Now()
				m.markStarted(ctx)
			}
			if m.poll(ctx) {
				inProgress()
			} else {
				wait = idleEvery
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
		if !activeSince.IsZero() && (ctx.Err() != nil || time.Since(activeSince) >= settleTime) {
			m.started(ctx)
		}
		if ctx.Err() != nil {
			return nil
		}
	}
}

// markStarted stops the start timeout of a parent process.
func (m *Member) markStarted(ctx context.Context) {
	if !m.state.Attempt.Pending() {
		return
	}
	if err := m.cfg.Binaries.MarkStarted(); err != nil {
		m.cfg.Log.WarnContext(ctx, "cannot record start of new binary", "error", err)
	}
}

// started records that this start of a permanent binary has not failed.
func (m *Member) started(ctx context.Context) {
	if m.state.Starts == 0 || m.state.Attempt.Pending() {
		return
	}
	if err := m.update(func(s *binstore.State) { s.Starts = 0 }); err != nil {
		m.cfg.Log.DebugContext(ctx, "cannot record successful start", "error", err)
	}
}

// poll acts on the stored state once. It reports whether an upgrade is in progress.
func (m *Member) poll(ctx context.Context) bool {
	limited, cancel := context.WithTimeout(ctx, pollTimeout)
	u, _, odbErr := loadUpgrade(limited, m.cfg.Store)
	cancel()
	if ctx.Err() != nil || !m.cfg.Active() {
		return false
	}
	r := m.describe()
	if m.state.Attempt.Pending() || u.instruction(m.cfg.ID) == upgradeapi.MemberFinishing {
		m.checkHealth(ctx, odbErr)
	}
	err := errors.Join(m.superviseAttempt(ctx, u, odbErr == nil), m.followMigration(ctx, odbErr))
	if instruction := u.instruction(m.cfg.ID); instruction != "" {
		r.Upgrade = u.ID
		if err == nil {
			err = m.carryOut(ctx, u, instruction, &r)
		}
		if a := m.state.Attempt; a.Upgrade == u.ID && a.Error != "" {
			r.Error = textlimit.Bytes(redact.Text(a.Error), maxReason)
			r.Output = strings.TrimPrefix(m.cfg.Binaries.Explain(r.Error), r.Error)
		}
		if err != nil {
			r.Waiting = err.Error()
		}
	} else if odbErr == nil {
		m.stopPreparation()
	}
	if work := m.endWait(); work != nil && r.Error == "" {
		r.Work, r.Waiting = work, "waiting for running work: "+work.Describe()
	}
	if odbErr == nil && (!r.equal(m.reported) || r.Upgrade != "") { // a restored or moved ODB may lack the last report
		limited, cancel := context.WithTimeout(ctx, pollTimeout)
		defer cancel()
		if odbErr = writeReport(limited, m.cfg.Store, m.cfg.ID, r); odbErr == nil {
			m.reported = r
		}
	}
	if err = errors.Join(err, odbErr); err != nil && r.Upgrade != "" {
		m.cfg.Log.DebugContext(ctx, "cannot continue upgrade on this member", "error", err)
	}
	return !u.Over()
}

// describe returns the part of the report that is independent of an upgrade. Any goroutine may
// call it.
func (m *Member) describe() report {
	r := report{Version: m.cfg.Version, Platform: binstore.Platform, CountsWork: true}
	if err := cmp.Or(m.cfg.Process.Switchable(), m.cfg.Binaries.Usable(), m.unreadable); err != nil {
		r.Obstacle, r.Cause = err.Error(), message.CauseOf(err)
	}
	return r
}

// carryOut works on an instruction and sets r.Done if it is complete. It is idempotent. After an
// error, it is called again until the coordinator's timeout.
func (m *Member) carryOut(ctx context.Context, u upgradeState, instruction string, r *report) error {
	a := m.state.Attempt
	begun := a.Upgrade == u.ID
	done := false
	switch instruction {
	case upgradeapi.MemberPreparing:
		done = m.prepare(ctx, u, r)
	case upgradeapi.MemberTesting:
		// A witness has no configuration to test, and its preparation has checked its replica.
		if done = m.cfg.Witness || begun && a.Phase == binstore.Tested; !done && !begun {
			return m.begin(ctx, u, binstore.Testing)
		}
	case upgradeapi.MemberSwitching, upgradeapi.MemberConfirming:
		if !begun {
			return m.begin(ctx, u, binstore.Trial)
		}
		done = a.Phase == binstore.Trial && m.settled(r)
	case upgradeapi.MemberFinishing:
		if !begun || a.Phase == binstore.Tested {
			return m.begin(ctx, u, binstore.Final)
		}
		if done = a.Phase == binstore.Committed && m.settled(r); done {
			if err := m.cfg.Announce(ctx); err != nil {
				return err
			}
		}
	case upgradeapi.MemberReverting:
		done = !begun || !a.Pending() && !m.mustReturn()
	}
	if done {
		r.Done = instruction
	}
	return nil
}

// checkHealth updates m.problem.
func (m *Member) checkHealth(ctx context.Context, odbErr error) {
	problem := m.newProblem(m.cfg.Problems(ctx))
	if odbErr != nil {
		problem = odbErr.Error()
	}
	if m.problemSince.IsZero() || (problem == "") != (m.problem == "") {
		m.problemSince = time.Now()
	}
	m.problem = problem
}

// newProblem returns the first problem that the member did not have before its switch, or "".
func (m *Member) newProblem(problems map[string]string) string {
	for _, key := range slices.Sorted(maps.Keys(problems)) {
		if !slices.Contains(m.state.Attempt.Known, key) {
			return problems[key]
		}
	}
	return ""
}

// settled reports whether the attempt's binary is running and has been healthy for long enough.
func (m *Member) settled(r *report) bool {
	if !m.runsAttempt() {
		return false
	}
	r.Waiting = m.problem
	return m.problem == "" && time.Since(m.problemSince) >= settleTime
}

// inspect verifies a stored binary, and checks that it is not older and could take over.
func (m *Member) inspect(ctx context.Context, hash string) (upgradeapi.Upgrade, error) {
	if err := m.cfg.Binaries.Verify(hash); err != nil {
		return upgradeapi.Upgrade{}, err
	}
	found, err := m.cfg.Process.Inspect(ctx, m.cfg.Binaries.Path(hash))
	if found.To != "" && release.Compare(found.To, m.cfg.Version) < 0 {
		err = fmt.Errorf("version %s is older than the running version %s", found.To, m.cfg.Version)
	}
	return found, err
}
