package ledger

import (
	"context"
	"maps"
	"slices"
	"sync"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// A group is always within the limits of one write.
const (
	maxGroupEntries = 128
	maxGroupedValue = odb.MaxBatchBytes / maxGroupEntries / 2
)

// maxJoinedEntries allows for a header and its [requestEntry].
const maxJoinedEntries = 2

// commitGroup has the entries that one transaction will store.
type commitGroup struct {
	entries map[string]odb.CursorEntry // by key
	started bool
	done    chan struct{}
	err     error // valid once done is closed
}

// commitGroups has the latest unfinished group of each cursor, by its name.
type commitGroups struct {
	mu     sync.Mutex
	latest map[string]*commitGroup
}

// writeInGroup is like [Ledger.write], but the headers that arrive during one write share the next. Concurrent
// messages therefore need fewer disk syncs, and a single one does not wait. It ignores the cancellation of ctx.
func (l *Ledger) writeInGroup(ctx context.Context, cursor smallstate.Cursor, entries []odb.CursorEntry) error {
	ctx = context.WithoutCancel(ctx)
	isLarge := func(e odb.CursorEntry) bool { return len(e.Value) > maxGroupedValue }
	if len(entries) > maxJoinedEntries || slices.ContainsFunc(entries, isLarge) {
		return l.write(ctx, cursor, entries)
	}
	group, previous, isFirst := l.groups.join(cursor.Name(), entries)
	if !isFirst {
		<-group.done
		return group.err
	}
	// The timeout includes the wait, so that the delays of an unresponsive ODB do not add up.
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if previous != nil {
		<-previous.done
	}
	group.err = l.write(ctx, cursor, l.groups.start(group))
	l.groups.finish(cursor.Name(), group)
	return group.err
}

// join adds entries to the cursor's open group. If that is new, the caller must write it after the previous one.
func (c *commitGroups) join(cursor string, entries []odb.CursorEntry) (group, previous *commitGroup, isFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	group = c.latest[cursor]
	if group == nil || group.started || len(group.entries)+len(entries) > maxGroupEntries {
		previous, isFirst = group, true
		group = &commitGroup{entries: map[string]odb.CursorEntry{}, done: make(chan struct{})}
		c.latest[cursor] = group
	}
	for _, entry := range entries {
		group.entries[entry.Key] = entry
	}
	return group, previous, isFirst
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
