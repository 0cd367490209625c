package replica

import (
	"context"
	"errors"
	"io"
	"net"
	"time"
)

// awaitDemotion asks the leader to demote this replica to a non-voter. If no known member is the
// leader, for example because the log that listed the members is lost, it waits for the leader to
// connect and asks again.
func (s *Store) awaitDemotion(ctx context.Context, rollback *rollbackError) (point, error) {
	p, err := s.requestDemotion(ctx, rollback.peerAddress)
	if err == nil {
		return p, nil
	}
	caller, connected := s.awaitPeerConnection(ctx)
	if !connected {
		return p, err
	}
	rollback.peerID, rollback.peerAddress, rollback.startCount = caller.peerID, caller.peerAddress, max(rollback.startCount, caller.startCount)
	return s.requestDemotion(ctx, rollback.peerAddress)
}

// peerWaitTicks is how long a stopped replica waits for a peer to connect, in ticks ([Config.Pace],
// 1 s by default). A leader redials an unreachable member twice per tick.
const peerWaitTicks = 2

var errStopped = errors.New("the replica is stopped")

// awaitPeerConnection waits for a member to open a raft connection to this stopped replica, and closes the
// connection after the handshake. caller is not a failure, despite its type. It holds that member's ID and
// address, and the highest start count that the member has seen for this replica.
func (s *Store) awaitPeerConnection(ctx context.Context) (caller rollbackError, connected bool) {
	s.reopenMu.Lock() // a running instance must not lose its stream layer
	defer s.reopenMu.Unlock()
	if s.Writable(ctx) == nil {
		return caller, false
	}
	callers := make(chan rollbackError, 1)
	stream := s.mux.newRaftLayer()
	defer stream.closeAll()
	anyEpoch := func(r io.Reader) bool {
		_, err := io.CopyN(io.Discard, r, epochSize)
		return err == nil
	}
	stream.setHandshake(nil, anyEpoch, func(conn net.Conn) error {
		var peer introduction
		var theirs verdict
		// Given no start count, the caller records nothing and responds with the count that it knows.
		if exchangeMessages(conn, introduction{ID: s.cfg.ID}, &peer) == nil && exchangeMessages(conn, verdict{}, &theirs) == nil && peer.Address != "" {
			select {
			case callers <- rollbackError{peerID: peer.ID, peerAddress: peer.Address, startCount: theirs.Count}:
			default:
			}
		}
		return errStopped
	})
	select {
	case caller = <-callers:
		return caller, true
	case <-ctx.Done():
	case <-time.After(peerWaitTicks * s.cfg.Pace):
	}
	return caller, false
}
