package consumer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
)

// ListTimeout is the longest time that a source may take to list its files.
const ListTimeout = 20 * time.Second

// Files lists the unfinished files of a channel as this node sees them. The error is
// [connector.ErrStandby] if only other nodes consume the channel.
func (m *Manager) Files(ctx context.Context, q connector.FileQuery) (base.ChannelFiles, error) {
	ref, source, err := m.acquireSource(ctx, q.Channel, "")
	if err != nil {
		return base.ChannelFiles{}, err
	}
	defer ref.users.Done()
	lister, ok := source.(connector.FileLister)
	if !ok {
		return base.ChannelFiles{}, errors.ErrUnsupported
	}
	ctx, cancel := ref.withDrainCancel(ctx)
	defer cancel()
	cr := ref.runner
	files, err := callWithTimeout(ctx, cr.log, min(cr.timeouts.receive, ListTimeout), func(ctx context.Context) (base.ChannelFiles, error) {
		select {
		case cr.fileListing <- struct{}{}:
			defer func() { <-cr.fileListing }()
			return lister.ListFiles(ctx, q)
		case <-ctx.Done():
			return base.ChannelFiles{}, ctx.Err()
		}
	})
	if err != nil {
		return base.ChannelFiles{}, fmt.Errorf("list the files of channel %s on %s: %s", q.Channel, m.cfg.Node, errorMessage(err))
	}
	return files, nil
}
