package replica

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/internal/timestep"
	"signalbox.internal/odb/sqldb"
)

// stepTimeCommand is the name of the command of [Store.FollowClock], which format 5 introduced.
const stepTimeCommand = "step time"

func applyTimeStep(ctx context.Context, db *sqldb.DB, step timestep.Step) error {
	return db.StepTime(ctx, step)
}

// FollowClock is like [sqldb.DB.FollowClock], and also sets back a stored time that is in the future. It does
// nothing unless this member leads.
func (s *Store) FollowClock(ctx context.Context, reliable bool) (time.Duration, error) {
	var step timestep.Step
	var needed bool
	s.clock.local.SetReliable(reliable)
	err := s.whileLeading(ctx, func(inst *instance) (err error) {
		step, needed, err = s.planTimeStep(ctx, inst)
		return err
	})
	if err != nil || !needed {
		return 0, err
	}
	var made time.Duration
	err = s.whileLeading(ctx, func(inst *instance) (err error) {
		made, err = s.commitTimeStep(ctx, inst)
		return err
	})
	if err != nil {
		return step.By(), err
	}
	return made, nil
}

// whileLeading calls do if this member is a node and the leader. Any other member follows its clock directly.
func (s *Store) whileLeading(ctx context.Context, do func(*instance) error) error {
	inst, err := s.acquire()
	if err == nil {
		defer inst.release()
	}
	if err != nil || inst.raft.State() != raft.Leader || inst.isWitness() {
		s.clock.local.Reset()
		return err
	}
	if err := s.awaitClock(ctx, inst); err != nil {
		return err
	}
	return do(inst)
}

func (s *Store) planTimeStep(ctx context.Context, inst *instance) (timestep.Step, bool, error) {
	if !s.clock.local.Started() {
		if err := s.applyCommitted(ctx, inst); err != nil {
			return timestep.Step{}, false, err
		}
	}
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	return inst.fsm.db.PlanTimeStep(ctx, &s.clock.local)
}

// applyCommitted brings the leader's state up to date.
func (s *Store) applyCommitted(ctx context.Context, inst *instance) error {
	p, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return err
	}
	return inst.fsm.catchUp(ctx, p)
}

// commitTimeStep pauses all other commands, because one with the old time would undo the step.
func (s *Store) commitTimeStep(ctx context.Context, inst *instance) (time.Duration, error) {
	if err := s.requireFormat(ctx, inst, stepTimeCommand); err != nil {
		return 0, err
	}
	inst.proposals.Lock()
	defer inst.proposals.Unlock()
	if err := s.applyCommitted(ctx, inst); err != nil {
		return 0, err
	}
	step, needed, err := s.planTimeStep(ctx, inst)
	if err != nil || !needed {
		return 0, err
	}
	planned := time.Now()
	out, err := s.appendCommand(inst, odb.NewID(), stepTimeCommand, encode(step))
	if err != nil {
		s.clock.local.Reset() // it no longer leads, and the step may have been applied
		return 0, err
	}
	if out.Fault == nil {
		s.clock.local.Accept(step, planned)
		inst.reports.mu.Lock()
		defer inst.reports.mu.Unlock()
		clear(inst.reports.byMember)
	}
	return step.By(), out.Fault.err()
}

// clockWaitTicks is how long a leader waits for other nodes to check its clock, once per process.
const clockWaitTicks = 3

// clockWait is the state of [Store.awaitClock].
type clockWait struct {
	start sync.Once
	until time.Time
	over  atomic.Bool
}

// awaitClock delays the first writes of a leader whose host may have booted with a wrong time.
func (s *Store) awaitClock(ctx context.Context, inst *instance) error {
	w := &s.clockWait
	if s.cfg.ClockUnchecked == nil || w.over.Load() {
		return nil
	}
	w.start.Do(func() { w.until = time.Now().Add(clockWaitTicks * s.cfg.Pace) })
	for s.cfg.ClockUnchecked() && len(s.otherServers(inst)) > 0 && time.Now().Before(w.until) {
		if !backoff.Sleep(ctx, s.cfg.Pace/50) {
			return errNoLeader
		}
	}
	w.over.Store(true)
	return nil
}

// checkStoredTime adds a warning if the time of the last command is in the future. The caller holds dbMu.
func (s *Store) checkStoredTime(ctx context.Context, inst *instance, report *odb.CheckReport) {
	_, last, err := inst.fsm.db.Position(ctx)
	if ahead := last.Sub(s.cfg.Clock()); err == nil && ahead > 2*timestep.Tolerance {
		report.Add("stored time", odb.FindingWarning, ahead.Round(time.Second).String()+" in the future, so delays and expiry are stalled",
			"check the hosts' clocks; the leader corrects the stored time once all members are upgraded")
	}
}
