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

// A replica that is alone waits for no other, but the box may be busy.
const (
	lonePace     = 100 * time.Millisecond
	lonePatience = 10 * time.Second
)

// OpenStopped opens the replica of a box on which no node runs. It reaches no other, so
// without [Store.Alone] it can only tell what it knows, unless it is the only one. Only ID,
// Folder, Clock and Log of the configuration count.
func OpenStopped(ctx context.Context, cfg Config) (*Store, error) {
	if _, err := os.Stat(filepath.Join(cfg.Folder, logFile)); errors.Is(err, fs.ErrNotExist) {
		return nil, odb.Errorf(odb.NotFound, openStopped, cfg.Folder, "the directory contains no ODB replica")
	}
	return openLonely(ctx, cfg)
}

// Found opens the replica of a box on which no node runs, and makes a new group of it when
// its folder has none. The same parts of the configuration count as for [OpenStopped].
func Found(ctx context.Context, cfg Config) (*Store, error) {
	s, err := openLonely(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := s.Begin(ctx, cfg.ID); err != nil {
		return nil, errors.Join(err, s.Close()) //nolint:contextcheck // closing has no context
	}
	return s, nil
}

// openLonely opens a replica that neither calls another nor is called.
func openLonely(ctx context.Context, cfg Config) (*Store, error) {
	cfg.Listener, cfg.Dial = &nobody{gone: make(chan struct{})}, func(context.Context, string) (net.Conn, error) { return nil, errNobody }
	cfg.Pace, cfg.patience, cfg.offline = lonePace, lonePatience, true
	return Open(ctx, cfg)
}

const openStopped = "open ODB of a stopped node"

// OpenAlone is OpenStopped for the only member of a group, whose folder has the whole ODB.
// Of any other it is a Conflict that says what to do, and nothing is changed.
func OpenAlone(ctx context.Context, cfg Config) (*Store, error) {
	s, err := OpenStopped(ctx, cfg)
	if err != nil {
		return nil, err
	}
	all, err := s.Members()
	if err == nil && (len(all) != 1 || all[0].ID != cfg.ID) {
		err = odb.Errorf(odb.Conflict, openStopped, cfg.Folder,
			"the ODB is replicated across %d nodes, so a stopped node may not have the latest data; start this node, or run the command on a running node", max(len(all), 2))
	}
	if err == nil {
		_, err = s.Info(ctx) // it leads then
	}
	if err != nil {
		return nil, errors.Join(err, s.Close()) //nolint:contextcheck // closing has no context
	}
	return s, nil
}

var errNobody = errors.New("other replicas are not contacted while the node is stopped")

// nobody is a listener to which nobody connects.
type nobody struct {
	once sync.Once
	gone chan struct{}
}

// Accept waits until the listener is closed.
func (n *nobody) Accept() (net.Conn, error) {
	<-n.gone
	return nil, net.ErrClosed
}

// Close ends Accept.
func (n *nobody) Close() error {
	n.once.Do(func() { close(n.gone) })
	return nil
}

// Addr returns none that can be reached.
func (n *nobody) Addr() net.Addr { return &net.UnixAddr{Net: "unix"} }
