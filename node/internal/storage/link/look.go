package link

import (
	"context"
	"errors"
	"net"
	"time"

	"signalbox.internal/odb"
)

// lookTimeout is how long the ODB may take to tell its revision, half of it on the
// sessions that there are; then it is away.
const lookTimeout = 8 * time.Second

// MaxMoves bounds how many databases are followed one after the other.
const MaxMoves = 8

// Look asks the ODB for its revision, on behalf of all parts of the node: what it finds
// opens or closes the way for the others. An ODB that has moved is followed. One worker
// calls it again and again, also while the ODB is away.
func (l *Link) Look(ctx context.Context) (int64, error) {
	asked, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	err := l.checkFile(asked)
	var rev int64
	if err == nil {
		rev, err = l.askAgain(asked)
	}
	for range MaxMoves {
		m, moved := errors.AsType[*odb.Moved](err)
		if !moved || l.Follow == nil {
			break
		}
		rev, err = l.follow(ctx, m)
	}
	if odb.KindOf(err) == odb.Unavailable && err != nil {
		rev, err = l.seek(ctx, err)
	}
	if err == nil {
		err = l.Level(rev)
	}
	if ctx.Err() == nil {
		err = unanswered(err)
		l.report(ctx, err)
	}
	if err == nil {
		l.lookForRoom(asked)
	}
	return rev, err
}

// seekEvery is how often others are asked for an ODB that is away.
const seekEvery = 5 * time.Second

// seek asks for the revision of an ODB that is away where others have it; without such a
// place it returns why.
func (l *Link) seek(ctx context.Context, why error) (int64, error) {
	if l.Seek == nil || l.Follow == nil || time.Since(l.sought) < seekEvery {
		return 0, why
	}
	l.sought = time.Now()
	m := l.Seek(ctx)
	if m == nil {
		return 0, why
	}
	return l.follow(ctx, m)
}

// follow asks for the revision where the ODB has gone.
func (l *Link) follow(ctx context.Context, m *odb.Moved) (int64, error) {
	if err := l.Follow(ctx, m); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout) // the move may have taken long
	defer cancel()
	return l.revision(ctx)
}

// askAgain asks for the revision. Sessions that do not answer, or that tell of an
// older revision than there must be, may lead to a server that was relieved, or to
// nobody: before that is believed they are left, and others asked.
func (l *Link) askAgain(ctx context.Context) (int64, error) {
	first, cancel := context.WithTimeout(ctx, lookTimeout/2)
	defer cancel()
	rev, err := l.revision(first)
	silent := err != nil && first.Err() != nil
	if ctx.Err() != nil {
		return rev, err
	}
	believed := !silent && (err != nil || !l.doubtful(rev))
	if believed || !l.reconnect() {
		return rev, err
	}
	return l.revision(ctx)
}

// Heard is told of a revision that another node says the ODB is at.
func (l *Link) Heard(revision int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard = max(l.heard, revision)
}

// doubtful reports whether the ODB must be further than it says: this node has served a
// newer revision, or another tells of one. What others tell counts once.
func (l *Link) doubtful(rev int64) bool {
	l.mu.Lock()
	heard := l.heard
	l.heard = 0
	l.mu.Unlock()
	return rev < heard || l.Level(rev) != nil
}

// revision asks for the revision whenever a database is open.
func (l *Link) revision(ctx context.Context) (int64, error) {
	return ask(l, "read revision", looking, func(s odb.Store) (int64, error) {
		if own, ok := s.(interface {
			Poll(ctx context.Context) (int64, error)
		}); ok {
			return own.Poll(ctx)
		}
		return s.Revision(ctx)
	})
}

// Read loads all definitions whenever a database is open, for whoever calls Look.
func (l *Link) Read(ctx context.Context) (*odb.Snapshot, error) {
	return ask(l, "load definitions", looking, func(s odb.Store) (*odb.Snapshot, error) { return s.Load(ctx) })
}

// sessions is what a store has that speaks to a server.
type sessions interface {
	Reconnect() // leaves all sessions
	Abandon()   // does so and ends the calls that run on them
}

// errSilent is why an ODB is away that somebody has waited for in vain.
var errSilent = &odb.Error{Op: "read revision", Kind: odb.Unavailable, Err: errors.New("the database does not respond")}

// unanswered puts errSilent in the place of a wait that ended: whoever is told of it
// later must not take it for the end of his own.
func unanswered(err error) error {
	slow, ok := errors.AsType[net.Error](err)
	if ok && slow.Timeout() || errors.Is(err, context.DeadlineExceeded) {
		return errSilent
	}
	return err
}

// reconnect leaves the sessions with the ODB's server, if it has any.
func (l *Link) reconnect() bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	s, ok := l.server()
	if ok {
		s.Reconnect()
	}
	return ok
}

// server returns the sessions of the ODB in use. l.mu is held.
func (l *Link) server() (s sessions, ok bool) {
	if l.cur != nil {
		s, ok = l.cur.Store.(sessions)
	}
	return s, ok
}
