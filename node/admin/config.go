package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/engine"
	runledger "signalbox.internal/node/internal/runtime/ledger"
	ledger "signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Config hands the API the parts of the node. All is required but what says
// otherwise.
type Config struct {
	Node  string    // name of this node
	Store odb.Store // the truth about configuration and accounts

	Env    *endpoint.Env    // shared with the handlers
	Access *access.Manager  // identifies callers
	Routes []endpoint.Route // of the features

	Changes *changeset.Writer // for the routes that no feature owns yet

	Masker service.Masker // hides secrets in support bundles; nil hides nothing

	// Admit rejects changes that a member of the cluster does not support, so that a plan
	// fails as applying it would. It may be nil.
	Admit func(ctx context.Context, changes []odb.Change) error

	// Snapshot is the configuration that this node runs; nil before the first.
	// While the ODB is away, reads answer from it.
	Snapshot func() *odb.Snapshot
	// Changed tells the node that the ODB is at revision and returns when the node
	// runs it, or with the reason why it does not.
	Changed func(ctx context.Context, revision int64) error
	// Reconcile makes the node read the ODB now. It may be nil.
	Reconcile func()
	// Problems are the definitions that the node could not put into force.
	Problems func() []odb.Problem
	// CheckUse says why code cannot use a connection that it names, or returns "". It may be nil.
	CheckUse func(*odb.Snapshot, service.Use) string
	// Health evaluates the alert rules. It may be nil.
	Health Health
	// Consumers returns the condition of the channels that consume messages. It may be nil.
	Consumers func(ctx context.Context) api.Consumers
	// Flow returns the graph of message flows. It may be nil.
	Flow func(ctx context.Context) api.Flow
	// Channels and Tester serve the pages of channels and connections.
	Channels Channels
	Tester   ConnectionTester

	// Credentials stores cursors.
	Credentials odb.Cursors
	// Away reports whether the ODB is away; nil: it never is.
	Away func() bool
	// AcceptODB takes an ODB that is behind the node as it is and returns the
	// revision that is in force then, and the accounts that were lost with the one
	// before; a Conflict when it is not behind.
	AcceptODB func(ctx context.Context) (revision int64, lost []string, err error)

	// ClusterName is the name of the cluster. It may be empty.
	ClusterName string
	// ClusterID identifies the cluster as the source of its exported projects.
	ClusterID string
	// AdmitScheduledMute returns an error unless every member supports mutes that start later. It may be nil.
	AdmitScheduledMute func(ctx context.Context) error
	// AdmitIntegrations does the same for generated integrations and, with listed, for their listed order. It may be nil.
	AdmitIntegrations func(ctx context.Context, listed bool) error

	// RedactRun applies the message log's rules to a run. It is required with Workflows.
	RedactRun func(run *api.WorkflowRunDetail, content bool)

	Sealer       Sealer
	Origins      OriginStore
	Keys         Keys
	Encrypted    EncryptedMessages // may be nil
	Cluster      Cluster
	Restarts     Restarts
	Replacement  Replacement
	Upgrades     Upgrades
	Scheduler    Scheduler
	Messages     Messages
	Outcomes     *ledger.Ledger    // may be nil
	Workflows    Workflows         // may be nil
	Ledger       *runledger.Ledger // of integrations; may be nil
	Trials       Trials
	Invoker      Invoker
	Services     Services
	Deployer     Deployer
	Outgoings    Outgoings
	Audit        Audit
	Backups      Backups
	Logs         Logs
	Diagnosis    Diagnosis
	NodeSettings func(ctx context.Context, node string) ([]api.NodeSetting, error)
	ODB          ODBTools
	Replicas     Replicas
	KeyValues    KeyValues
	Topics       Topics
	Alerts       Alerts
	Dictionaries Dictionaries
	// BackupSchedules runs the definitions of the kind backup. It may be nil.
	BackupSchedules BackupSchedules
	// Pause may be nil.
	Pause Pause

	ClusterUpgrades ClusterUpgrades

	// Stats are the live figures of this node, or of all nodes.
	Stats func(ctx context.Context, all bool) api.Stats
	// Figures are those of a length of time that may lie back, of all nodes together.
	Figures func(ctx context.Context, q api.FiguresQuery) (api.FiguresRange, error)
	// Metrics answers /metrics.
	Metrics http.Handler
	// RotateGossipKeys changes the key that encrypts gossip on all nodes.
	RotateGossipKeys func(ctx context.Context) (api.KeyRotation, error)

	// Authorities are the SHA-256 of the authorities that the cluster trusts, that of the one
	// which issues first; every answer tells clients. nil: none does.
	Authorities func() []string

	Events     *events.Feed          // nil makes one; hand one in to publish what others do
	Registerer prometheus.Registerer // takes the API's own counters; nil counts nothing
	Log        *slog.Logger          // nil means slog.Default()
	LogPlace   string                // where administrators find the log, such as "in the terminal"; empty: not known
	Now        func() time.Time      // nil means time.Now
}

