package replica

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
)

// request asks the leader to commit a command or run a [leaderHandler].
type request struct {
	ID    string // the same in every attempt
	Name  string
	Args  []byte
	Again bool      // this is a retry, and an earlier attempt may have been applied
	Now   time.Time // the sending node's time; zero from a witness

	Fence *odb.Lease // see [Store.proposeFenced]
}

// Errors for a request that received no result. After errOutcomeUnknown, the request may still have
// been applied.
var (
	errNoLeader       = errors.New("no leader is reachable")
	errOutcomeUnknown = errors.New("the leader was lost before a quorum confirmed the write; its outcome is unknown")
)

// point is a Raft read index: a committed log position with its term, and the leader's current time. A replica
// can serve a linearizable read once it has applied the log up to that position.
type point struct {
	Position, Term uint64
	Now            time.Time
}

// writeIDKey is the context key for the ID that [WithID] sets.
type writeIDKey struct{}

// WithID returns a context that makes one write idempotent. id must come from [odb.NewID]. If the write's
// outcome is unknown, the caller can retry it with the same ID for at least an hour, and it is applied only
// once. Without WithID, a write generates its own ID and is retried internally for a limited time.
func WithID(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, writeIDKey{}, id)
}

// submit sends the named request to the leader and returns its result; key identifies the affected item in
// errors. If no response arrives, the error is Unavailable. That error wraps [odb.Away] if the request is known
// not to have been applied.
func submit[R any](ctx context.Context, s *Store, name, key string, args any) (R, error) {
	var result R
	if err := ctx.Err(); err != nil {
		return result, odb.Errorf(odb.Unavailable, name, key, "%w", err)
	}
	r := request{Name: name, Args: encode(args), Fence: fenceFor(ctx, name)}
	if id, ok := ctx.Value(writeIDKey{}).(string); ok {
		r.ID, r.Again = id, true
	} else {
		r.ID = odb.NewID()
	}
	var out outcome
	maybeApplied := r.Again
	err := s.withRetry(ctx, func(ctx context.Context, inst *instance) (err error) {
		out, err = s.sendToLeader(ctx, inst, r)
		if errors.Is(err, errOutcomeUnknown) {
			r.Again, maybeApplied = true, true
		}
		if err == nil && out.Fault != nil && out.Fault.Frozen != nil { // briefly frozen for a copy
			r.ID, maybeApplied = r.ID+"+", false // the old ID would replay the rejection
			return out.Fault.Frozen
		}
		return err
	})
	if notApplied, ok := err.(*odb.Away); ok { //nolint:errorlint // withRetry returns it unwrapped
		err = notApplied.Err
		if !maybeApplied {
			err = notApplied
		}
		return result, odb.Errorf(odb.Unavailable, name, key, "%w", err)
	}
	if err != nil {
		return result, err
	}
	if len(out.Result) > 0 {
		if err := decode(out.Result, &result); err != nil {
			return result, odb.Errorf(odb.Internal, name, key, "%w", err)
		}
	}
	return result, out.Fault.err()
}

// sendToLeader serves a request if this member is the leader, and otherwise forwards it to the leader.
func (s *Store) sendToLeader(ctx context.Context, inst *instance, r request) (outcome, error) {
	if inst.raft.State() == raft.Leader {
		return s.serveAsLeader(ctx, inst, r)
	}
	address := s.leaderAddress(inst)
	if address == "" {
		return outcome{}, errNoLeader
	}
	if !inst.isWitness() {
		r.Now = s.cfg.Clock()
	}
	var out outcome
	return out, s.forward(ctx, address, r, &out)
}

// leaderAddress returns the leader's address, or "" if there is no leader. The address that the leader
// advertises is the last resort, because that of a witness cannot be dialed.
func (s *Store) leaderAddress(inst *instance) string {
	advertised, id := inst.raft.LeaderWithID()
	if id == "" {
		return ""
	}
	return cmp.Or(s.cfg.Address(string(id)), inst.peers.address(string(id)), string(advertised))
}

// leaderHandler serves one kind of request on the leader.
type leaderHandler func(s *Store, ctx context.Context, inst *instance, r request) (outcome, error)

// handlerFor returns the leader's handler for the named request.
func handlerFor(name string) leaderHandler {
	switch name {
	case "point":
		return func(s *Store, ctx context.Context, inst *instance, _ request) (outcome, error) {
			p, err := s.leaderReadIndex(ctx, inst)
			return outcome{Result: encode(p)}, err
		}
	case "take lease", "renew lease", "release lease", "read lease", "write runs", "give up runs":
		return (*Store).serveLease
	case "free storage", freeDecidedCommand:
		return (*Store).serveFreeStorage
	case "report node":
		return (*Store).serveMemberReport
	case "list nodes":
		return (*Store).serveListMembers
	case "store packages":
		return (*Store).serveStorePackages
	case "add to the group", "remove from the group":
		return (*Store).serveMembershipChange
	case "lay down vote":
		return (*Store).serveDemotion
	case compareRequest:
		return (*Store).serveComparison
	case prepareRepairRequest:
		return (*Store).servePrepareRepair
	}
	return (*Store).serveCommand
}

