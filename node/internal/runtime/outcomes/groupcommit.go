package outcomes

import (
	"context"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/odb"
)

// Limits of a shared transaction.
const (
	groupChanges = 64
	groupBytes   = 256 << 10 // of the answers, unless it has only one
)

// groupCommit lets the changes that arrive during a transaction share the next one.
type groupCommit struct {
	store func(context.Context, ...odb.OnceChange) error // applies all changes or none
	turn  chan struct{}                                  // full while a caller writes

	mu      sync.Mutex
	waiting []groupedChange
}

type groupedChange struct {
	odb.OnceChange
	ctx    context.Context // of its caller; another may write the change
	result chan error
}

// commit applies a change. All callers must have the same timeout, because a group expires with its first change.
func (g *groupCommit) commit(ctx context.Context, c odb.OnceChange) error {
	own := groupedChange{c, ctx, make(chan error, 1)}
	g.mu.Lock()
	g.waiting = append(g.waiting, own)
	g.mu.Unlock()
	for {
		select {
		case err := <-own.result:
			return err
		case g.turn <- struct{}{}:
			if len(own.result) == 0 {
				g.write(g.next())
			}
			<-g.turn
		}
	}
}

// next removes and returns the oldest changes.
func (g *groupCommit) next() []groupedChange {
	g.mu.Lock()
	defer g.mu.Unlock()
	n, size := 0, 0
	for _, p := range g.waiting[:min(len(g.waiting), groupChanges)] {
		size += len(p.To.Answer)
		if n > 0 && size > groupBytes {
			break
		}
		n++
	}
	group := slices.Clone(g.waiting[:n])
	g.waiting = slices.Delete(g.waiting, 0, n)
	return group
}

// write gives each change its result. If the ODB rejects one, it writes them separately.
func (g *groupCommit) write(group []groupedChange) {
	changes := make([]odb.OnceChange, len(group))
	for i, p := range group {
		changes[i] = p.OnceChange
	}
	// All nodes lock the rows in the same order.
	slices.SortStableFunc(changes, func(a, b odb.OnceChange) int { return strings.Compare(a.To.Key, b.To.Key) })
	err := g.store(group[0].ctx, changes...)
	for _, p := range group {
		if len(group) > 1 && isRejection(err) {
			p.result <- g.store(p.ctx, p.OnceChange)
		} else {
			p.result <- err
		}
	}
}

// isRejection reports whether the ODB has responded, and has changed nothing.
func isRejection(err error) bool {
	return err != nil && (odb.KindOf(err) == odb.Conflict || odb.KindOf(err) == odb.Invalid)
}
