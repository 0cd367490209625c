// Package promotion merges projects into the cluster, reverts revisions, reports drift and verifies
// the work that follows a revision. Package merge computes the changes, and package project has the
// stored records.
package promotion

import (
	"context"

	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
)

// Manager performs promotions on behalf of the callers of admin operations. It has no state.
type Manager struct {
	Changes   *changeset.Writer
	Cluster   Cluster
	Workflows Workflows
	Records   Records
	Inventory *inventory.Cache
	// Stats returns the live metrics of this node, or of all nodes.
	Stats func(ctx context.Context, all bool) statusapi.Stats
	// Figures returns the statistics of all nodes for a time range.
	Figures func(ctx context.Context, q timeseriesapi.FiguresQuery) (timeseriesapi.FiguresRange, error)
}

// Cluster reports the state of all nodes.
type Cluster interface {
	Nodes(ctx context.Context) []nodeapi.Node
	// Problems returns the definitions that a responding node could not activate.
	Problems(ctx context.Context) []statusapi.NodeProblem
}
