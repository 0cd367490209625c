package link

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb/volume"
)

// room is whether an ODB that can be read takes changes.
type room struct {
	since time.Time
	why   *odb.Unwritable // nil: it does, as far as is known
}

// writer is a store that can be tried.
type writer interface {
	Writable(ctx context.Context) error
}

// NoRoom returns since when and why the ODB in use takes no changes; nil when it does.
func (l *Link) NoRoom() (time.Time, *odb.Unwritable) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.room.since, l.room.why
}

// heed takes what a call says about the ODB's room.
func (l *Link) heed(err error) {
	full, ok := errors.AsType[*odb.Unwritable](err)
	if !ok {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.room.why == nil {
		l.room.since = time.Now()
		l.log.Warn("ODB is not accepting writes; still serving the active configuration", "why", full.Why, "error", full.Err)
	}
	l.room.why = full
}

// lookForRoom writes to an ODB that had no room, or whose disk has none, and so finds
// out when that begins and ends.
func (l *Link) lookForRoom(ctx context.Context) {
	l.mu.RLock()
	cur, file, full := l.cur, sqliteFileOf(l.dsn), l.room.why != nil
	l.mu.RUnlock()
	if cur == nil || !full && (file == "" || !volume.Tight(filepath.Dir(file))) {
		return
	}
	s, ok := cur.Store.(writer)
	if !ok {
		return
	}
	err := s.Writable(ctx)
	l.heed(err)
	if err != nil || !full {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.log.InfoContext(ctx, "ODB is accepting writes again", "after_ms", time.Since(l.room.since).Milliseconds())
	l.room = room{}
}

// IsUnwritable reports whether err says that the ODB takes no changes.
func IsUnwritable(err error) bool {
	_, ok := errors.AsType[*odb.Unwritable](err)
	return ok
}
