package replica

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/internal/lowdisk"
)

// reopen stops the current instance and starts a new one. It calls beforeStart, if not nil, after
// the files are open and before raft starts.
func (s *Store) reopen(ctx context.Context, beforeStart func(inst *instance) error) error {
	s.reopenMu.Lock()
	defer s.reopenMu.Unlock()
	if err := s.stopInstance(errRestarting); err != nil { //nolint:contextcheck // shutdown must not be canceled
		s.log.DebugContext(ctx, "replica stopped with an error", "error", err)
	}
	inst, err := s.openInstance(ctx)
	if err != nil {
		return err
	}
	if beforeStart != nil {
		err = beforeStart(inst)
	}
	if err != nil {
		return errors.Join(err, inst.close()) //nolint:contextcheck // shutdown must not be canceled
	}
	return s.activate(ctx, inst)
}

// activate starts raft on an instance and makes it the current one.
func (s *Store) activate(ctx context.Context, inst *instance) error {
	err := s.startRaft(ctx, inst)
	if err != nil {
		err = errors.Join(err, inst.close()) //nolint:contextcheck // shutdown must not be canceled
		inst = nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inst, s.stopErr = inst, err
	if inst != nil {
		s.campaignIfSoleVoter(ctx, inst)
	}
	return err
}

var errRestarting = errors.New("the replica is being reinitialized")

// campaign starts an election without waiting for the election timeout.
func (inst *instance) campaign() error {
	response := make(chan raft.RPCResponse, 1)
	select {
	case inst.rpcs <- raft.RPC{Command: inst.electionRequest(), RespChan: response}:
		return (<-response).Error
	case <-inst.stopper.done:
		return inst.stopper.stopped()
	}
}

// campaignIfSoleVoter starts an election if this member is the only voter, so that a single node is
// available immediately.
func (s *Store) campaignIfSoleVoter(ctx context.Context, inst *instance) {
	voters := slices.DeleteFunc(raftServers(inst), func(x raft.Server) bool { return x.Suffrage != raft.Voter })
	if inst.noVoteUntil.Load() != 0 || len(voters) != 1 || string(voters[0].ID) != s.cfg.ID {
		return
	}
	if err := inst.campaign(); err != nil { // the election timeout starts one later
		s.log.DebugContext(ctx, "replica is waiting for leader election", "error", err)
	}
}

// Maintenance intervals, in ticks ([Config.Pace], 1 s by default).
const (
	// restartDelayTicks is how long a stopped replica waits before it restarts.
	restartDelayTicks = 5
	// shrinkIntervalTicks is how often the state file is shrunk if much of it is free.
	shrinkIntervalTicks = 5
	// archiveSyncTicks is how often package archives are synchronized with the other members.
	archiveSyncTicks = 60
	// flushIntervalTicks is how often the state database is flushed to disk.
	flushIntervalTicks = 300
)

// maintain runs periodic maintenance until ctx is done. It restarts the replica after a local
// failure and, on the leader, adjusts the set of voters.
func (s *Store) maintain(ctx context.Context) {
	tick := time.NewTicker(s.cfg.Pace)
	defer tick.Stop()
	for n := 1; ; n++ {
		select {
		case <-ctx.Done():
			return
		case result := <-s.replacements:
			savedIn, err := s.replaceOutvoted(ctx)
			result <- replacementResult{SavedIn: savedIn, Fault: encodeError(err)}
		case <-tick.C:
		}
		inst, err := s.acquire()
		if err != nil {
			if n%restartDelayTicks == 0 {
				s.retryAfterStop(ctx, err)
			}
			continue
		}
		disk := lowdisk.Of(s.cfg.Folder)
		if disk.Critical() { // compacting and shrinking need space too
			s.reserveFile().Release()
		}
		err = errors.Join(inst.resumeVoting(s.cfg.ElectionTimeout), s.reconcileVoters(ctx, inst), inst.compactLog(ctx, s.cfg.logGrowth))
		s.refreshSpace(ctx, inst)
		if (n%shrinkIntervalTicks == 0 || disk.Low()) && !s.Damaged() {
			err = errors.Join(err, inst.shrinkUnlessDraining(ctx))
		}
		if n%archiveSyncTicks == 0 {
			inst.snapshots.dropCopy(copyRetentionTicks * s.cfg.Pace)
			err = errors.Join(err, s.syncArchives(ctx, inst))
		}
		// A state that cannot be saved stops the replica, which frees space when it reopens.
		if n%flushIntervalTicks == 0 || n%shrinkIntervalTicks == 0 && disk.Free < disk.Reserve/8 {
			err = errors.Join(err, inst.fsm.flush(ctx))
		}
		inst.release()
		if err != nil && ctx.Err() == nil {
			s.log.DebugContext(ctx, "replica maintenance failed", "error", err)
		}
	}
}

// shrink returns the free space of this replica's files to the file system now.
func (s *Store) shrink(ctx context.Context) {
	inst, err := s.acquire()
	if err == nil {
		defer inst.release()
		err = errors.Join(inst.fsm.shrink(ctx), inst.logStore.shrink())
	}
	if err != nil {
		s.log.WarnContext(ctx, "cannot shrink the files of the replica", "error", err)
	}
}

// Writable returns nil if this replica is running, and otherwise the error that stopped it, such as
// a full disk.
func (s *Store) Writable(context.Context) error {
	inst, err := s.acquire()
	if err == nil {
		inst.release()
	}
	return err
}

// retryAfterStop restarts a stopped replica, unless the cause is a command that requires an
// upgrade.
func (s *Store) retryAfterStop(ctx context.Context, cause error) {
	s.mu.Lock()
	logged := s.lastLogged == cause.Error()
	s.lastLogged = cause.Error()
	s.mu.Unlock()
	if !logged {
		s.log.WarnContext(ctx, "ODB replica stopped; continuing without it", "error", cause)
	}
	if errors.Is(cause, errNewerFormat) {
		return
	}
	if o, ok := errors.AsType[*supersededError](cause); ok {
		s.reopenMu.Lock()
		s.nextEpoch = o.newer
		s.reopenMu.Unlock()
	}
	if err := s.restart(ctx, cause); err != nil {
		s.mu.Lock()
		s.stopErr = err
		s.mu.Unlock()
		return
	}
	s.log.InfoContext(ctx, "ODB replica resumed")
}

// restart starts a new instance. Depending on why the previous instance stopped, it rejoins after a
// disk rollback, replaces damaged files or only reopens the replica.
func (s *Store) restart(ctx context.Context, cause error) error {
	if rollback, rolledBack := errors.AsType[*rollbackError](cause); rolledBack {
		return s.rejoinAfterRollback(ctx, rollback)
	}
	if _, known := errors.AsType[*damagedError](cause); !known {
		if isCorrupt(cause) && s.Damaged() { // the same command would fail again
			return &damagedError{cause: cause.Error(), soleMember: true}
		}
		if isCorrupt(cause) {
			s.damageSuspected.Store(true)
		}
		cause = s.reopen(ctx, nil)
	}
	if d, is := errors.AsType[*damagedError](cause); is && !d.soleMember {
		return s.replaceDamaged(ctx, d)
	}
	return cause
}
