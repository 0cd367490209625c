package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/cluster"
	"signalbox.internal/cluster/clock"
	"signalbox.internal/lb"
	"signalbox.internal/lb/front"
	"signalbox.internal/node/admin"
	"signalbox.internal/node/admin/console"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/alerts"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/internal/ops/clusterview"
	"signalbox.internal/node/internal/ops/demo"
	"signalbox.internal/node/internal/ops/flowmap"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/ops/keysync"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/ops/rehearsal"
	"signalbox.internal/node/internal/ops/rejoin"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/ops/todo"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/peering/accesssync"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/advertise"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/deploy/distribute"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/internal/runtime/engine/python"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/invocationadmin"
	"signalbox.internal/node/internal/runtime/jobs"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/pipeline/ledger"
	"signalbox.internal/node/internal/runtime/secrets"
	"signalbox.internal/node/internal/runtime/state"
	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/odbtime"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/telemetry/accesslog"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/internal/telemetry/diagnostics"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/internal/telemetry/logstore"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/telemetry/otlp"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/node/internal/traffic/acme"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/failures"
	"signalbox.internal/node/internal/traffic/floating"
	"signalbox.internal/node/internal/traffic/limits"
	"signalbox.internal/node/internal/traffic/mesh"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/internal/traffic/samples"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/resources"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/upgrade"
	"signalbox.internal/odb/shellword"
)

// Options say how to open a node.
type Options struct {
	Config   config.Config
	Compiled []service.Module // services linked into this binary, beside the built-in ones
	Demo     bool             // serve and deploy the demo
	Deaf     bool             // heed no hints, as if all were lost; for tests and measurements of what that costs
	Blind    bool             // note nothing of what passes, and count no calls; to measure what that costs
	// LookupEnv finds the environment variables that secrets refer to; nil finds none.
	LookupEnv func(string) (string, bool)
	Version   string // of the binary, for people
	// Supervised says that whatever runs the node starts it again when Run ends with
	// [ErrRestart]. Without it the node refuses to restart.
	Supervised bool
	// Upgrade is the process that runs the node and may hand it to one of another program;
	// nil: it never does.
	Upgrade *upgrade.Process
	// DiscoveryPort is the UDP port of announcements; 0 means the usual one.
	DiscoveryPort int
	Log           *slog.Logger // nil means slog.Default()
	LogPlace      string       // where administrators find the log; empty: nobody knows
	// Memory bounds what the node admits; the zero value bounds only script calls, to 1 GiB.
	Memory resources.Memory
	// OwnHeap says that the limit of this process's Go heap is the node's to set, beside
	// what else of Memory is in use.
	OwnHeap bool
	// LogLost tells how many lines of the log were lost since the start; nil: none can be.
	LogLost func() int64
	Profile cluster.Profile // replaces the timeouts of the network setting, for tests
}

// Node is one running box. Open makes it, Run serves and in the end closes it.
type Node struct {
	cfg     config.Config
	opts    Options
	log     *slog.Logger
	started time.Time
	closers []func() error // in the order of opening
	folder  *datadir.Folder

	clock     *clock.Clock
	odbTime   *odbtime.Follower
	authority *cluster.Authority
	keyring   *security.Keyring
	identity  *cluster.Identity
	sealer    *security.Sealer
	place     placement.Running
	store     *link.Link
	durable   *durable.Store
	letters   *deadletter.Store
	tokens    *oauth.Manager
	group     *raftgroup.Group // of the nodes, when they keep the ODB themselves
	meet      func()           // starts what replicas need before the first configuration; nil: that is not to be done now
	cache     *lastgood.Cache
	code      *deploy.Cache
	lastGood  *lastgood.State // from an earlier life of the node; nil: there is none
	metrics   *prometheus.Registry
	recorder  *stats.Recorder
	edges     *flowmap.Counter
	flow      *flowmap.Map
	spool     *service.Spool
	book      *logstore.Store
	logs      *logstore.Reader // of all nodes
	diagnosis *diagnostics.Nodes
	state     *state.State
	outcomes  *outcomes.Store
	ledger    *ledger.Ledger

	security  *security.Manager
	secrets   *secrets.Manager
	outgoing  *outgoing.Manager
	workflows *workflow.Runner
	level     *level.Watch // whether the upgrade is complete
	adoption  *adoption.Manager
	intake    *consumer.Manager
	topics    *topics.Manager
	registry  *service.Registry
	tracer    *trace.Tracer
	traces    *otlp.Exporter
	invoker   *service.Invoker
	work      drain.Tracker
	engine    *quickjs.Engine
	python    *python.Engine
	deployer  *deploy.Deployer
	services  *deploy.Manager
	channels  *channel.Manager
	balancer  *lb.Balancer
	front     *front.Server // of the traffic port
	access    *accesslog.Log
	rec       *reconcile.Reconciler
	limits    *limits.Manager
	troubled  []troubled // the parts that count for the node's health

	roster       *member.Roster
	gossipKeys   *cluster.GossipKeys
	trust        cluster.PeerConfig // what nodes show each other
	peers        *peer.Nodes
	distribution *distribute.Peers
	peerServer   *peer.Server
	mesh         *mesh.Mesh
	stopping     atomic.Bool   // Run ends, or another program tries to take over
	restarts     chan struct{} // holds one when the node is to restart
	cluster      *clusterview.Cluster
	health       *health.Monitor
	alerts       *alerts.Manager
	todo         todo.Sources
	backups      *autobackup.Manager
	tunnels      *tunnel.Manager
	secretSync   *keysync.Secrets
	gossipSync   *keysync.Gossip
	replacement  *keysync.Replacement
	rolling      *rolling.Restarts
	upgrades     *rolling.Upgrades
	upgrader     *rolling.Member
	schedule     *jobs.Schedule
	redis        *kv.Store
	floating     *floating.Floating
	figures      *timeseries.Archive
	messages     *messagelog.Log
	failures     *failures.Manager
	samples      *samples.Source
	rehearsals   *rehearsal.Manager
	seeds        *joining.Seeds
	admission    *joining.Admission

	watcher *deploy.Watcher // nil when the deploy folder is off

	audit                      *audit.Writer
	admin                      *admin.API
	integrations               inventory.Cache
	invocations                *invocationadmin.Handlers
	accounts                   *access.Manager
	rejoin                     *rejoin.Manager
	accessSync                 *accesssync.Sync
	console                    *console.Console
	events                     *events.Feed
	localHash                  string // of the token that lets this box in
	claim                      string // one-time code for the first administrator, made before anything is served
	traffic                    net.Listener
	control                    net.Listener
	door                       *upgrade.Door // of the traffic port
	reach                      advertise.Node
	certs                      *cluster.Renewal
	certificates               *certificates.Manager // of the traffic port
	acme                       *acme.Manager
	trafficConns, controlConns *lb.Connections
	ready                      chan struct{}
	configured                 chan struct{} // closed when a configuration is in force
	demo                       *demo.Demo    // nil without the demo
}

