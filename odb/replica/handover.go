package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

var errNoSuccessor = errors.New("no eligible member is reachable and in sync")

// transferLeadership makes one of the candidates the leader, but never an outvoted one. It promotes a non-voter
// only if no candidate votes. Writes continue until a successor is found.
//
// It replaces raft's LeadershipTransfer, which rejects writes while it waits for a dead member. If that call
// is repeated and leadership is then lost, raft rejects them in every later term too.
func (s *Store) transferLeadership(ctx context.Context, inst *instance, candidates []raft.Server) error {
	candidates = inst.withoutOutvoted(candidates)
	var nodes, witnesses []raft.Server
	anyVoter := slices.ContainsFunc(candidates, isVoter)
	for _, x := range candidates {
		switch {
		case anyVoter && !isVoter(x):
		case isWitness(x):
			witnesses = append(witnesses, x)
		default:
			nodes = append(nodes, x)
		}
	}
	successor, err := s.firstInSync(ctx, inst, nodes)
	if err != nil && len(witnesses) > 0 {
		successor, err = s.firstInSync(ctx, inst, witnesses)
	}
	if err == nil && !anyVoter {
		err = inst.wait(inst.raft.AddVoter(successor.ID, successor.Address, 0, s.cfg.Pace))
	}
	if err != nil {
		return err
	}
	if err := s.yieldTo(ctx, inst, successor); err != nil {
		return fmt.Errorf("member %s did not take over: %w", successor.ID, err)
	}
	s.log.InfoContext(ctx, "transferred ODB Raft leadership", "member", successor.ID)
	return nil
}

// firstInSync returns the first of the members to confirm that it has applied every committed entry. It
// waits at most one election timeout.
func (s *Store) firstInSync(ctx context.Context, inst *instance, members []raft.Server) (raft.Server, error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.ElectionTimeout)
	defer cancel()
	p, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return raft.Server{}, err
	}
	type response struct {
		member raft.Server
		err    error
	}
	responses := make(chan response, len(members))
	for _, x := range members {
		go func() { responses <- response{x, s.awaitCatchUp(ctx, s.addressOf(x), p)} }()
	}
	err = errNoSuccessor
	for range members {
		r := <-responses // bounded by ctx
		if r.err == nil {
			return r.member, nil
		}
		err = fmt.Errorf("%w; %w", err, r.err)
	}
	return raft.Server{}, err
}

// yieldTo asks a voter to start an election, and waits until this member has stepped down. The voter needs
// the whole log to win, so new commands are rejected until the pending ones have finished, and then for at
// most one election timeout.
func (s *Store) yieldTo(ctx context.Context, inst *instance, successor raft.Server) error {
	inst.proposals.Lock()
	defer inst.proposals.Unlock()
	ctx, cancel := context.WithTimeout(ctx, s.cfg.ElectionTimeout)
	defer cancel()
	steppedDown := inst.leader.context().Done()
	if _, err := s.firstInSync(ctx, inst, []raft.Server{successor}); err != nil {
		return err
	}
	s.log.DebugContext(ctx, "asking a member to take over ODB Raft leadership", "member", successor.ID)
	failed := make(chan error, 1)
	go func() { // ends with the transport's timeout or with the instance
		if err := inst.transport.TimeoutNow(successor.ID, successor.Address, inst.electionRequest(), new(raft.TimeoutNowResponse)); err != nil {
			failed <- err
		}
	}()
	select {
	case <-steppedDown:
		return nil
	case err := <-failed:
		return err
	case <-inst.stopper.done:
		return inst.stopper.stopped()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// electionRequest returns the request that makes its receiver start an election at once.
func (inst *instance) electionRequest() *raft.TimeoutNowRequest {
	return &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: inst.config.ProtocolVersion, ID: []byte(inst.config.LocalID)}}
}
