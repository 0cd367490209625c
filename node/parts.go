package node

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/lb"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/ops/flowmap"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/payload/fileops"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/feature"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/telemetry/accesslog"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/telemetry/otlp"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/limits"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/internal/traffic/zatoapi"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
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
func (n *Node) parts() []any {
	list := []any{
		// The ODB, what is kept of it, and the cluster.
		health.Clock{Clock: n.clock, Node: n.cfg.Name},
		n.store, n.odbTime, n.rec, n.cache, n.folder,
		n.roster, n.group, n.rejoin, n.certs, n.gossipSync, n.secretSync, n.replacement, n.rolling, n.upgrades,
		n.mesh, n.redis, n.floating, n.figures, n.identities,
		// What follows the configuration: masking, the rules for messages, then what is referred to before what refers to it.
		n.secrets, n.messages, n.traces, n.security, n.tokens, n.letters, n.certificates, n.state, n.outcomes, n.ledger, n.services, n.outgoing, n.topics, n.channels, n.intake, n.workflows, n.limits, n.schedule, n.backups, n.tunnels,
		// What runs, counts and remembers.
		n.engine, n.python, n.audit, n.health, n.alerts, n.access, n.book, n.recorder, n.edges, stats.Refusals(n.refused),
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
		list = append(list, joining.Announcer{Beacon: n.beacon, Seeds: n.seeds, Port: n.opts.DiscoveryPort, AwaitResumed: n.rec.AwaitResumed, Log: n.log})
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

// openServices builds what runs services and what they reach.
func (n *Node) openServices(context.Context) (err error) {
	n.metrics = stats.NewRegistry(n.opts.LogLost)
	n.access = accesslog.New(accesslog.Config{Log: n.log})
	if n.recorder, err = stats.New(n.metrics); err != nil {
		return err
	}
	if n.security, err = security.New(security.Config{Sealer: n.sealer, Now: n.clock.Now, Log: n.log}); err != nil {
		return err
	}
	n.tokens = oauth.New(oauth.Config{Secrets: n.sealer, Leases: n.store, Cursors: n.durable, Now: n.clock.Now, Log: n.log})
	n.onClose(n.tokens.Close)
	n.letters = deadletter.New(deadletter.Config{Letters: n.durable, Leases: n.store})
	n.registry, n.tracer, n.edges = service.NewRegistry(), trace.New(), flowmap.NewCounter()
	n.spool = datadir.NewSpool(n.cfg.Dir, n.cfg.SpoolSize)
	n.outgoing, err = outgoing.New(outgoing.Config{
		Node: n.cfg.Name, Secrets: n.sealer, Credentials: n.security, Tokens: n.tokens, Services: n.registry, Observer: n.recorder, Now: n.clock.Now, Log: n.log, Registerer: n.metrics,
		Connectors: all.Connectors(all.Config{
			DataFolder: n.cfg.DataFolder, Files: filepath.Join(n.cfg.Dir, datadir.Files), FileRoots: n.cfg.Roots(), Node: n.cfg.Name, Registerer: n.metrics, Spool: n.spool, Listen: n.opts.Upgrade.ListenChannel, TLS: n.certificates.Secure, Log: n.log,
		}), Redis: n.redis, Members: func() ([]string, bool) { return n.roster.Names() },
	})
	if err != nil {
		return err
	}
	n.onClose(n.outgoing.Close)
	n.state = state.New(state.Config{Node: n.cfg.Name, Redis: n.redis, Store: n.store, Nodes: n.peers, Now: n.clock.Now, Log: n.log})
	n.outcomes = outcomes.New(outcomes.Config{
		Node: n.cfg.Name, Dir: filepath.Join(n.cfg.Dir, datadir.Outcomes), Store: n.store, Secrets: n.book.Secrets(), Now: n.clock.Now, Log: n.log,
		Admit: func(ctx context.Context) error { return n.features().Require(ctx, feature.Outcomes, "the request") },
	})
	n.topics = topics.New(topics.Config{
		Node: n.cfg.Name, Store: n.durable, Leases: n.store, Peers: n.peers, Configuration: n.store, Now: n.clock.Now, Log: n.log,
		Await:  func(ctx context.Context, revision int64) error { return n.rec.Changed(ctx, revision) },
		Commit: n.store.Apply, Announce: n.changed, Audit: func(e odb.AuditEntry) { n.audit.Add(e) },
	})
	n.onClose(n.topics.Close)
	n.secrets = secrets.New(secrets.Config{Open: n.sealer.Open, Masked: n.book.Secrets(), Cursors: n.durable, Leases: n.store, Log: n.log})
	n.identities = &feature.Watch{Gate: n.features, Capability: feature.RequestIDs}
	n.ledger = ledger.New(ledger.Config{
		Node: n.cfg.Name, Cursors: n.durable, Leases: n.store, Letters: n.letters, Messages: func() *messagelog.Log { return n.messages }, Now: n.clock.Now, Log: n.log,
		Snapshot: func() *odb.Snapshot { return n.rec.Snapshot() }, ODBDown: func() bool { _, err := n.rec.Health(); return err != nil }, Mixed: n.identities.Lacking,
	})
	n.workflows = n.newWorkflows()
	granted := secrets.Lookup(n.secrets.Lookup)
	notations := inventory.Operations(func() inventory.Sources { return n.deployer })
	host, err := service.NewHost(n.ledger.Operations(), notations, n.workflows.Operations(), n.topics.Operations(), zatoapi.Operations(n.topics), granted.Operations(), granted.Inserting(n.outgoing.Operations()), n.outgoing.GuardState(n.state.Operations()), n.security.Operations(), fileops.Operations(filepath.Join(n.cfg.Dir, datadir.Spool)))
	if err != nil {
		return err
	}
	n.traces, err = otlp.New(otlp.Config{
		Node: n.cfg.Name, Cluster: n.cfg.Cluster, Version: n.opts.Version, Tracer: n.tracer, Open: n.sealer.Open, Now: n.clock.Now, Log: n.log,
	})
	if err != nil {
		return err
	}
	n.invoker = service.NewInvoker(service.Config{
		Registry: n.registry, Host: host, Observer: n.observer(), Uses: n.edges, Outcomes: n.outcomes, Masker: n.book.Secrets(), Tracer: n.tracer, Log: n.log, Timeout: n.cfg.ServiceTimeout, Spool: n.spool,
	})
	return n.openEngines() //nolint:contextcheck // the engines end with their Close
}

// newWorkflows returns the runner of workflows. The parts that its callbacks use are built later.
func (n *Node) newWorkflows() *workflow.Runner {
	return workflow.New(workflow.Config{
		Node: n.cfg.Name, Store: n.durable, Queue: n.topics.Internal(workflow.QueueName, workflow.Partitions), Services: n.registry, AcceptsWork: n.takesWork, Tracer: n.tracer, Uses: n.edges, Now: n.clock.Now, Log: n.log,
		ContentRule: func(startedBy string) api.ContentRule { return n.messages.ContentRule(startedBy) },
		Invoke:      func(ctx context.Context, c *service.Call) ([]byte, error) { return n.invoker.Invoke(ctx, c) },
		Code:        func(ctx context.Context, hash string) (*service.Registry, error) { return n.services.Pinned(ctx, hash) },
	})
}

// openEngines builds what runs deployed packages.
func (n *Node) openEngines() (err error) {
	n.engine, err = quickjs.New(quickjs.Config{
		Log: n.log, MemoryPerVM: n.cfg.ServiceMemory, Memory: n.opts.Memory.Calls,
		MaxVMs: n.cfg.ServiceVMs, MaxVMsNode: n.cfg.ServiceVMsTotal,
	})
	if err != nil {
		return err
	}
	n.onClose(func() error { n.engine.Close(); return nil })
	workers := python.NodeConfig(n.cfg, n.opts.LookupEnv, n.opts.Memory.Calls)
	workers.Log, workers.MemoryUsed, workers.OpenSecret = n.log, n.engine.Cede, n.sealer.Open
	n.python = python.New(workers)
	n.onClose(func() error { n.python.Close(); return nil })
	n.deployer, n.services, err = deploy.New(deploy.Config{
		Store: n.store, Cache: n.code, Compiled: append(n.compiled(), zatoapi.Services(n.topics, n.security)), Registry: n.registry, Log: n.log,
		Admit: func(ctx context.Context, changes []odb.Change) error { return n.store.Admit(ctx, changes) }, AdmitIntegrations: func(ctx context.Context, listed bool) error { return n.features().AdmitIntegrations(ctx, listed) },
		Changed: n.changed, Peers: n.distribution, Engines: deploy.Engines{engine.TypeScript: n.engine, engine.Python: n.python}, Needed: n.workflows.Needed, AdmitWorkflows: func(ctx context.Context) error { return n.features().Require(ctx, feature.Workflows, "the package") },
	})
	if err == nil {
		n.onClose(func() error { n.services.Close(); return nil })
	}
	return err
}

// openEdges builds what requests come in through, and what keeps all of it
// following the configuration.
func (n *Node) openEdges(ctx context.Context) (err error) {
	n.channels, err = channel.New(channel.Config{
		Invoker: n.invoker, Services: n.registry, Security: n.security, Observer: n.observer(), Tracer: n.tracer, Log: n.log,
		BodyMemory: n.opts.Memory.Bodies, Spool: n.spool, Backlog: n.topics, Takes: n.takesWork, Deliveries: n.store, Node: n.cfg.Name, Mixed: n.identities.Lacking,
	})
	if err != nil {
		return err
	}
	n.intake, err = consumer.New(consumer.Config{
		Node: n.cfg.Name, Invoker: n.invoker, Services: n.registry, Connections: n.outgoing, Topics: n.topics, Backlog: n.topics, Observer: n.recorder, Tracer: n.tracer, Log: n.log,
		TempDir: filepath.Join(n.cfg.Dir, datadir.Spool), DeadLetters: n.letters, Leases: n.store, Cursors: n.durable, Now: n.clock.Now, PGP: n.security, DataDir: n.cfg.Dir,
		Members: func() ([]string, bool) { return n.roster.Names() }, NodeRemoved: func(name string) bool { return n.roster.Left(name) }, AdoptFailures: n.messages.Adopt,
		PredatesPositions: feature.Predates(n.store, feature.StoredPositions),
		AcceptsWork:       n.takesWork, Drain: n.cfg.DrainTimeout, BodyMemory: n.opts.Memory.Bodies / 2, NodeUp: func(name string) bool { return n.roster.IsUp(name) },
	})
	if err != nil {
		return err
	}
	n.limits = limits.New()
	n.balancer, err = lb.New(lb.Config{
		Local: n.channels, ID: n.identity.ID(), Limits: n.limits.Limits, Route: n.limits.Route(n.channels.Find),
		Keys:   func() [][32]byte { return n.keyring.Derive("balancer") },
		Refuse: refuse, Trip: mesh.TraceHook(n.tracer, n.channels.PassSampling), Rewrite: n.channels.EscapeTopic, Log: n.log,
		About: func() lb.Status { return lb.Status{Revision: n.rec.Snapshot().Revision(), Version: n.opts.Version} },
	})
	if err != nil {
		return err
	}
	n.front = n.trafficServer()
	if n.cfg.DeployFolder {
		n.watcher = deploy.NewWatcher(deploy.WatcherConfig{
			Dir: filepath.Join(n.cfg.Dir, datadir.Deploy), Every: n.cfg.DeployEvery, Node: n.cfg.Name, Deployer: n.deployer, Log: n.log,
			OnDeploy: n.deployedFromFolder,
		})
	}
	if n.opts.Demo {
		if err := n.openDemo(ctx); err != nil {
			return err
		}
	}
	n.events, n.health = events.New(n.clock.Now), n.newMonitor()
	n.alerts, n.backups = n.newAlerts(), n.newBackups()
	n.tunnels = tunnel.New(tunnel.Config{Secrets: n.sealer, Nodes: n.peers, Log: n.log})
	n.rec, err = reconcile.New(reconcile.Config{
		ODB: n.store, Managers: partsOf[reconcile.Manager](n.parts()), Log: n.log,
		Prepare: n.beforeFirstRead, OnAdvance: n.publish, OnRead: n.cache.InForce, Pause: pause.Store{Cursors: n.durable}.Read, Controls: pause.Store{Cursors: n.durable}.ReadControls,
		Prime: func(ctx context.Context, snap *odb.Snapshot) { n.secretSync.Prepare(ctx, snap) },
	})
	if err != nil {
		return err
	}
	n.store.LookNow = n.rec.Hint
	if !n.opts.Blind {
		n.tracer.Tell(partsOf[trace.Sink](n.parts())...)
	}
	for _, c := range partsOf[prometheus.Collector](n.parts()) {
		if err := n.metrics.Register(c); err != nil {
			return err
		}
	}
	return nil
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
		"balancer": n.balancer.Stats().Refused, "channel": n.channels.Refused(), "security": n.security.Refusals(),
		"connections": {"idle_closed": n.trafficConns.MadeRoom()}, "http": n.front.Refused(),
	}
}

// openDemo opens what "up --demo" shows; it is installed when the node runs.
func (n *Node) openDemo(ctx context.Context) (err error) {
	n.demo, err = demo.Open(ctx, demo.Config{
		Node: n.cfg.Name, AnyPort: strings.HasSuffix(n.cfg.Traffic, ":0"), Snapshot: func() *odb.Snapshot { return n.rec.Snapshot() },
		Deploy: n.deployDemo, Seal: n.sealer.Seal, Apply: n.store.Apply, Changed: n.changed, Audit: func(e odb.AuditEntry) { n.audit.Add(e) },
		Traffic: func() string { return n.reach.TrafficURL() }, Runs: n.store.ListRuns, Invoke: n.invoker.Invoke,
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
	n.events.Publish(api.Event{Type: events.Revision, Revision: revision})
	if problemsChanged {
		n.events.Publish(api.Event{Type: events.Problems, Revision: revision, Text: fmt.Sprintf("%d definitions could not be applied", len(problems))})
	}
}

// refuse answers what the balancer refuses, in the product's one form.
//
//nolint:revive // the balancer's form
func refuse(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration) {
	problem.Write(w, r, problem.Doc{Status: status, Code: code, Detail: detail, RetryAfter: retryAfter})
}