// Open takes the folder of cfg.Dir for this process, binds both ports and opens
// every part; nothing is served yet. The node must be Run, which closes it, or
// Closed. A folder without a node is an error that says so.
func Open(ctx context.Context, opts Options) (*Node, error) {
	if err := all.Declare(); err != nil {
		return nil, err
	}
	if !opts.Upgrade.TakenOver() { // --try has checked, and clients are waiting
		if err := level.CheckNode(ctx, opts.Config.Dir, opts.Config.Cluster); err != nil {
			return nil, fmt.Errorf("start node %s: %w", opts.Config.Name, err)
		}
	}
	n := &Node{
		cfg:        opts.Config,
		opts:       opts,
		started:    time.Now(),
		ready:      make(chan struct{}),
		configured: make(chan struct{}),
		restarts:   make(chan struct{}, 1),
		book:       logstore.Open(filepath.Join(opts.Config.Dir, datadir.Logs)),
	}
	n.log = slog.New(n.book.Handler(cmp.Or(opts.Log, slog.Default()).With("node", opts.Config.Name).Handler()))
	n.onClose(n.book.Close)
	if n.cfg.Warning != "" {
		n.log.WarnContext(ctx, "a setting has no effect", "detail", n.cfg.Warning)
	}
	for _, open := range []func(context.Context) error{
		n.openFolder,
		n.openTrust,
		n.openStore,
		n.openListeners,
		n.openPeers,
		n.openRedis,
		n.openServices,
		n.openFigures,
		n.openSchedule,
		n.openMessages,
		n.openEdges,
		n.openGossip,
		n.openGroup,
		n.openAudit,
		n.openRejoin,
		n.openCluster,
		n.openAdmin,
	} {
		if err := open(ctx); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	return n, nil
}

// onClose adds f to what Close does; the last added comes first.
func (n *Node) onClose(f func() error) { n.closers = append(n.closers, f) }

// Close lets go of everything that Open took. Run does it itself.
func (n *Node) Close() error {
	var errs []error
	for _, closer := range slices.Backward(n.closers) {
		errs = append(errs, closer())
	}
	n.closers = nil
	return errors.Join(errs...)
}

func (n *Node) openFolder(context.Context) error {
	if !config.Exists(n.cfg.Dir) {
		if err := recovery.NoRestore(n.cfg.Dir); err != nil {
			return err
		}
		return fmt.Errorf("open node in %s: the directory contains no node; create one with: signalbox init --dir %s", n.cfg.Dir, shellword.Quote(n.cfg.Dir))
	}
	var err error
	if n.folder, err = datadir.Open(n.cfg.Dir, n.log); err != nil {
		return err
	}
	n.onClose(n.folder.Close)
	return nil
}

func (n *Node) openTrust(context.Context) error {
	var err error
	n.clock = clock.Open(clock.Config{Floor: n.folder.Floor(), Hold: clock.NodeHold, LookupEnv: n.opts.LookupEnv, Log: n.log})
	if n.authority, err = cluster.OpenAuthority(filepath.Join(n.cfg.Dir, datadir.Keys), n.cfg.Cluster); err != nil {
		return err
	}
	n.authority.Now = n.clock.Now
	if n.identity, err = cluster.OpenIdentity(filepath.Join(n.cfg.Dir, datadir.Keys)); err != nil {
		return err
	}
	n.keyring, err = security.OpenKeyring(filepath.Join(n.cfg.Dir, datadir.SecretKeys))
	if err != nil {
		return err
	}
	if n.sealer, err = security.NewSealer(security.SealerConfig{Keyring: n.keyring, Lookup: n.opts.LookupEnv}); err != nil {
		return err
	}
	token, _ := security.NewToken()
	n.localHash = security.HashToken(n.folder.RenewLocalToken(token, n.opts.Upgrade.TakenOver()))
	return nil
}

// ignoreClosed makes closing twice no error: a server closes its listener itself.
func ignoreClosed(closer func() error) func() error {
	return func() error {
		if err := closer(); err != nil && !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil
	}
}

// Ready is closed when channels listen and the first configuration is in force.
func (n *Node) Ready() <-chan struct{} { return n.ready }