// Sealer puts secrets in clear under the cluster's key.
type Sealer interface {
	// Seal replaces the secrets in clear of spec; current is the spec as it is, or nil.
	Seal(kind, name string, spec, current odb.Spec) error
	// Reseal makes the sealed secrets of a renamed definition belong to its new name.
	Reseal(kind, oldName, newName string, spec odb.Spec) error
	// Open returns the plaintext of a secret.
	Open(kind, name, pointer string, secret odb.Secret) (string, error)
}

// Keys are the keys that seal secrets; *security.Keyring is one.
type Keys interface {
	// IDs returns the ids of the keys, oldest first; the last is the primary.
	IDs() []string
	// Primary returns the id of the key that seals.
	Primary() string
	// Rotate makes a fresh primary key; the old ones stay, to open what they sealed.
	Rotate() (string, error)
	// Forget takes keys away for good; never the primary.
	Forget(ids ...string) error
}

// Cluster tells how the cluster and its nodes are.
type Cluster interface {
	// Ready reports whether this node serves.
	Ready() bool
	Status(ctx context.Context) api.Status
	Nodes(ctx context.Context) []api.Node
	// Problems are the definitions that are not in force, on every node that answers.
	Problems(ctx context.Context) []api.NodeProblem
	// Node asks a node, by name or id, what it tells of itself.
	Node(ctx context.Context, name string) (api.NodeDetail, error)
	// Topology shows the nodes and the ways between them.
	Topology(ctx context.Context) api.Topology
	// Rotate gives a node, by name or id, something else to do and returns how it is.
	Rotate(ctx context.Context, name string, r odb.Rotation) (api.Node, error)
	// Weigh gives a node, by name or id, another share of the requests and returns how it is.
	Weigh(ctx context.Context, name string, weight int) (api.Node, error)
	// Remove shuts a node out for ever.
	Remove(ctx context.Context, name string) error
	// Restart has a node end gracefully so that what supervises it starts it again,
	// and returns how it was before. Conflict when nothing would start it again.
	Restart(ctx context.Context, name string) (api.Node, error)
	// Certificates tells what the authority's and the nodes' certificates say.
	Certificates(ctx context.Context) api.Certificates
	// Balancer tells how requests are spread over the nodes.
	Balancer(ctx context.Context) api.Balancer
	// Running are the requests that have not ended, Failed the last ones that went wrong;
	// with a correlation id only those that have it.
	Running(ctx context.Context, cid string) api.RequestRecords
	Failed(ctx context.Context, cid string) api.RequestRecords
	// ODBGroup tells how the nodes are that keep the ODB; nil when it is a file or a server.
	ODBGroup(ctx context.Context) *api.ODBGroup
	// RescueODB has the ODB go on with what this node has; node must name it. Conflict when
	// there is no need, or another node has more. An empty node selects the newest reachable replica.
	RescueODB(ctx context.Context, node string, dry bool) (api.RescuedODB, error)
	// GossipKeys lists the ids of each node's keys.
	GossipKeys(ctx context.Context) []api.KeyedNode
}

// Restarts restarts nodes one after the other, whichever node is asked.
type Restarts interface {
	// Plan says what a restart of nodes, by name or id, would do; of all when none is given.
	Plan(ctx context.Context, names []string) (api.RestartPlan, error)
	// Begin begins one; wait is for a node to drain, and again to come back. Conflict
	// when something of the plan blocks it.
	Begin(ctx context.Context, names []string, wait time.Duration, by string) (api.RollingRestart, error)
	// State tells how far the last one has come.
	State(ctx context.Context) (api.RollingRestart, error)
	// Abort ends it after the node at work; Conflict when none is under way.
	Abort(ctx context.Context, by string) (api.RollingRestart, error)
}

// Replacement replaces the authority and all keys that the nodes share.
type Replacement interface {
	// Begin begins one, or goes on with one that was begun; keep is the id of the one access
	// token that stays good. Conflict when a node that is not shut out cannot take part.
	Begin(ctx context.Context, in api.ReplaceKeys, by, keep string) (api.KeyReplacement, error)
	// State tells how far the last one has come.
	State(ctx context.Context) (api.KeyReplacement, error)
}

// Upgrades changes the program that this node runs.
type Upgrades interface {
	// Begin looks at a program of this box and has it take the node over. The error says
	// what speaks against it; then nothing has changed.
	Begin(ctx context.Context, in api.BeginUpgrade) (api.Upgrade, error)
	// State tells how far the last one has come.
	State() api.Upgrade
}

// Scheduler has the calls of jobs made; the ledger of the store remembers them.
type Scheduler interface {
	// Schedule tells how it stands, whichever node is asked. Pauses and runs are not in it.
	Schedule(ctx context.Context) api.Schedule
	// Nudge has the leader look at once for what people want.
	Nudge(ctx context.Context)
	// Cancel has the leader end a run; false when it does not know the run.
	Cancel(ctx context.Context, run, by string) (bool, error)
}

