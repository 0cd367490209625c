package sqldb

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"signalbox.internal/odb"
)

// sessions lets all sessions of a database be left at once. After a fail-over, or in a
// Galera node that has lost its cluster, they live on and are of no use, while a new
// one from the same address is.
type sessions struct {
	left atomic.Int64

	mu      sync.Mutex
	running map[*context.CancelCauseFunc]struct{} // of each call that runs
}

// leave has the pools use none of the sessions that there are for another call. What
// runs on one ends there.
func (s *sessions) leave() { s.left.Add(1) }

// errSilent ends the calls that run on a database that does not answer any more.
var errSilent = &odb.Error{Kind: odb.Unavailable, Err: errors.New(
	"the database stopped responding during the operation; it is unknown whether a change was made")}

// cut ends every call that runs.
func (s *sessions) cut() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for end := range s.running {
		(*end)(errSilent)
	}
}

// bound returns the context of a call that cut ends; end must be called after it. nil
// bounds nothing.
func (s *sessions) bound(ctx context.Context) (_ context.Context, end func()) {
	if s == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running == nil {
		s.running = map[*context.CancelCauseFunc]struct{}{}
	}
	s.running[&cancel] = struct{}{}
	return ctx, func() {
		s.mu.Lock()
		delete(s.running, &cancel)
		s.mu.Unlock()
		cancel(nil)
	}
}

// join returns what a new session keeps. It is called before the session connects.
func (s *sessions) join() membership { return membership{s, s.left.Load()} }

// membership is the part of a driver's connection that knows when it was left.
type membership struct {
	of *sessions
	at int64
}

// over reports whether the session was left.
func (m membership) over() bool { return m.of.left.Load() != m.at }

// Reconnect leaves all sessions with the database's server: each later call finds one
// that was made after it. Whoever finds the database older than it can be, or silent,
// asks again after it before he believes that. A SQLite file has no sessions.
func (db *DB) Reconnect() {
	if db.sessions != nil {
		db.sessions.leave()
	}
}

// Abandon is Reconnect for a server that does not answer: the calls that run on it end
// at once, with an Unavailable error, except for [DB.Poll].
func (db *DB) Abandon() {
	if db.sessions != nil {
		db.sessions.leave()
		db.sessions.cut()
	}
}

// turnedAway reports whether err says that the session's server cannot do what another
// one may; then all sessions are left.
func (db *DB) turnedAway(err error) bool {
	if db.dialect.classOf(err) != classTurned {
		return false
	}
	db.log.Info("database server no longer has the required role; closing all its connections", "server", db.where, "error", err)
	db.Reconnect()
	return true
}
