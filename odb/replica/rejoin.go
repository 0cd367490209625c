package replica

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb"
)

// Keys in the log store.
const (
	termKey        = "CurrentTerm" // raft's own key
	noVoteUntilKey = "quiet until" // the log index that the replica must reach before it may vote
)

// noElectionTimeout is an election timeout so long that the replica never starts an election.
const noElectionTimeout = 10 * 365 * 24 * time.Hour

// probePeers connects to the other members before raft starts, so that they can detect a disk restored
// from an old image. Peers that do not respond within the base interval ([Config.Pace]) are skipped.
func (s *Store) probePeers(ctx context.Context, inst *instance) error {
	all, err := inst.storedServers()
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.peers = all
	s.mu.Unlock()
	inst.starts = s.starts
	inst.stream.setHandshake(inst.epochHeader, inst.acceptEpoch, func(c net.Conn) error { return s.handshake(inst, c) })
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace)
	defer cancel()
	var work sync.WaitGroup
	for _, x := range all {
		if string(x.ID) != s.cfg.ID {
			work.Go(func() { inst.probe(ctx, s.addressOf(x), s.cfg.Pace/probeAttempts) })
		}
	}
	work.Wait()
	return inst.stopper.stopped()
}

// probeAttempts is how many times a starting replica tries to reach each peer.
const probeAttempts = 10

// probe connects to a member repeatedly until a handshake succeeds, ctx is done or the instance
// stops.
func (inst *instance) probe(ctx context.Context, address string, interval time.Duration) {
	for {
		if c, err := inst.stream.connect(ctx, address); err == nil {
			_ = c.Close() // only the handshake was needed
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-inst.stopper.done:
			return
		case <-time.After(interval):
		}
	}
}

// storedServers returns the latest membership in the log or snapshot.
func (inst *instance) storedServers() ([]raft.Server, error) {
	return storedServers(inst.logStore, inst.snapshots)
}

func storedServers(log *logStore, snapshots raft.SnapshotStore) (all []raft.Server, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("read membership from the log: %v", p)
		}
	}()
	log.mu.Lock()
	err = log.run(`SELECT data FROM entry WHERE type = ? ORDER BY position DESC LIMIT 1`, func(s *sqlite3.Stmt) {
		all = raft.DecodeConfiguration(s.ColumnBlob(0, nil)).Servers
	}, int64(raft.LogConfiguration))
	log.mu.Unlock()
	if len(all) > 0 || err != nil {
		return all, err
	}
	saved, err := snapshots.List()
	if err == nil && len(saved) > 0 {
		all = saved[0].Configuration.Servers
	}
	return all, err
}

// rejoinAfterRollback rejoins the group after the disk was restored from an old image. A quorum of
// the other members first demotes this replica to a non-voter; the replica can then be treated like
// a follower that has been offline for a long time.
func (s *Store) rejoinAfterRollback(ctx context.Context, rollback *rollbackError) error {
	p, err := s.awaitDemotion(ctx, rollback)
	if err != nil {
		return fmt.Errorf("%w (%w)", rollback, err)
	}
	return s.rejoin(ctx, rollback, p)
}

// maxStartsPerLogIndex is an assumed upper bound on how often a replica restarts between two log entries. After
// a disk rollback, the log index times this value gives a start count above any that a peer has seen.
const maxStartsPerLogIndex = 1 << 20

// rejoin restarts a replica that was demoted to a non-voter. The replica does not vote until it has the
// log up to demotedAt.
func (s *Store) rejoin(ctx context.Context, rollback *rollbackError, demotedAt point) error {
	return s.reopen(ctx, func(inst *instance) error {
		term, err := inst.logStore.GetUint64([]byte(termKey))
		if err != nil {
			return err
		}
		// A member that was not asked may know a higher start count than rollback. It would reject this
		// replica at their first contact, which is usually an election that needs its vote.
		s.starts = s.starts.reset(max(rollback.startCount, demotedAt.Position*maxStartsPerLogIndex))
		return inst.logStore.write("write log file", func() error {
			for name, value := range map[string][]byte{
				startCountKey:  encode(s.starts),
				termKey:        binary.BigEndian.AppendUint64(nil, max(term, demotedAt.Term)),
				noVoteUntilKey: binary.BigEndian.AppendUint64(nil, demotedAt.Position),
			} {
				if err := inst.logStore.put(name, value); err != nil {
					return err
				}
			}
			return nil
		})
	})
}

