package consumer

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const cursorPageSize = 500

// cursor implements [connector.Cursor]. It stores key-value pairs in the ODB, in which a source records how far
// it has read. A lease serves as the fencing token.
type cursor struct {
	store odb.Cursors
	id    string // of the channel, optionally followed by /PARTITION
	fence func(context.Context) (odb.Lease, error)
}

// Load returns all key-value pairs of the cursor. Like Save, it requires the lease, so that it never reads
// values that another node is still updating.
func (c cursor) Load(ctx context.Context) (map[string][]byte, error) {
	if _, err := c.fence(ctx); err != nil {
		return nil, fmt.Errorf("load the channel's position: %w", err)
	}
	all := map[string][]byte{}
	for after := ""; ; {
		page, err := smallstate.ChannelPosition.For(c.id).Page(ctx, c.store, after, cursorPageSize)
		if err != nil {
			return nil, fmt.Errorf("load the channel's position: %w", err)
		}
		if len(page) == 0 {
			return all, nil
		}
		for _, e := range page {
			all[e.Key], after = e.Value, e.Key
		}
	}
}

// Save stores the given key-value pairs atomically, and deletes the keys whose value is empty. It fails once
// another node has taken over the channel.
func (c cursor) Save(ctx context.Context, entries map[string][]byte) error {
	list := make([]odb.CursorEntry, 0, len(entries))
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		list = append(list, odb.CursorEntry{Key: key, Value: entries[key]})
	}
	fence, err := c.fence(ctx)
	if err == nil {
		err = smallstate.ChannelPosition.For(c.id).Write(ctx, c.store, fence, list...)
	}
	if err != nil {
		return fmt.Errorf("save the channel's position: %w", err)
	}
	return nil
}

// heldFence returns a cursor.fence function for a lease that is already held. The function does no I/O and
// never fails.
func heldFence(held *lease.Held) func(context.Context) (odb.Lease, error) {
	return func(context.Context) (odb.Lease, error) { return held.Lease(), nil }
}

// onDemandLease is a lease that is acquired and renewed only when a cursor is read or written, rather than in
// the background.
type onDemandLease struct {
	m        *Manager
	declared smallstate.Lease

	mu        sync.Mutex
	lease     odb.Lease // zero until it is first taken
	expiresAt time.Time
	released  bool
}

// get returns the lease, after acquiring or renewing it if less than half of its TTL remains.
func (l *onDemandLease) get(ctx context.Context) (odb.Lease, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.released {
		return odb.Lease{}, lease.ErrLost
	}
	if ttl := l.m.cfg.LeaseTTL; time.Until(l.expiresAt) < ttl/2 {
		if err := l.extend(ctx, ttl); err != nil {
			return odb.Lease{}, err
		}
	}
	return l.lease, nil
}

// extend renews or acquires the lease. If another node has held the lease since this node last did, extend
// fails once, so that the source restarts from that node's position.
func (l *onDemandLease) extend(ctx context.Context, ttl time.Duration) error {
	store, sent := l.m.cfg.Leases, time.Now()
	current, err := l.declared.Read(ctx, store)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	heldByThisNode := holderOf(current) == l.m.cfg.Node // possibly an earlier process of this node
	if l.lease.Term != 0 && current.Term != l.lease.Term && !heldByThisNode {
		l.lease = odb.Lease{}
		return fmt.Errorf("node %s has taken over the channel", holderOf(current))
	}
	if heldByThisNode && current.Left > 0 {
		current, err = store.RenewLease(ctx, current, ttl)
	}
	if !heldByThisNode || current.Left == 0 && (err == nil || odb.KindOf(err) == odb.Conflict) {
		current, err = l.declared.Take(ctx, store, l.m.cfg.Node+" "+odb.NewID(), ttl)
	}
	if err == nil {
		l.lease, l.expiresAt = current, sent.Add(ttl)
	}
	return err
}

// reserve tries to hold the lease for at least d, so that no other node can acquire it. A failure is only
// logged.
func (l *onDemandLease) reserve(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.extend(ctx, d+l.m.cfg.LeaseTTL); err != nil {
		l.m.log.Debug("cannot reserve lease; another node may start early", "lease", l.declared.Name(), "error", err)
	}
}

// release releases the lease if it is held. Later calls of get fail with [lease.ErrLost].
func (l *onDemandLease) release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, cancelGrace)
	defer cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.released = true
	if time.Until(l.expiresAt) > 0 && l.lease.Term != 0 {
		_ = l.m.cfg.Leases.ReleaseLease(ctx, l.lease) // otherwise it expires
	}
}

// holderOf returns the name of the node that holds or last held l. The name is l.Holder up to its last space.
func holderOf(l odb.Lease) string { return l.Holder[:max(0, strings.LastIndexByte(l.Holder, ' '))] }
