package ledger

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/record"
	"signalbox.internal/odb"
)

// A group is always within the limits of one write.
const (
	maxGroupEntries = 64
	maxGroupedValue = odb.MaxBatchBytes / maxGroupEntries / 2
)

// maxLinger is how long a group of a busy cursor waits for more entries.
const maxLinger = 5 * time.Millisecond

// commitGroup has the entries that one transaction will store.
type commitGroup struct {
	entries map[string]odb.CursorEntry // by key
	wanted  int                        // entries, for which it lingers
	filled  chan struct{}              // closed when it has those; nil unless it lingers
	started bool
	done    chan struct{}
	err     error // valid once done is closed
}

// commitGroups has the latest unfinished group of each cursor, by its name.
type commitGroups struct {
	mu     sync.Mutex
	latest map[string]*commitGroup

	messages map[string]int // the running attempts of single messages, by the name of their cursor
}

// writeInGroup is like [Ledger.write], but the headers that arrive during one write share the next. Concurrent
// messages therefore need fewer disk syncs, and a single one does not wait. It ignores the cancellation of ctx.
func (l *Ledger) writeInGroup(ctx context.Context, cursor record.Cursor, entries []odb.CursorEntry) error {
	ctx = context.WithoutCancel(ctx)
	if len(entries) != 1 || len(entries[0].Value) > maxGroupedValue {
		return l.write(ctx, cursor, entries)
	}
	group, previous, isFirst := l.groups.join(cursor.Name(), entries[0])
	if !isFirst {
		<-group.done
		return group.err
	}
	// The timeout includes the wait, so that the delays of an unresponsive ODB do not add up.
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if previous != nil {
		l.groups.linger(cursor.Name(), group)
		<-previous.done
	}
	group.err = l.write(ctx, cursor, l.groups.start(group))
	l.groups.finish(cursor.Name(), group)
	return group.err
}

// join adds an entry to the cursor's open group. If that is new, the caller must write it after the previous one.
func (c *commitGroups) join(cursor string, entry odb.CursorEntry) (group, previous *commitGroup, isFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	group = c.latest[cursor]
	if group == nil || group.started || len(group.entries) == maxGroupEntries {
		previous, isFirst = group, true
		group = &commitGroup{entries: map[string]odb.CursorEntry{}, done: make(chan struct{})}
		c.latest[cursor] = group
	}
	group.entries[entry.Key] = entry
	if group.filled != nil && len(group.entries) >= group.wanted {
		close(group.filled)
		group.filled = nil
	}
	return group, previous, isFirst
}

// linger waits until half of the running messages have joined a group. A transaction costs more than a small
// message, and the other half keeps the processors busy.
func (c *commitGroups) linger(cursor string, group *commitGroup) {
	c.mu.Lock()
	group.wanted = min(c.messages[cursor]/2, maxGroupEntries)
	if len(group.entries) >= group.wanted {
		c.mu.Unlock()
		return
	}
	filled := make(chan struct{})
	group.filled = filled
	c.mu.Unlock()
	select {
	case <-filled:
	case <-time.After(maxLinger):
	}
}

// addMessage counts a running attempt of a single message, until the result is called.
func (c *commitGroups) addMessage(cursor string) (remove func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.messages[cursor]++
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.messages[cursor]--; c.messages[cursor] == 0 {
			delete(c.messages, cursor)
		}
	}
}

func (c *commitGroups) start(group *commitGroup) []odb.CursorEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	group.started = true
	return slices.Collect(maps.Values(group.entries))
}

func (c *commitGroups) finish(cursor string, group *commitGroup) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.latest[cursor] == group {
		delete(c.latest, cursor)
	}
	close(group.done)
}
