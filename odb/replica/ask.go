package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
)

// request is what a member asks of the leader: to have a command done, or one of tasks.
type request struct {
	ID    string // the same in every attempt
	Name  string
	Args  []byte
	Again bool // an attempt came before, of which nobody knows what became
}

// Why a request has no outcome. After errUnsure it may have been done.
var (
	errElsewhere = errors.New("no leader is reachable")
	errUnsure    = errors.New("the leader was lost before a quorum confirmed the write; its outcome is unknown")
)

// point is a place in the log up to which all is committed, and the time of the leader.
type point struct {
	Position, Term uint64
	Now            time.Time
}

type idKey struct{}

// WithID returns a context in which one write has this id, of [odb.NewID]. When its
// outcome is not known, the same write with the same id is safe: it counts once, for at
// least an hour. Without one a write has an id of its own, and repeats itself for a while.
func WithID(ctx context.Context, id string) context.Context {
	return context.WithValue(ctx, idKey{}, id)
}

// ask has the leader do something and returns what it says. An error without an outcome is
// Unavailable; with [odb.Away] as its cause nothing was done.
func ask[R any](ctx context.Context, s *Store, name, key string, args any) (R, error) {
	var result R
	if err := ctx.Err(); err != nil {
		return result, odb.Errorf(odb.Unavailable, name, key, "%w", err)
	}
	r := request{Name: name, Args: encode(args)}
	if id, ok := ctx.Value(idKey{}).(string); ok {
		r.ID, r.Again = id, true
	} else {
		r.ID = odb.NewID()
	}
	var out outcome
	unsure := r.Again
	err := s.persist(ctx, func(ctx context.Context, l *life) (err error) {
		out, err = s.request(ctx, l, r)
		if errors.Is(err, errUnsure) {
			r.Again, unsure = true, true
		}
		if err == nil && out.Fault != nil && out.Fault.Frozen != nil { // a copy runs, for a moment
			r.ID, unsure = r.ID+"+", false // what was refused with the old one stays so
			return out.Fault.Frozen
		}
		return err
	})
	if away, ok := err.(*odb.Away); ok { //nolint:errorlint // persist returns it bare
		if err = away.Err; !unsure {
			err = away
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

// request brings a request to the leader, which may be this one.
func (s *Store) request(ctx context.Context, l *life, r request) (outcome, error) {
	if l.raft.State() == raft.Leader {
		return s.lead(ctx, l, r)
	}
	address := s.leader(l)
	if address == "" {
		return outcome{}, errElsewhere
	}
	var out outcome
	return out, s.post(ctx, address, r, &out)
}

// leader returns where the leader is; empty when there is none.
func (s *Store) leader(l *life) string {
	address, id := l.raft.LeaderWithID()
	if now := s.cfg.Address(string(id)); id != "" && now != "" {
		return now
	}
	return string(address)
}

// task is what the leader does besides writing a command.
type task func(s *Store, ctx context.Context, l *life, r request) (outcome, error)

func tasks(name string) task {
	switch name {
	case "point":
		return func(s *Store, ctx context.Context, l *life, _ request) (outcome, error) {
			p, err := s.verify(ctx, l)
			return outcome{Result: encode(p)}, err
		}
	case "take lease", "renew lease", "release lease", "read lease", "write runs", "give up runs":
		return (*Store).leaseTask
	case "free storage":
		return (*Store).free
	case "report node":
		return (*Store).seeMember
	case "list nodes":
		return (*Store).listMembers
	case "store packages":
		return (*Store).storePackages
	case "add to the group", "remove from the group":
		return (*Store).changeGroup
	case "lay down vote":
		return (*Store).takeVote
	}
	return (*Store).command
}

// lead answers a request as the leader. After any error but errUnsure nothing was done.
func (s *Store) lead(ctx context.Context, l *life, r request) (outcome, error) {
	if l.raft.State() != raft.Leader {
		return outcome{}, errElsewhere
	}
	return tasks(r.Name)(s, ctx, l, r)
}

// command writes a request into the log and returns what came of it.
func (s *Store) command(ctx context.Context, l *life, r request) (outcome, error) {
	if s.operations[r.Name] == nil || formatOf(r.Name) > s.cfg.format {
		return refused(odb.Errorf(odb.Unavailable, r.Name, "", "the leader runs an older version that does not support this operation; upgrade it first")), nil
	}
	return s.propose(ctx, l, r.ID, r.Name, r.Args)
}

func (s *Store) propose(ctx context.Context, l *life, id, name string, args []byte) (outcome, error) {
	if older := s.olderMember(ctx, l, formatOf(name)); older != "" {
		return refused(odb.Errorf(odb.Unavailable, name, "", "member %s runs an older version that does not support this operation; upgrade it first", older)), nil
	}
	f := l.raft.Apply(encode(command{Format: formatOf(name), ID: id, Name: name, At: s.clock.now(), Args: args}), s.cfg.Pace)
	if err := f.Error(); err != nil {
		// Of these raft says that the log did not get it.
		for _, refused := range []error{raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout} {
			if errors.Is(err, refused) {
				return outcome{}, errElsewhere
			}
		}
		return outcome{}, fmt.Errorf("%w: %w", errUnsure, err)
	}
	var out outcome
	data, ok := f.Response().([]byte)
	if !ok {
		return out, fmt.Errorf("%w: %v", errUnsure, f.Response())
	}
	if err := decode(data, &out); err != nil {
		return out, fmt.Errorf("%w: %w", errUnsure, err)
	}
	return out, nil
}

// point returns up to where the log has to be made for a read that begins now.
func (s *Store) point(ctx context.Context, l *life) (point, error) {
	if l.raft.State() == raft.Leader {
		return s.verify(ctx, l)
	}
	var p point
	out, err := s.request(ctx, l, request{Name: "point"})
	if err == nil {
		err = decode(out.Result, &p)
	}
	if err == nil {
		s.clock.follow(p.Now)
	}
	return p, err
}

// verify is point for the leader: a majority says that it still is the leader.
func (s *Store) verify(ctx context.Context, l *life) (point, error) {
	for asked := time.Now(); ; {
		p := point{Position: l.raft.CommitIndex(), Term: l.raft.CurrentTerm()}
		if l.raft.State() != raft.Leader {
			return p, errElsewhere
		}
		var last raft.Log
		err := l.journal.GetLog(p.Position, &last)
		if err == nil && last.Term == p.Term {
			if err := s.confirm(ctx, l, p.Term, asked); err != nil {
				return p, fmt.Errorf("%w: %w", errElsewhere, err)
			}
			s.clock.lead()
			p.Now = s.clock.now()
			return p, nil
		}
		select { // a new leader first has to commit something of its own
		case <-ctx.Done():
			return p, ctx.Err()
		case <-l.brake.done:
			return p, l.brake.stopped()
		case <-time.After(time.Millisecond):
		}
	}
}

// confirm has a majority say that this member leads, in answer to what is sent after a
// moment. Raft only sees to it that they are asked: it would count a yes, too, that was said
// before and comes now, such as to a process that was frozen meanwhile.
func (s *Store) confirm(ctx context.Context, l *life, term uint64, moment time.Time) error {
	said := make(chan error, 1)
	go func() { said <- l.raft.VerifyLeader().Error() }() // it ends with the life at the latest
	latest := time.NewTimer(2 * s.cfg.Pace)
	defer latest.Stop()
	for {
		confirmed, more := l.confirmed.since(moment, term, l.config.LocalID, servers(l))
		if confirmed {
			return nil
		}
		select {
		case <-more:
		case err := <-said:
			if err != nil {
				return err
			}
			said = nil
		case <-ctx.Done():
			return ctx.Err()
		case <-latest.C:
			return errors.New("no quorum confirms this member as the leader")
		}
	}
}
