package node

import (
	"context"

	"signalbox.internal/node/internal/ops/alerts"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// newAlerts builds the alert manager, after the health monitor and before the reconciler.
func (n *Node) newAlerts() *alerts.Manager {
	return alerts.New(alerts.Config{
		ID:          n.identity.ID(),
		Cluster:     n.cfg.Cluster,
		ClusterID:   n.authority.Cluster(),
		Fingerprint: func() string { return "sha256:" + n.authority.Fingerprint() },
		Todo:        &n.todo,
		Nodes:       n.peers,
		ODB:         n.store,
		ODBDown:     n.odbAway,
		Dir:         n.cfg.Dir,
		Keep:        n.folder.Keep,
		Snapshot:    func() *odb.Snapshot { return n.rec.Snapshot() },
		Ready:       n.ready,
		Interval:    n.cfg.AlertInterval,
		Now:         n.clock.Now,
		Log:         n.log,
		Health:      n.health.Check,
		Witnesses:   n.health.Witnesses,
		Connections: n.outgoing.Health,
		Approvals:   n.allApprovals,
		Sender: alerts.Transports{
			Mail:    n.outgoing.Operations()["mail.send"],
			Invoker: n.invoker,
			Secrets: n.sealer,
			Now:     n.clock.Now,
		},
	})
}

// allApprovals returns the approvals of workflow runs, and of the newest records of each integration.
func (n *Node) allApprovals(ctx context.Context) ([]workflow.Approval, error) {
	const maxRecords = 1000
	all, err := n.workflows.AllApprovals(ctx)
	if err != nil {
		return nil, err
	}
	read := map[string]int{}
	err = n.letters.EachWaiting(ctx, func(d deadletter.Letter) bool {
		record, ref := d.Record, workflowapi.WorkflowRunRef{Workflow: d.Service, ID: d.Key}
		all = append(all, workflow.Approval{
			Run:         ref,
			Integration: record.Integration,
			Since:       record.Question.Since,
			Due:         record.Question.Due,
		})
		read[record.Integration]++
		return read[record.Integration] < maxRecords
	})
	return all, err
}
