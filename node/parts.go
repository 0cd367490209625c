package node

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// worker is a part that runs until its context ends.
type worker interface {
	Run(ctx context.Context) error
}

// troubled is a part that tells what is not as it should be.
type troubled interface{ Problems() []odb.Problem }

// parts lists what the node is made of. A part stands here once, and is what its methods
// say: a [reconcile.Manager] follows the configuration, a worker runs beside the servers,
// one that is troubled counts for the node's health, a prometheus.Collector is on /metrics,
// a [trace.Sink] is told of every message.
//
//nolint:funlen // one list, with a part per line
func (n *Node) parts() []any {
	list := []any{
		// The ODB, what is kept of it, and the cluster.
		health.Clock{Clock: n.clock, Node: n.cfg.Name},
		n.store,
		n.odbTime,
		n.rec,
		n.cache,
		n.folder,
		n.roster,
		n.group,
		n.rejoin,
		n.certs,
		n.gossipSync,
		n.secretSync,
		n.replacement,
		n.rolling,
		n.upgrades,
		n.mesh,
		n.redis,
		n.floating,
		n.figures,
		n.level,
		n.adoption,
		// What follows the configuration: masking, the rules for messages, then what is referred to before what refers to it.
		n.secrets,
		n.messages,
		n.traces,
		n.security,
		n.tokens,
		n.letters,
		n.acme,
		n.certificates,
		n.state,
		n.outcomes,
		n.ledger,
		n.services,
		n.outgoing,
		n.topics,
		n.channels,
		n.intake,
		n.workflows,
		n.limits,
		n.schedule,
		n.backups,
		n.tunnels,
		// What runs, counts and remembers.
		n.engine,
		n.python,
		n.rehearsals,
		n.audit,
		n.health,
		n.alerts,
		n.access,
		n.book,
		n.recorder,
		n.edges,
		stats.Refusals(n.refused),
		stats.Spool{Source: n.spool},
		n.accounts,
		resources.HeapTuner{Memory: n.opts.Memory, OwnLimit: n.opts.OwnHeap, Busy: func() bool { return n.balancer.InFlight() > 0 }},
	}
	if n.watcher != nil {
		list = append(list, n.watcher)
	}
	if n.demo != nil {
		list = append(list, n.demo)
	}
	if n.cfg.Announce && !n.reach.IsLocal() {
		list = append(list, joining.Announcer{
			Beacon:       n.beacon,
			Seeds:        n.seeds,
			Port:         n.opts.DiscoveryPort,
			AwaitResumed: n.rec.AwaitResumed,
			Log:          n.log,
		})
	}
	return list
}

// partsOf returns the parts that are a T, in their order.
func partsOf[T any](parts []any) (out []T) {
	for _, p := range parts {
		if t, ok := p.(T); ok {
			out = append(out, t)
		}
	}
	return out
}

// problems returns what is not as it should be on this node: definitions that are not
// in force, channels whose messages fail, and a folder that takes no files.
func (n *Node) problems() (out []odb.Problem) {
	for _, p := range n.troubled {
		out = append(out, p.Problems()...)
	}
	return out
}

// compiled returns every module that is linked into this binary.
func (n *Node) compiled() []service.Module {
	return append([]service.Module{service.Builtin()}, n.opts.Compiled...)
}

// observer returns what counts the calls of channels and services; nil: nothing does.
func (n *Node) observer() interface {
	channel.Observer
	service.Observer
} {
	if n.opts.Blind {
		return nil
	}
	return n.recorder
}

// refused is what the parts refuse, by part and reason.
func (n *Node) refused() map[string]map[string]int64 {
	return map[string]map[string]int64{
		"balancer":    n.balancer.Stats().Refused,
		"channel":     n.channels.Refused(),
		"security":    n.security.Refusals(),
		"connections": {"idle_closed": n.trafficConns.MadeRoom()},
		"http":        n.front.Refused(),
	}
}

// openDemo opens what "up --demo" shows; it is installed when the node runs.
func (n *Node) openDemo(ctx context.Context) (err error) {
	n.demo, err = demo.Open(ctx, demo.Config{
		Node:     n.cfg.Name,
		AnyPort:  strings.HasSuffix(n.cfg.Traffic, ":0"),
		Snapshot: func() *odb.Snapshot { return n.rec.Snapshot() },
		Deploy:   n.deployDemo,
		Seal:     n.sealer.Seal,
		Apply:    n.store.Apply,
		Changed:  n.changed,
		Audit:    func(e odb.AuditEntry) { n.audit.Add(e) },
		Traffic:  func() string { return n.reach.TrafficURL() },
		Runs:     n.store.ListRuns,
		Invoke:   n.invoker.Invoke,
	})
	if err == nil {
		n.onClose(ignoreClosed(n.demo.Close))
	}
	return err
}

func (n *Node) deployDemo(ctx context.Context, by odb.Actor, reason string, packages []demo.Package) error {
	req := deploy.Request{Actor: by, Reason: reason}
	for _, p := range packages {
		req.Sources = append(req.Sources, deploy.Source{Name: p.Name, Files: p.Files})
	}
	_, err := n.deployer.Deploy(ctx, req)
	return err
}

// changed tells all nodes that the ODB is at a revision, and returns when this
// one runs it.
func (n *Node) changed(ctx context.Context, revision int64) error {
	n.roster.Hint(revision)
	return n.rec.Changed(ctx, revision)
}

// publish tells those who watch the node that its configuration moved on.
func (n *Node) publish(revision int64, problems []odb.Problem, problemsChanged bool) {
	n.events.Publish(statusapi.Event{Type: events.Revision, Revision: revision})
	if problemsChanged {
		n.events.Publish(statusapi.Event{
			Type:     events.Problems,
			Revision: revision,
			Text:     fmt.Sprintf("%d definitions could not be applied", len(problems)),
		})
	}
}

// refuse answers what the balancer refuses, in the product's one form.
//
//nolint:revive // the balancer's form
func refuse(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration) {
	problem.Write(w, r, problem.Doc{Status: status, Code: code, Detail: detail, RetryAfter: retryAfter})
}
