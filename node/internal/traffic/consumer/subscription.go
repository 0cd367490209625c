package consumer

import (
	"context"
	"encoding/json"
	"path/filepath"

	"signalbox.internal/node/internal/connector"
)

// subscription builds the parameters with which the channel's source is opened in role r.
func (cr *channelRunner) subscription(r role) connector.Subscription {
	cfg := &cr.m.cfg
	sub := connector.Subscription{Named: cr.channel, Exclusive: r.exclusive, Cursor: r.cursor, Left: cfg.NodeRemoved, Now: cfg.Now, Buffer: cr.buffer}
	sub.Shared, sub.OnGap, sub.Upgrading = cr.sharedCursor(), cr.reportGap, cfg.Upgrading
	sub.Ordered, sub.Lapsed = cr.needsOrder, r.lapsed
	if cfg.SpecBeforeUpgrade != nil {
		sub.BeforeUpgrade = func(ctx context.Context) (json.RawMessage, error) {
			return cfg.SpecBeforeUpgrade(ctx, cr.channel.Definition)
		}
	}
	if cfg.TempDir != "" {
		sub.Dir = filepath.Join(cfg.TempDir, "channels", cr.channel.ID)
	}
	return sub
}
