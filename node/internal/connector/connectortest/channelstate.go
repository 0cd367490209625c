package connectortest

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// ChannelState is what a cluster stores about a channel: a [connector.SharedCursor] and the reported
// gaps. The zero value is a new channel. It is safe for concurrent use.
type ChannelState struct {
	WasUpgraded bool        // the result of Upgraded
	Unavailable atomic.Bool // makes the cursor fail as an unavailable ODB does

	updating sync.Mutex
	entries  sync.Map

	mu   sync.Mutex
	gaps []string
}

// Subscription returns a subscription with this state.
func (c *ChannelState) Subscription(channel odb.Named[*odb.ChannelSpec]) connector.Subscription {
	return connector.Subscription{Named: channel, Shared: c, OnGap: c.AddGap}
}

// Get implements [connector.SharedCursor].
func (c *ChannelState) Get(_ context.Context, key string) ([]byte, error) {
	if c.Unavailable.Load() {
		return nil, odb.Errorf(odb.Unavailable, "read cursor", key, "the ODB is unavailable")
	}
	stored, _ := c.entries.Load(key)
	value, _ := stored.([]byte)
	return value, nil
}

// Update implements [connector.SharedCursor].
func (c *ChannelState) Update(ctx context.Context, key string, change func([]byte) ([]byte, error)) error {
	c.updating.Lock()
	defer c.updating.Unlock()
	value, err := c.Get(ctx, key)
	if err == nil {
		value, err = change(value)
	}
	if err == nil {
		c.entries.Store(key, value)
	}
	return err
}

// Upgraded implements [connector.SharedCursor].
func (c *ChannelState) Upgraded(context.Context) (bool, error) { return c.WasUpgraded, nil }

// AddGap records a gap.
func (c *ChannelState) AddGap(reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gaps = append(c.gaps, reason)
}

// Gaps returns the reasons of the reported gaps.
func (c *ChannelState) Gaps() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.gaps)
}

// WantGap fails the test unless exactly one gap was reported and contains part, or none if part is empty.
func (c *ChannelState) WantGap(t testing.TB, part string) {
	t.Helper()
	switch gaps := c.Gaps(); {
	case part == "" && len(gaps) > 0:
		t.Errorf("the gaps are %q, want none", gaps)
	case part != "" && (len(gaps) != 1 || !strings.Contains(gaps[0], part)):
		t.Errorf("the gaps are %q, want one with %q", gaps, part)
	}
}
