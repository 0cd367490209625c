package replica

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"
	"time"

	"signalbox.internal/odb"
)

// Timing for the replica of a stopped node.
const (
	// offlineTick is the base interval ([Config.Pace]). It is short because no peer is contacted.
	offlineTick = 100 * time.Millisecond
	// offlineLeaderWait is how long the replica may take to elect itself. It is long because the host may be busy.
	offlineLeaderWait = 10 * time.Second
)

// OpenStopped opens the replica of a stopped node. The replica contacts no peers, so it can only report
// its local view, unless it is the only member or a recovery is forced ([Store.Alone]). OpenStopped uses
// only ID, Folder, Clock and Log of cfg.
func OpenStopped(ctx context.Context, cfg Config) (*Store, error) {
	if _, err := os.Stat(filepath.Join(cfg.Folder, logFile)); errors.Is(err, fs.ErrNotExist) {
		return nil, odb.Errorf(odb.NotFound, opOpenStopped, cfg.Folder, "the directory contains no ODB replica")
	}
	return openOffline(ctx, cfg)
}

// Found founds (bootstraps) a Raft group in the folder unless it already has one, and returns the open replica.
// Like [OpenStopped], it is for a stopped node and uses only ID, Folder, Clock and Log of cfg.
func Found(ctx context.Context, cfg Config) (*Store, error) {
	s, err := openOffline(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := s.Begin(ctx, cfg.ID); err != nil {
		return nil, errors.Join(err, s.Close()) //nolint:contextcheck // closing has no context
	}
	return s, nil
}

// openOffline opens a replica that neither dials nor accepts connections.
func openOffline(ctx context.Context, cfg Config) (*Store, error) {
	cfg.Listener, cfg.Dial = &idleListener{closed: make(chan struct{})}, func(context.Context, string) (net.Conn, error) { return nil, errOffline }
	cfg.Pace, cfg.leaderWait, cfg.offline = offlineTick, offlineLeaderWait, true
	return Open(ctx, cfg)
}

// opOpenStopped is the operation name in errors from opening a stopped node's replica.
const opOpenStopped = "open ODB of a stopped node"

// OpenAlone opens the replica of a stopped node that is the only member of its Raft group, so that its
// folder has the whole ODB; see [OpenStopped]. For any other replica it changes nothing and returns a
// Conflict error that tells the user what to do instead.
func OpenAlone(ctx context.Context, cfg Config) (*Store, error) {
	s, err := OpenStopped(ctx, cfg)
	if err != nil {
		return nil, err
	}
	all, err := s.Members()
	if err == nil && (len(all) != 1 || all[0].ID != cfg.ID) {
		err = odb.Errorf(odb.Conflict, opOpenStopped, cfg.Folder,
			"the ODB is replicated across %d nodes, so a stopped node may not have the latest data; start this node, or run the command on a running node", max(len(all), 2))
	}
	if err == nil {
		_, err = s.Info(ctx) // waits until it is the leader
	}
	if err != nil {
		return nil, errors.Join(err, s.Close()) //nolint:contextcheck // closing has no context
	}
	return s, nil
}

var errOffline = errors.New("other replicas are not contacted while the node is stopped")

// idleListener is a listener that never receives a connection.
type idleListener struct {
	once   sync.Once
	closed chan struct{}
}

// Accept waits until the listener is closed.
func (l *idleListener) Accept() (net.Conn, error) {
	<-l.closed
	return nil, net.ErrClosed
}

// Close unblocks Accept.
func (l *idleListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr returns a placeholder.
func (l *idleListener) Addr() net.Addr { return &net.UnixAddr{Net: "unix"} }
