package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/bytesize"
	"signalbox.internal/odb/internal/lowdisk"
)

const (
	opRepair = "repair replica"
	// prepareRepairRequest is the name of the request with which an outvoted member asks the leader for consent.
	prepareRepairRequest = "prepare repair"
	// outvotedPrefix starts the name of a folder with the files of a replica that a repair has replaced.
	outvotedPrefix = "outvoted-"
	// promotionTicks is how long a repair waits for its member to vote again, in ticks ([Config.Pace]).
	promotionTicks = 30
)

// replacementResult says where a member has moved its files, or why it has not.
type replacementResult struct {
	SavedIn string
	Fault   *fault
}

// Repair implements [comparison.Replica].
func (c comparer) Repair(ctx context.Context, id string) (savedIn string, err error) {
	s := c.store
	members, err := s.Members()
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(members, func(m Member) bool { return m.ID == id })
	if i < 0 {
		return "", odb.Errorf(odb.NotFound, opRepair, id, "not a member of the replica group")
	}
	var replaced replacementResult
	if id == s.cfg.ID {
		replaced, err = s.serveReplacement(ctx, done{})
	} else {
		err = s.exchange(ctx, members[i].Address, "/replace", done{}, &replaced)
	}
	if err != nil {
		return "", odb.Errorf(odb.Unavailable, opRepair, id, "%w", err)
	}
	if replaced.Fault != nil {
		return "", replaced.Fault.err()
	}
	if err := s.awaitNewCopy(ctx, members[i]); err != nil {
		return replaced.SavedIn, odb.Errorf(odb.Unavailable, opRepair, id, "it has not received its new copy yet, and continues to wait for it: %w", err)
	}
	s.awaitVoters(ctx, countVoting(members))
	return replaced.SavedIn, nil
}

// awaitNewCopy waits until a member that was replaced has applied every committed entry.
func (s *Store) awaitNewCopy(ctx context.Context, m Member) error {
	for {
		err := s.withRetry(ctx, func(ctx context.Context, inst *instance) error {
			p, err := s.readIndex(ctx, inst)
			if err != nil {
				return err
			}
			if m.ID == s.cfg.ID {
				return inst.fsm.catchUp(ctx, p)
			}
			return s.awaitCatchUp(ctx, m.Address, p)
		})
		if err == nil || s.isClosed() || !backoff.Sleep(ctx, s.cfg.Pace/4) {
			return err
		}
	}
}

// awaitVoters gives the leader time to restore a number of voters, so that the group again tolerates as many
// failures as before a repair.
func (s *Store) awaitVoters(ctx context.Context, voters int) {
	ctx, cancel := context.WithTimeout(ctx, promotionTicks*s.cfg.Pace)
	defer cancel()
	for countVoting(s.lastKnownMembers()) < voters {
		if !backoff.Sleep(ctx, s.cfg.Pace/10) {
			return
		}
	}
}

func countVoting(members []Member) (voters int) {
	for _, m := range members {
		if m.Voter {
			voters++
		}
	}
	return voters
}

// serveReplacement has [Store.maintain], which owns restarts, replace this replica. Once that has started,
// it finishes even if ctx ends. A concurrent request gets a Conflict.
func (s *Store) serveReplacement(ctx context.Context, _ done) (replacementResult, error) {
	if !s.replacing.CompareAndSwap(false, true) {
		return replacementResult{Fault: encodeError(s.duplicateRepairError())}, nil
	}
	defer s.replacing.Store(false)
	result := make(chan replacementResult, 1)
	accept, cancel := context.WithTimeout(ctx, promotionTicks*s.cfg.Pace)
	defer cancel()
	select {
	case s.replacements <- result:
		return <-result, nil
	case <-accept.Done():
		return replacementResult{}, fmt.Errorf("the replica is busy or closed: %w", accept.Err())
	}
}

// duplicateRepairError rejects a repair that overlaps with another one of this replica.
func (s *Store) duplicateRepairError() error {
	return odb.Errorf(odb.Conflict, opRepair, s.cfg.ID, `a repair of it is already running or has just finished; run "signalbox odb check" to see the result`)
}

