package node

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/ports"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// stuckAfter is how long the reconciler's loop may take for one round: longer than
// a database that does not answer, and than the largest packages take.
const stuckAfter = 2 * time.Minute

// Health is how a running node is, in short.
type Health struct {
	Revision  int64
	Up, Nodes int  // of the cluster, as this node sees them
	ODBAway   bool // the ODB does not answer
}

// Health tells how the node is. It may be called once Ready is closed.
func (n *Node) Health() Health {
	h := Health{Revision: n.rec.Snapshot().Revision()}
	for _, v := range n.roster.Views() {
		h.Nodes++
		if v.State == cluster.Up {
			h.Up++
		}
	}
	_, why := n.rec.Health()
	h.ODBAway = why != nil
	return h
}

// String tells it in a line.
func (h Health) String() string {
	text := fmt.Sprintf("revision %d, %d of %d nodes up", h.Revision, h.Up, h.Nodes)
	if h.ODBAway {
		text += ", the ODB is unavailable"
	}
	return text
}

// Alive fails when the node does not do its work any more: its reconciler is
// stuck, or its traffic port takes a request and does not answer it. An ODB that
// is away is no reason. It may be called once Ready is closed, not at the end.
func (n *Node) Alive(ctx context.Context) error {
	if idle := time.Since(n.rec.LastRound()); idle > stuckAfter {
		return fmt.Errorf("the last reconciliation started %s ago", idle.Round(time.Second))
	}
	if err := ports.AnswersBehindProxy(ctx, n.reach.TrafficURL()+lb.PingPath, n.cfg.Proxies()); err != nil {
		return fmt.Errorf("the traffic port does not respond: %w", err)
	}
	return nil
}

// newMonitor builds the health model. The reconciler and the view of the cluster do not exist yet.
func (n *Node) newMonitor() *health.Monitor {
	return health.New(health.Config{
		Cluster:     n.cfg.Cluster,
		Node:        n.cfg.Name,
		Dir:         n.cfg.Dir,
		Demo:        n.opts.Demo,
		Now:         n.clock.Now,
		Nodes:       n.peers,
		Store:       n.store,
		Parts:       n.parts,
		Redis:       n.redis.Status,
		Recorder:    n.recorder,
		Services:    n.registry,
		Outgoings:   n.outgoing,
		Consumers:   n.intake,
		Topics:      n.topics,
		Messages:    n.messages,
		Outcomes:    n.outcomes,
		Inputs:      n.ledger,
		KeyCounts:   n.ledger.Memory().Counts,
		Decisions:   n.openDecisions,
		Workflows:   n.workflows,
		Traffic:     n.certificates,
		Renewals:    n.acme.Renewals,
		Control:     n.certs.Get,
		Authority:   n.authority.Certificate,
		Snapshot:    func() *odb.Snapshot { return n.rec.Snapshot() },
		ODB:         func() statusapi.Part { return n.cluster.ODBState() },
		Group:       func(ctx context.Context) *placementapi.ODBGroup { return n.group.View(ctx) },
		LastBackup:  func(ctx context.Context) (*backupapi.LastBackup, error) { return recovery.LastBackup(ctx, n.store) },
		Credentials: n.durable,
		Deliveries:  func() []health.Delivery { return n.alerts.Deliveries() },
		Comparison:  func() *placementapi.ODBComparison { return n.group.Comparison() },
	})
}
