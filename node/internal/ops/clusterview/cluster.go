package clusterview

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/telemetry/accesslog"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// Self is what this node was started as.
type Self struct {
	ID, Name, Version string
	Started           time.Time
	Supervised        bool   // something starts it again when it ends to restart
	Traffic, Control  string // URLs of its ports
	ProxyProtocol     string // its setting of that name
}

// Condition is how this node is now.
type Condition struct {
	Revision int64 // of the configuration that it runs
	Ready    bool
	InFlight int64
	Problems []odb.Problem
	ODB      error // why the ODB is away from it; nil: it is not
	Files    []channelapi.FileProgress
	Work     *base.RunningWork
}

// Store is the part of the ODB that is read and changed here.
type Store interface {
	Revision(ctx context.Context) (int64, error)
	History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)
	SetRotation(ctx context.Context, id string, r odb.Rotation) error
	SetWeight(ctx context.Context, id string, weight int) error
	RemoveMember(ctx context.Context, id string) error
}

// Outgoings are the outgoing connections of this node.
type Outgoings interface {
	Browse(ctx context.Context, name string, q base.BrowseRequest) base.BrowseResult
	Health() []outgoing.Health
	Ping(ctx context.Context, name string) (outgoing.Health, error)
	SkipLoginDelay(name string)
	Test(ctx context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest
}

// Config is what is shown, and what it takes to change it.
type Config struct {
	Name       string // of the cluster
	Self       Self
	Condition  func() Condition
	Nodes      *peer.Nodes
	Roster     *member.Roster
	GossipKeys *cluster.GossipKeys
	Authority  func() *x509.Certificate
	Control    func() *tls.Certificate      // of the control port
	Traffic    func() []certificates.Served // of the traffic port, the default first
	Configured func() []base.ConfiguredCertificate
	Store      Store
	ODB        ODB
	Recorder   *stats.Recorder
	Figures    *timeseries.Archive
	Outgoings  Outgoings
	Consumers  func() []channelapi.ChannelStatus // of this node
	Balancer   Balancing
	Requests   *accesslog.Log
	Leader     func() (node string, term int64) // of the scheduler; the name is empty when there is none
	LastTick   func(context.Context) time.Time  // when the leader last looked for jobs that are due; zero: not known
	Restart    func() error                     // has this node end gracefully, to be started again
	Rotated    func()                           // is told that this node may have another rotation
	Redis      func() *statusapi.Part           // how it is for this node
	Floating   func() *nodeapi.Floating         // the floating address as this node knows it; nil: its settings name none
	Dir        string                           // the data directory
	Memory     int64                            // bytes that the process may use; 0 if unknown
	Log        *slog.Logger
}

// Cluster is all nodes, seen from this one. Any number of goroutines may use it.
type Cluster struct {
	cfg     Config
	figures asked
	silent  silences
	usage   usage

	removing sync.Mutex // a removal must see the result of the previous one
}

// New returns the cluster that a node belongs to.
func New(cfg Config) *Cluster { return &Cluster{cfg: cfg} }

// Handle has this node answer what the others ask to see the same.
func (c *Cluster) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET /hello", peer.Tell(func(context.Context) hello { return c.hello() }))
	mux.HandleFunc("GET /detail", peer.Tell(c.ownDetail))
	mux.HandleFunc("GET /certificates", peer.Tell(c.ownCertificates))
	mux.HandleFunc("GET /requests", peer.Tell(c.ownRequests))
	mux.HandleFunc("GET /connections", peer.Tell(c.namedConnections))
	mux.HandleFunc("POST /ping-connection", peer.Take(c.ownPing))
	mux.HandleFunc("POST /test-connection", peer.Take(c.ownTest))
	mux.HandleFunc("POST /skip-login-delay", peer.Take(c.skipLoginDelay))
	mux.HandleFunc("GET /consumers", peer.Tell(c.ownConsumers))
	mux.HandleFunc("POST /browse", peer.Take(c.browseLocally))
	mux.HandleFunc("GET /balancer", peer.Tell(c.ownBalancing))
	mux.HandleFunc("GET /running", peer.Tell(c.ownRunning))
	mux.HandleFunc("GET /failed", peer.Tell(c.ownFailed))
	mux.HandleFunc("GET /figures", peer.Tell(c.ownSeries))
	mux.HandleFunc("POST /unwritten", peer.Take(c.ownUnwritten))
	mux.HandleFunc("POST /rescue", peer.Take(c.serveRescue))
	mux.HandleFunc("POST /restart", peer.Take(c.obeyRestart))
	mux.HandleFunc("POST /refresh", peer.Take(func(ctx context.Context, _ struct{}) (struct{}, error) {
		err := c.Refresh(ctx)
		c.cfg.Rotated()
		return struct{}{}, err
	}))
}

// Ready reports whether this node serves.
func (c *Cluster) Ready() bool { return c.cfg.Condition().Ready }
