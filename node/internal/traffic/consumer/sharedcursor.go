package consumer

import (
	"bytes"
	"context"
	"time"

	"signalbox.internal/node/internal/connector"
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
	name    string
	channel odb.Definition
}

// sharedCursor returns nil if the node stores no cursors.
func (cr *channelRunner) sharedCursor() connector.SharedCursor {
	if cr.m.cfg.Cursors == nil {
		return nil
	}
	return sharedCursor{cfg: &cr.m.cfg, name: cr.leaseName(), channel: cr.channel.Definition}
}

// Get implements [connector.SharedCursor].
func (c sharedCursor) Get(ctx context.Context, key string) ([]byte, error) {
	for after := key[:len(key)-1]; ; { // a read starts after a key
		page, err := c.cfg.Cursors.ReadCursor(ctx, c.name, after, 1)
		if err != nil || len(page) == 0 || page[0].Key > key {
			return nil, err
		}
		if page[0].Key == key {
			return page[0].Value, nil
		}
		after = page[0].Key
	}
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
			return odb.Errorf(odb.Unavailable, "update cursor", c.name, "another node is still updating it: %w", context.Cause(ctx))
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
	fence, err := c.cfg.Leases.TakeLease(ctx, c.name+"/"+key, c.cfg.Node+" "+odb.NewID(), entryLeaseTTL)
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelGrace)
		defer cancel()
		_ = c.cfg.Leases.ReleaseLease(ctx, fence) // otherwise it expires
	}()
	value, changed, err := c.propose(ctx, key, change)
	if err != nil || !changed {
		return err
	}
	return c.cfg.Cursors.WriteCursor(ctx, c.name, fence, []odb.CursorEntry{{Key: key, Value: value}})
}

// Upgraded implements [connector.SharedCursor].
func (c sharedCursor) Upgraded(ctx context.Context) (bool, error) {
	if c.cfg.PredatesPositions == nil {
		return false, nil
	}
	return c.cfg.PredatesPositions(ctx, c.channel)
}
