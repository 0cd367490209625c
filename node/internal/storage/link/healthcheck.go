package link

import (
	"context"
	"errors"
	"net"
	"time"

	"signalbox.internal/odb"
)

// pollTimeout is how long the ODB may take to report its revision before it counts as unavailable.
// The first attempt, on the existing database sessions, gets half of this time.
const pollTimeout = 8 * time.Second

// MaxMoves limits how many consecutive ODB moves are followed.
const MaxMoves = 8

// Look runs one ODB health check and returns the ODB's revision. It switches to the new location if the ODB has
// moved. After a failed check, the Link's other calls fail immediately until a check succeeds. One worker calls
// Look periodically, even during an outage.
func (l *Link) Look(ctx context.Context) (int64, error) {
	pollCtx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	err := l.checkFile(pollCtx)
	var rev int64
	if err == nil {
		rev, err = l.pollRevision(pollCtx)
	}
	for range MaxMoves {
		m, moved := errors.AsType[*odb.Moved](err)
		if !moved || l.Follow == nil {
			break
		}
		rev, err = l.follow(ctx, m)
	}
	if odb.KindOf(err) == odb.Unavailable && err != nil {
		rev, err = l.locateMoved(ctx, err)
	}
	if err == nil {
		err = l.Level(rev)
	}
	if ctx.Err() == nil {
		err = replaceTimeout(err)
		l.report(ctx, err)
	}
	if err == nil {
		l.lookForRoom(pollCtx)
	}
	return rev, err
}

// locateInterval is how often other nodes are asked for the location of an unavailable ODB.
const locateInterval = 5 * time.Second

// locateMoved asks the other nodes whether an unavailable ODB has moved. If it has, locateMoved
// switches to the new location and returns the revision there. Otherwise it returns cause.
func (l *Link) locateMoved(ctx context.Context, cause error) (int64, error) {
	if l.Seek == nil || l.Follow == nil || time.Since(l.sought) < locateInterval {
		return 0, cause
	}
	l.sought = time.Now()
	m := l.Seek(ctx)
	if m == nil {
		return 0, cause
	}
	return l.follow(ctx, m)
}

// follow switches to the ODB's new location and returns its revision.
func (l *Link) follow(ctx context.Context, m *odb.Moved) (int64, error) {
	if err := l.Follow(ctx, m); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout) // the move may have taken long
	defer cancel()
	return l.revision(ctx)
}

// pollRevision reads the revision. If the existing sessions time out or report a stale revision,
// they may point to a demoted or dead server, so it retries once on new sessions.
func (l *Link) pollRevision(ctx context.Context) (int64, error) {
	first, cancel := context.WithTimeout(ctx, pollTimeout/2)
	defer cancel()
	rev, err := l.revision(first)
	timedOut := err != nil && first.Err() != nil
	if ctx.Err() != nil {
		return rev, err
	}
	trusted := !timedOut && (err != nil || !l.isStale(rev))
	if trusted || !l.reconnect() {
		return rev, err
	}
	return l.revision(ctx)
}

// Heard records an ODB revision that another node has reported. If the next health check reads an older
// revision, this node's database sessions are stale and are replaced.
func (l *Link) Heard(revision int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard = max(l.heard, revision)
}

// isStale reports whether rev is older than a revision that this node has served, or than the revision recorded
// by [Link.Heard]. It clears the recorded revision, so that each report affects only one check.
func (l *Link) isStale(rev int64) bool {
	l.mu.Lock()
	reported := l.heard
	l.heard = 0
	l.mu.Unlock()
	return rev < reported || l.Level(rev) != nil
}

// revision reads the revision of the open database, even if it is marked unavailable.
func (l *Link) revision(ctx context.Context) (int64, error) {
	return ask(l, "read revision", looking, func(s odb.Store) (int64, error) {
		if poller, ok := s.(interface {
			Poll(ctx context.Context) (int64, error)
		}); ok {
			return poller.Poll(ctx)
		}
		return s.Revision(ctx)
	})
}

// Read loads all definitions from the open database, even if the database is marked unavailable. Only
// the worker that runs the health checks ([Link.Look]) should use it.
func (l *Link) Read(ctx context.Context) (*odb.Snapshot, error) {
	return ask(l, "load definitions", looking, func(s odb.Store) (*odb.Snapshot, error) { return s.Load(ctx) })
}

// sessionPool is implemented by stores that connect to a database server.
type sessionPool interface {
	Reconnect() // discards all sessions
	Abandon()   // also cancels the calls in progress
}

// errNoResponse is the cause of an outage in which the ODB timed out.
var errNoResponse = &odb.Error{Op: "read revision", Kind: odb.Unavailable, Err: errors.New("the database does not respond")}

// replaceTimeout replaces a timeout with errNoResponse, so that later callers do not mistake it for
// their own deadline.
func replaceTimeout(err error) error {
	netErr, ok := errors.AsType[net.Error](err)
	if ok && netErr.Timeout() || errors.Is(err, context.DeadlineExceeded) {
		return errNoResponse
	}
	return err
}

// reconnect discards the sessions with the database server, so that later calls open new ones. It returns false
// if the ODB is not on a database server.
func (l *Link) reconnect() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	s, ok := l.currentSessionPool()
	if ok {
		s.Reconnect()
	}
	return ok
}

// currentSessionPool returns the session pool of the current store, or false if there is none. The caller
// holds l.mu.
func (l *Link) currentSessionPool() (s sessionPool, ok bool) {
	if l.cur != nil {
		s, ok = l.cur.Store.(sessionPool)
	}
	return s, ok
}
