package node

import (
	"context"
	"time"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/runtime/jobs"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/internal/storage/retention"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
)

// openSchedule builds what does the runs of jobs, and schedules them while this node leads.
func (n *Node) openSchedule(context.Context) (err error) {
	n.schedule, err = jobs.New(jobs.Config{
		Node:     n.cfg.Name,
		Store:    n.store,
		Peers:    n.peers,
		Invoker:  n.invoker,
		Limits:   n.outgoing.Limits(),
		Takes:    n.startsWork,
		Work:     &n.work.Work,
		Leads:    n.cfg.HasRole(config.RoleScheduler),
		Stops:    n.stopping.Load,
		Revision: func() int64 { return n.rec.Snapshot().Revision() },
		Redact:   func(output []byte) []byte { return messagelog.RedactJobContent(n.rec.Snapshot(), output, true) },
		Payloads: n.opts.Memory.Bodies / 2,
		Clock:    n.clock.Now,
		Log:      n.log,
		Own: []scheduler.Own{retention.Job(retention.Config{
			Store:          n.store,
			OldestRevision: n.lowestRunning,
			Prune:          n.durable.Prune,
			PruneOutcomes: func(ctx context.Context) error {
				return n.outcomes.Prune(ctx, n.failures, unknownstep.IsOpen(n.workflows))
			},
			Log:   n.log,
			Audit: n.acted,
		}), n.figures.Job()},
		IsIntegration: func(ctx context.Context, snap *odb.Snapshot, service string) (bool, error) {
			return n.integrations.IsIntegration(ctx, snap, n.deployer, service)
		},
		OnNews: func(node, what string) {
			n.events.Publish(statusapi.Event{Type: events.Node, Node: node, Text: what})
		},
	})
	if err == nil {
		n.clock.Ask(n.serverTime)
	}
	return err
}

// serverTime tells the time of the ODB's server; without one, the nodes' clocks are the ODB's.
func (n *Node) serverTime() (time.Time, bool) {
	if dsn, err := odb.ParseDSN(n.store.Where()); err != nil || len(dsn.Hosts) == 0 {
		return time.Time{}, false
	}
	return n.schedule.ODBTime()
}
