package replica

import (
	"context"
	"errors"
	"io"
	"net"
	"time"
)

// resign has the leader remove this replica's vote. If no known member leads, as when the log
// that listed the members is lost, it waits for the leader to call.
func (s *Store) resign(ctx context.Context, f *forgotten) (point, error) {
	p, err := s.layDownVote(ctx, f.at)
	if err == nil {
		return p, nil
	}
	caller, called := s.awaitCaller(ctx)
	if !called {
		return p, err
	}
	f.by, f.at, f.count = caller.by, caller.at, max(f.count, caller.count)
	return s.layDownVote(ctx, f.at)
}

// callerWait is how long a stopped replica listens, in paces. A leader redials an unreachable
// member twice per pace.
const callerWait = 2

var errListening = errors.New("the replica is stopped")

// awaitCaller returns the address of the next member that opens a raft connection, and the
// newest opening of this replica that it knows. The connection ends before any raft message.
func (s *Store) awaitCaller(ctx context.Context) (caller forgotten, called bool) {
	s.renewing.Lock() // a life must not lose its lane
	defer s.renewing.Unlock()
	if s.Writable(ctx) == nil {
		return caller, false
	}
	callers := make(chan forgotten, 1)
	lane := s.crossing.raftLane()
	defer lane.cut()
	anyEra := func(r io.Reader) bool {
		_, err := io.CopyN(io.Discard, r, eraSize)
		return err == nil
	}
	lane.introduce(nil, anyEra, func(conn net.Conn) error {
		var they introduction
		var theirs verdict
		// Without openings the caller records nothing and responds with the count that it knows.
		if exchange(conn, introduction{ID: s.cfg.ID}, &they) == nil && exchange(conn, verdict{}, &theirs) == nil && they.Address != "" {
			select {
			case callers <- forgotten{by: they.ID, at: they.Address, count: theirs.Count}:
			default:
			}
		}
		return errListening
	})
	select {
	case caller = <-callers:
		return caller, true
	case <-ctx.Done():
	case <-time.After(callerWait * s.cfg.Pace):
	}
	return caller, false
}