// Logs shows what the nodes log; *logbook.Reader is one.
type Logs interface {
	// Lines answers a query. Invalid means that a cursor is none.
	Lines(ctx context.Context, q api.LogQuery) (api.LogLines, error)
}

// Invoker runs a call of a service; *service.Invoker is one.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Services lists what runs; *service.Registry is one.
type Services interface {
	List() []service.Info
	Get(name string) (service.Info, bool)
	// Uses lists what the code of a service names; false when it does not tell.
	Uses(name string) ([]service.Use, bool)
	// Callers lists by service where code names a service.
	Callers(name string) map[string][]service.Use
}

// Outgoings tells how the outgoing connections are.
type Outgoings interface {
	// Connections tells it of this node, or of all nodes together.
	Connections(ctx context.Context, all bool) []api.Connection
	// Ping asks the far side now. An error means that there is no such connection;
	// a far side that does not answer is a result.
	Ping(ctx context.Context, name string) (api.Ping, error)
}

// Deployer deploys packages of services; *deploy.Deployer is one. Its methods return
// when this node runs the new code; code that does not compile is a [*engine.BuildError].
type Deployer interface {
	// Deploy puts all packages into force in one revision, or none.
	Deploy(ctx context.Context, r deploy.Request) (deploy.Result, error)
	// Check says what Deploy would do with packages, against a snapshot; it stores nothing.
	Check(ctx context.Context, snap *odb.Snapshot, packages []deploy.Source) ([]deploy.Checked, error)
	// Test runs a package's own tests. When ctx ends, the report says what was done until then.
	Test(ctx context.Context, p deploy.Source, filter string, timeout time.Duration) (engine.TestReport, error)
	// Activate puts an earlier version of a package into force again.
	Activate(ctx context.Context, hash string, actor odb.Actor, reason string) (deploy.Result, error)
	// Source returns the files of a version.
	Source(ctx context.Context, hash string) (deploy.Source, error)
}

// check reports everything that is missing at once and fills in what may be.
func (cfg *Config) check() error {
	var missing []error
	need := func(name string, there bool) {
		if !there {
			missing = append(missing, fmt.Errorf("%s is missing", name))
		}
	}
	need("Node", cfg.Node != "")
	need("Env", cfg.Env != nil)
	need("Access", cfg.Access != nil)
	need("Store", cfg.Store != nil)
	need("Snapshot", cfg.Snapshot != nil)
	need("Changed", cfg.Changed != nil)
	need("Problems", cfg.Problems != nil)
	need("AcceptODB", cfg.AcceptODB != nil)
	need("Sealer", cfg.Sealer != nil)
	need("Origins", cfg.Origins != nil)
	need("Credentials", cfg.Credentials != nil)
	need("Keys", cfg.Keys != nil)
	need("Cluster", cfg.Cluster != nil)
	need("Replicas", cfg.Replicas != nil)
	need("Topics", cfg.Topics != nil)
	need("Alerts", cfg.Alerts != nil)
	need("Restarts", cfg.Restarts != nil)
	need("Replacement", cfg.Replacement != nil)
	need("Upgrades", cfg.Upgrades != nil)
	need("ClusterUpgrades", cfg.ClusterUpgrades != nil)
	need("Scheduler", cfg.Scheduler != nil)
	need("Messages", cfg.Messages != nil)
	need("Trials", cfg.Trials != nil)
	need("Invoker", cfg.Invoker != nil)
	need("Services", cfg.Services != nil)
	need("Deployer", cfg.Deployer != nil)
	need("Outgoings", cfg.Outgoings != nil)
	need("Channels", cfg.Channels != nil)
	need("Tester", cfg.Tester != nil)
	need("Audit", cfg.Audit != nil)
	need("Backups", cfg.Backups != nil)
	need("Logs", cfg.Logs != nil)
	need("Diagnosis", cfg.Diagnosis != nil)
	need("NodeSettings", cfg.NodeSettings != nil)
	need("ODB", cfg.ODB != nil)
	need("KeyValues", cfg.KeyValues != nil)
	need("Dictionaries", cfg.Dictionaries != nil)
	need("Stats", cfg.Stats != nil)
	need("Figures", cfg.Figures != nil)
	need("Metrics", cfg.Metrics != nil)
	need("RotateGossipKeys", cfg.RotateGossipKeys != nil)
	if err := errors.Join(missing...); err != nil {
		return fmt.Errorf("admin config: %w", err)
	}
	cfg.setDefaults()
	return nil
}

// setDefaults fills in the optional fields.
func (cfg *Config) setDefaults() {
	if cfg.Away == nil {
		cfg.Away = func() bool { return false }
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Events == nil {
		cfg.Events = events.New(cfg.Now)
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default()).With("component", "admin")
}
