package node

import (
	"context"

	"signalbox.internal/node/internal/ops/rehearsal"
	"signalbox.internal/odb"
)

// newRehearsals builds the manager of rehearsals. The parts that its callbacks use are built later.
func (n *Node) newRehearsals() *rehearsal.Manager {
	return rehearsal.New(rehearsal.Config{
		Node:        n.cfg.Name,
		ID:          n.identity.ID(),
		Nodes:       n.peers,
		Samples:     n.samples,
		Trials:      n.trials(),
		Services:    n.registry,
		Packages:    n.deployer,
		Running:     func() *odb.Snapshot { return n.rec.Snapshot() },
		Await:       func(ctx context.Context, revision int64) error { return n.rec.Changed(ctx, revision) },
		AcceptsWork: n.startsWork,
		Busy:        func() bool { return n.balancer.InFlight()+n.running() > 0 },
		Mask:        n.book.Secrets().Mask,
		Redact:      func(source, field string, value []byte) []byte { return n.messages.RedactField(source, field, value) },
		Audit:       func(e odb.AuditEntry) { n.audit.Add(e) },
		Now:         n.clock.Now,
	})
}