// replaceOutvoted moves this replica's files aside and rejoins the group, as a damaged replica does. The files
// stay in use unless a quorum of the other members has committed the removal of its vote.
func (s *Store) replaceOutvoted(ctx context.Context) (savedIn string, err error) {
	if err := s.checkReplacement(ctx); err != nil {
		return "", err
	}
	leader, err := submit[text](ctx, s, prepareRepairRequest, s.cfg.ID, Member{ID: s.cfg.ID})
	if err != nil {
		return "", err
	}
	if err := s.stopInstance(errRestarting); err != nil { //nolint:contextcheck // shutdown must not be canceled
		s.log.DebugContext(ctx, "replica stopped with an error", "error", err)
	}
	demotedAt, err := s.requestDemotion(ctx, leader.Text)
	if err != nil {
		err = odb.Errorf(odb.Unavailable, opRepair, s.cfg.ID, "the other members did not confirm it, so the replica was not replaced: %w", err)
		return "", errors.Join(err, s.reopen(ctx, nil))
	}
	s.reopenMu.Lock()
	// The log goes first: after a crash in between, checkLogExists finds the rest.
	savedIn, err = s.moveAside(outvotedPrefix, logFile+"*", stateFilePattern, snapshotFolder)
	s.reopenMu.Unlock()
	if err != nil {
		return "", odb.Errorf(odb.Unavailable, opRepair, s.cfg.ID, "move its files aside: %w", err)
	}
	s.replacedAt = demotedAt.Position
	s.log.WarnContext(ctx, "replacing the outvoted replica of the ODB with the majority's copy", "previous_files", savedIn)
	rollback := &rollbackError{peerAddress: leader.Text}
	if err := s.rejoin(ctx, rollback, demotedAt); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stopErr = fmt.Errorf("%w (%w)", err, rollback) // the retry must not start from an empty log that may vote
		return savedIn, odb.Errorf(odb.Unavailable, opRepair, s.cfg.ID, "its files are in %s, and it retries to rejoin: %w", savedIn, err)
	}
	return savedIn, nil
}

// checkReplacement returns nil if this replica is outvoted and has space for a new copy. It also gives up the
// leadership, which [Store.maintain] cannot do meanwhile.
func (s *Store) checkReplacement(ctx context.Context) error {
	if err := s.awaitWrites(ctx, opRepair); err != nil {
		return err
	}
	inst, err := s.acquire()
	if err != nil {
		return odb.Errorf(odb.Unavailable, opRepair, s.cfg.ID, "%w", err)
	}
	defer inst.release()
	if s.replacedAt > 0 && inst.fsm.verdict.Load().Started <= s.replacedAt { // the verdict is about the previous files
		return s.duplicateRepairError()
	}
	if !inst.isOutvoted(inst.config.LocalID) {
		return odb.Errorf(odb.Conflict, opRepair, s.cfg.ID, "no comparison has shown that it differs from a majority")
	}
	size, err := inst.fsm.size(ctx)
	if err != nil {
		return err
	}
	disk := lowdisk.Of(s.cfg.Folder)
	if needed := 2*size + disk.Reserve/2; needed > disk.Free { // the snapshot, and the state that is restored from it
		return odb.Errorf(odb.Conflict, opRepair, s.cfg.ID, "the new copy needs %s, but its disk has only %s free",
			bytesize.Rounded(needed, bytesize.GiB, " bytes"), bytesize.Rounded(disk.Free, bytesize.GiB, " bytes"))
	}
	if inst.raft.State() == raft.Leader {
		if err := s.transferLeadership(ctx, inst, s.otherServers(inst)); err != nil {
			return odb.Errorf(odb.Conflict, opRepair, s.cfg.ID, "it is the leader, and no other member takes over: %w", err)
		}
	}
	return nil
}

// servePrepareRepair consents to a member's replacement if the remaining voters have a quorum without any
// outvoted replica, and returns the leader's address. It runs on the leader, whose state the member will receive.
func (s *Store) servePrepareRepair(ctx context.Context, inst *instance, r request) (outcome, error) {
	var m Member
	if err := decode(r.Args, &m); err != nil {
		return outcome{}, err
	}
	if m.ID == s.cfg.ID || inst.isOutvoted(inst.config.LocalID) {
		return outcome{}, errNoLeader // it is about to transfer the leadership
	}
	others := slices.DeleteFunc(raftServers(inst), func(x raft.Server) bool { return !isVoter(x) || string(x.ID) == m.ID })
	available := countServers(inst.withoutOutvoted(others), func(x raft.Server) bool {
		return string(x.ID) == s.cfg.ID || s.inSync(ctx, inst, x)
	})
	if available <= len(others)/2 {
		return rejected(odb.Errorf(odb.Conflict, opRepair, m.ID, "the ODB would lose its quorum meanwhile; start the other members, and wait until they are in sync")), nil
	}
	// Without the start of the log, the member receives this state instead of replaying commands.
	err := inst.snapshotRetaining(min(trailingLogs, inst.raft.LastIndex()/2))
	if err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return rejected(odb.Errorf(odb.Conflict, opRepair, m.ID, "the leader cannot take a snapshot; try again later: %w", err)), nil
	}
	self := raft.Server{ID: inst.config.LocalID, Address: raft.ServerAddress(inst.peers.address(s.cfg.ID))}
	return outcome{Result: encode(text{s.addressOf(self)})}, nil
}

// outvotedFolders returns the folders with the files that repairs have replaced.
func (s *Store) outvotedFolders() []string {
	all, _ := globIn(s.cfg.Folder, outvotedPrefix+"*") //nolint:errcheck // the pattern is valid
	return all
}