// requestDemotion asks the leader to demote this replica to a non-voter, trying peerAddress and all
// known peers. It returns the log position from which the replica may vote again.
func (s *Store) requestDemotion(ctx context.Context, peerAddress string) (p point, err error) {
	s.mu.RLock()
	addresses := []string{peerAddress}
	for _, x := range s.peers {
		if string(x.ID) != s.cfg.ID {
			addresses = append(addresses, s.addressOf(x))
		}
	}
	s.mu.RUnlock()
	slices.Sort(addresses)
	ctx, cancel := context.WithTimeout(ctx, leaderWaitTicks*s.cfg.Pace)
	defer cancel()
	err = errNoLeader
	for _, a := range slices.Compact(addresses) {
		if a == "" {
			continue
		}
		var out outcome
		if aerr := s.forward(ctx, a, request{ID: odb.NewID(), Name: "lay down vote", Args: encode(Member{ID: s.cfg.ID})}, &out); aerr != nil {
			err = errors.Join(err, aerr)
			continue
		}
		if err := out.Fault.err(); err != nil {
			return p, err
		}
		return p, decode(out.Result, &p)
	}
	return p, err
}

// serveDemotion demotes to a non-voter a member whose disk has lost its record of votes and
// acknowledged entries. It runs on the leader.
func (s *Store) serveDemotion(ctx context.Context, inst *instance, r request) (outcome, error) {
	var m Member
	if err := decode(r.Args, &m); err != nil {
		return outcome{}, err
	}
	all := raftServers(inst)
	i := slices.IndexFunc(all, func(x raft.Server) bool { return string(x.ID) == m.ID })
	if i < 0 {
		return rejected(odb.Errorf(odb.NotFound, r.Name, m.ID, "not a member of the replica group")), nil
	}
	if m.ID == s.cfg.ID {
		return outcome{}, errNoLeader
	}
	if all[i].Suffrage == raft.Voter {
		if err := inst.wait(inst.raft.DemoteVoter(all[i].ID, 0, s.cfg.Pace)); err != nil {
			return outcome{}, errors.Join(errOutcomeUnknown, err)
		}
	}
	p, err := s.leaderReadIndex(ctx, inst)
	return outcome{Result: encode(p)}, err
}

// suspendVoting prevents a rejoining replica from voting or starting elections until it has every entry that
// was committed when it was demoted to a non-voter.
func (inst *instance) suspendVoting() error {
	until, err := inst.logStore.GetUint64([]byte(noVoteUntilKey))
	if err != nil || until == 0 {
		return err
	}
	inst.noVoteUntil.Store(until)
	inst.config.HeartbeatTimeout, inst.config.ElectionTimeout = noElectionTimeout, noElectionTimeout
	return nil
}

// resumeVoting reverses suspendVoting once the replica has caught up.
func (inst *instance) resumeVoting(timeout time.Duration) error {
	until := inst.noVoteUntil.Load()
	if until == 0 || inst.raft.CommitIndex() < until {
		return nil
	}
	_ = inst.logStore.SetUint64([]byte(noVoteUntilKey), 0) // never fails; see logStore.Set
	inst.noVoteUntil.Store(0)
	c := inst.raft.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = timeout, timeout
	return inst.raft.ReloadConfig(c)
}

// observingTransport wraps raft's transport to record the progress of peers, contact with leaders,
// and confirmations of this member's leadership.
type observingTransport struct {
	*raft.NetworkTransport
	inst *instance
}

// newObservingTransport wraps the instance's transport and starts forwarding incoming RPCs to raft.
func (inst *instance) newObservingTransport() *observingTransport {
	inst.rpcs, inst.answered = make(chan raft.RPC), make(chan raft.RPC, 1)
	go inst.filterRPCs() // exits when the instance stops
	return &observingTransport{inst.transport, inst}
}

// SetHeartbeatHandler implements [raft.Transport]. Raft's own handler is not used; see [instance.receiveHeartbeat].
func (t *observingTransport) SetHeartbeatHandler(func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(t.inst.receiveHeartbeat)
}

// Consumer implements [raft.Transport].
func (t *observingTransport) Consumer() <-chan raft.RPC { return t.inst.rpcs }

// AppendEntries implements [raft.Transport] and records the member's acknowledgment and progress.
// Raft also sends heartbeats through this method, so those records stay current.
func (t *observingTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	req.Entries = limitBatch(req.Entries) // raft derives the member's progress from the request
	sentAt := time.Now()
	err := t.NetworkTransport.AppendEntries(id, target, req, resp)
	if err != nil {
		if req.PrevLogEntry > 0 || len(req.Entries) > 0 { // not a heartbeat
			t.inst.awaitMember(id, req.Term)
		}
		return err
	}
	t.inst.heartbeats.responded(id)
	if resp.Success {
		t.inst.leadershipAcks.record(id, req.Term, sentAt)
	}
	if len(req.Entries) == 0 { // otherwise LastLog is from before the entries
		t.inst.peers.recordProgress(string(id), cmp.Or(resp.Term, req.Term), resp.LastLog)
	}
	return nil
}
