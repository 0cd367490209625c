package consumer

import (
	"bytes"
	"context"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	entryLeaseTTL  = 5 * time.Second // how long a node that fails during an update delays the others
	entryLeaseWait = 50 * time.Millisecond
)

// sharedCursor implements [connector.SharedCursor]. Each entry has a lease, which a node holds only
// during an update.
type sharedCursor struct {
	cfg     *Config
	cursor  smallstate.Cursor
	channel odb.Definition
}

// sharedCursor returns nil if the node stores no cursors.
func (cr *channelRunner) sharedCursor() connector.SharedCursor {
	if cr.m.cfg.Cursors == nil {
		return nil
	}
	return cr.m.cursorOf(cr.channel.Definition)
}

func (m *Manager) cursorOf(channel odb.Definition) sharedCursor {
	return sharedCursor{cfg: &m.cfg, cursor: smallstate.ChannelPosition.For(channel.ID), channel: channel}
}

// Get implements [connector.SharedCursor].
func (c sharedCursor) Get(ctx context.Context, key string) ([]byte, error) {
	return c.cursor.Get(ctx, c.cfg.Cursors, key)
}

// Update implements [connector.SharedCursor].
func (c sharedCursor) Update(ctx context.Context, key string, change func([]byte) ([]byte, error)) error {
	if _, changed, err := c.propose(ctx, key, change); err != nil || !changed {
		return err
	}
	for {
		err := c.updateWithLease(ctx, key, change)
		if odb.KindOf(err) != odb.Conflict {
			return err
		}
		if !backoff.Sleep(ctx, entryLeaseWait) {
			return odb.Errorf(odb.Unavailable, "update cursor", c.cursor.Name(), "another node is still updating it: %w", context.Cause(ctx))
		}
	}
}

// propose returns the new value of an entry, and whether it differs from the stored one.
func (c sharedCursor) propose(ctx context.Context, key string, change func([]byte) ([]byte, error)) (value []byte, changed bool, err error) {
	stored, err := c.Get(ctx, key)
	if err != nil {
		return nil, false, err
	}
	value, err = change(stored)
	return value, !bytes.Equal(value, stored), err
}

func (c sharedCursor) updateWithLease(ctx context.Context, key string, change func([]byte) ([]byte, error)) error {
	lock := smallstate.Lock{
		Lease: smallstate.ChannelLease.For(c.channel.ID + "/" + key), Store: c.cfg.Leases, TTL: entryLeaseTTL,
		Node: c.cfg.Node, ReleaseTimeout: cancelGrace,
	}
	return smallstate.WithLock(ctx, lock, func(fence odb.Lease) error {
		value, changed, err := c.propose(ctx, key, change)
		if err != nil || !changed {
			return err
		}
		return c.cursor.Write(ctx, c.cfg.Cursors, fence, odb.CursorEntry{Key: key, Value: value})
	})
}

// Upgraded implements [connector.SharedCursor].
func (c sharedCursor) Upgraded(ctx context.Context) (bool, error) {
	if c.cfg.PredatesPositions == nil {
		return false, nil
	}
	return c.cfg.PredatesPositions(ctx, c.channel)
}