// serveAsLeader serves a request on the leader. After any error except errOutcomeUnknown, nothing
// was applied.
func (s *Store) serveAsLeader(ctx context.Context, inst *instance, r request) (outcome, error) {
	if inst.raft.State() != raft.Leader {
		return outcome{}, errNoLeader
	}
	if inst.isWitness() {
		if err := s.adoptNodeTime(r); err != nil {
			return outcome{}, err
		}
	}
	if r.Name != "point" && r.Name != "list nodes" { // a node reads before it can vote on the time
		if err := s.awaitClock(ctx, inst); err != nil {
			return outcome{}, err
		}
	}
	return handlerFor(r.Name)(s, ctx, inst, r)
}

// serveCommand commits a request as a command and returns its outcome.
func (s *Store) serveCommand(ctx context.Context, inst *instance, r request) (outcome, error) {
	if s.commands[r.Name] == nil || formatOf(r.Name) > s.cfg.format {
		return rejected(odb.Errorf(odb.Unavailable, r.Name, "", "the leader runs an older version that does not support this operation; upgrade it first")), nil
	}
	return s.proposeFenced(ctx, inst, r)
}

// propose appends a command to the Raft log and waits for its outcome. It rejects a command that a
// responding member's release does not support.
func (s *Store) propose(ctx context.Context, inst *instance, requestID, name string, args []byte) (outcome, error) {
	if err := s.requireFormat(ctx, inst, name); err != nil {
		return rejected(err), nil
	}
	if !inst.proposals.TryRLock() {
		return outcome{}, errNoLeader
	}
	defer inst.proposals.RUnlock()
	return s.appendCommand(inst, requestID, name, args)
}

// requireFormat returns an error if a responding member's release does not support the named command.
func (s *Store) requireFormat(ctx context.Context, inst *instance, name string) error {
	if older := s.findOutdatedMember(ctx, inst, formatOf(name)); older != "" {
		return odb.Errorf(odb.Unavailable, name, "", "member %s runs an older version that does not support this operation; upgrade it first", older)
	}
	return nil
}

// appendCommand commits a command with the group's current time. The caller holds inst.proposals.
func (s *Store) appendCommand(inst *instance, requestID, name string, args []byte) (outcome, error) {
	f := inst.raft.Apply(encode(command{Format: formatOf(name), ID: requestID, Name: name, At: s.clock.now(), Args: args}), s.cfg.Pace)
	if err := inst.wait(f); err != nil {
		// Raft guarantees that the entry was not appended after these errors.
		for _, notAppended := range []error{raft.ErrNotLeader, raft.ErrEnqueueTimeout} {
			if errors.Is(err, notAppended) {
				return outcome{}, errNoLeader
			}
		}
		return outcome{}, fmt.Errorf("%w: %w", errOutcomeUnknown, err)
	}
	var out outcome
	data, ok := f.Response().([]byte)
	if !ok {
		return out, fmt.Errorf("%w: %v", errOutcomeUnknown, f.Response())
	}
	if err := decode(data, &out); err != nil {
		return out, fmt.Errorf("%w: %w", errOutcomeUnknown, err)
	}
	return out, nil
}

// readIndex returns the position up to which the log must be applied for a read that starts now.
func (s *Store) readIndex(ctx context.Context, inst *instance) (point, error) {
	if inst.raft.State() == raft.Leader {
		return s.leaderReadIndex(ctx, inst)
	}
	var p point
	out, err := s.sendToLeader(ctx, inst, request{Name: "point"})
	if err == nil {
		err = decode(out.Result, &p)
	}
	if err == nil {
		s.clock.syncTo(p.Now)
	}
	return p, err
}

// leaderReadIndex is readIndex on the leader. It confirms the leadership with a quorum.
func (s *Store) leaderReadIndex(ctx context.Context, inst *instance) (point, error) {
	for requestedAt := time.Now(); ; {
		p := point{Position: inst.raft.CommitIndex(), Term: inst.raft.CurrentTerm()}
		if inst.raft.State() != raft.Leader {
			return p, errNoLeader
		}
		var last raft.Log
		err := inst.logStore.GetLog(p.Position, &last)
		if err == nil && last.Term == p.Term {
			if err := s.confirmLeadership(ctx, inst, p.Term, requestedAt); err != nil {
				return p, fmt.Errorf("%w: %w", errNoLeader, err)
			}
			if !inst.isWitness() {
				s.clock.useLocal()
			}
			p.Now = s.clock.now()
			return p, nil
		}
		select { // a new leader must first commit an entry of its own term
		case <-ctx.Done():
			return p, ctx.Err()
		case <-inst.stopper.done:
			return p, inst.stopper.stopped()
		case <-time.After(time.Millisecond):
		}
	}
}

// confirmLeadership waits until a quorum has acknowledged requests that were sent after the time since. It
// calls raft's VerifyLeader to send such requests, but does not trust a successful result. VerifyLeader also
// counts late responses to older requests, such as those that a suspended process receives when it resumes.
func (s *Store) confirmLeadership(ctx context.Context, inst *instance, term uint64, since time.Time) error {
	verified := make(chan error, 1)
	go func() { verified <- inst.raft.VerifyLeader().Error() }() // never exits if raft drops it; see [instance.wait]
	latest := time.NewTimer(2 * s.cfg.Pace)
	defer latest.Stop()
	for {
		confirmed, more := inst.leadershipAcks.quorumSince(since, term, inst.config.LocalID, raftServers(inst))
		if confirmed {
			return nil
		}
		select {
		case <-more:
		case err := <-verified:
			if err != nil {
				return err
			}
			verified = nil
		case <-ctx.Done():
			return ctx.Err()
		case <-latest.C:
			return errors.New("no quorum confirms this member as the leader")
		}
	}
}
