package node

import (
	"context"
	"path/filepath"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/odb"
)

// openFigures builds what keeps the figures of the node and reads those of all.
func (n *Node) openFigures(context.Context) error {
	n.figures = timeseries.New(timeseries.Config{
		Node:     n.cfg.Name,
		Recorder: n.recorder,
		Redis:    n.redis,
		Dir:      filepath.Join(n.cfg.Dir, datadir.Data, "figures"),
		Log:      n.log,
		Quota: func() int64 {
			if n.redis.State().Kind == "embedded" {
				return n.opts.Memory.State() / 2 // the rest is the services'
			}
			return 0
		},
		Zone: func() string { return odb.MonitoringOf(n.rec.Snapshot()).Zone },
	})
	n.onClose(n.figures.Close)
	return nil
}
