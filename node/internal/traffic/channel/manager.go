package channel

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/soap"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/traffic/mcp"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// Invoker calls services; [*service.Invoker] is one.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Services describes the services that can be called; [*service.Registry] is one.
type Services interface {
	Get(name string) (service.Info, bool)
}

// Authenticator says who sends a request; [*security.Manager] is one.
type Authenticator interface {
	// Authenticate finds the sender by any one of the named definitions. The error
	// is a [*security.Refusal].
	Authenticate(r *http.Request, names []string) (*security.Identity, error)
	// CredentialHeaders names the headers that services must not see.
	CredentialHeaders() []string
}

// Observer is told of every request to a channel. It must not block.
type Observer interface {
	ChannelStart(channel string)
	// ChannelEnd says with which HTTP status the request was answered, how long it took, and
	// how many bytes its body and the answer's had.
	ChannelEnd(channel string, status int, took time.Duration, in, out int64)
}

// Config is what a manager needs.
type Config struct {
	Invoker  Invoker       // required
	Services Services      // required
	Security Authenticator // required
	Backlog  Backlog       // required for asynchronous channels
	Observer Observer      // nil observes nothing
	Tracer   *trace.Tracer // is told of every request; nil: nobody is
	Samples  Samples       // nil retains none
	// Deliveries records the signed deliveries of synchronous channels. All signed channels require it.
	Deliveries Deliveries
	Node       string // this node's name in those records
	// MCP is required for channels with body=mcp.
	MCP mcp.Config
	// Takes reports whether the node accepts work. While it does not, WebSocket connections are
	// closed. nil means that it always does.
	Takes func() bool
	Work  *service.Work // lists open WebSocket connections; can be nil
	// BodyMemory is how many bytes all requests with a body may take together, what is
	// made of their bodies included; 0 means that there is no bound.
	BodyMemory int64
	Spool      *service.Spool   // stores blobs; nil means the system's temporary directory
	Log        *slog.Logger     // nil means slog.Default()
	Now        func() time.Time // nil means time.Now
}

// Manager keeps the channels of the newest snapshot in force and serves them. All
// its methods may be called by any number of goroutines.
type Manager struct {
	invoker  Invoker
	services Services
	security Authenticator
	backlog  Backlog
	observer Observer
	tracer   *trace.Tracer
	samples  Samples
	log      *slog.Logger
	now      func() time.Time
	mu       sync.Mutex // serialises Apply
	routes   atomic.Pointer[routes]
	refused  map[string]*atomic.Int64 // by code; the map never changes
	spool    *service.Spool
	takes    func() bool
	work     *service.Work
	sockets  *socketSet
	nonces   soap.Nonces
	bodies   *bodyMemory // nil: no bound

	deliveries Deliveries
	node       string
	mcp        mcp.Config
}

// routes are the channels in force: never changed, replaced whole.
type routes struct {
	root node
	byID map[string]*endpoint

	controls map[string]odb.ChannelControl
	snapshot *odb.Snapshot
}

// New returns a manager without channels.
func New(cfg Config) (*Manager, error) {
	switch {
	case cfg.Invoker == nil:
		return nil, errors.New("channel config: the invoker is missing")
	case cfg.Services == nil:
		return nil, errors.New("channel config: the services are missing")
	case cfg.Security == nil:
		return nil, errors.New("channel config: security is missing")
	}
	m := &Manager{
		invoker: cfg.Invoker, services: cfg.Services, security: cfg.Security, observer: cfg.Observer, tracer: cfg.Tracer, samples: cfg.Samples,
		log:   cmp.Or(cfg.Log, slog.Default()).With("component", "channel"),
		takes: cfg.Takes, work: cfg.Work, sockets: newSocketSet(), deliveries: cfg.Deliveries, node: cfg.Node, mcp: cfg.MCP,
		backlog: cfg.Backlog, spool: cfg.Spool, now: cfg.Now, refused: map[string]*atomic.Int64{}, bodies: newBodyMemory(cfg.BodyMemory),
	}
	if m.now == nil {
		m.now = time.Now
	}
	for _, code := range codes() {
		m.refused[code] = new(atomic.Int64)
	}
	m.routes.Store(&routes{byID: map[string]*endpoint{}})
	return m, nil
}

// Apply puts the channels of snap into force, all at once; requests under way end
// on the ones they began with. A channel that cannot be put into force is reported
// and stays as it last worked. A disabled channel is as if it were not there.
func (m *Manager) Apply(ctx context.Context, snap *odb.Snapshot) []odb.Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	old, next := m.routes.Load(), &routes{byID: map[string]*endpoint{}, controls: snap.ChannelControls(), snapshot: snap}
	var problems []odb.Problem
	for _, d := range odb.Each[*odb.ChannelSpec](snap) {
		if !d.S.Enabled || d.S.Transport != odb.TransportHTTP {
			continue
		}
		prev := old.byID[d.ID]
		e, err := prev, error(nil)
		if prev == nil || prev.name != d.Name || !bytes.Equal(prev.raw, d.Spec) || prev.merges != payload.MergesParams(snap, d.S) {
			e, err = newEndpoint(snap, d, prev)
			if err == nil && d.S.Body == odb.BodyMCP {
				e.mcp = mcp.NewServer(&m.mcp, d)
			}
		}
		if err == nil {
			err = next.add(e)
		}
		if err == nil && e != prev {
			m.warnMaxBody(ctx, e)
		}
		if err == nil {
			problems = append(problems, e.toolProblems()...)
			continue
		}
		m.log.WarnContext(ctx, "cannot apply channel", "channel", d.Name, "error", err)
		reason := err.Error()
		if prev != nil && prev != e && next.add(prev) == nil {
			reason += "; the last working configuration remains active"
		}
		problems = append(problems, odb.Problem{Kind: "channel", Name: d.Name, Reason: reason})
	}
	m.routes.Store(next)
	return problems
}

// warnMaxBody logs if a channel accepts larger bodies than this node can hold.
func (m *Manager) warnMaxBody(ctx context.Context, e *endpoint) {
	switch largest := m.bodies.maxBodySize(); {
	case !e.spools() && largest > 0 && e.maxBody > largest:
		m.log.WarnContext(ctx, "channel max_body exceeds this node's memory budget; larger bodies are rejected with 413", "channel", e.name, "max_body", e.maxBody, "most", largest)
	case e.spools() && m.spool != nil && e.maxBody > m.spool.Limit():
		m.log.WarnContext(ctx, "channel max_body exceeds this node's spool_size; larger bodies are rejected with 507", "channel", e.name, "max_body", e.maxBody, "spool_size", m.spool.Limit())
	}
}

// add puts an endpoint into the tree.
func (r *routes) add(e *endpoint) error {
	if err := r.root.insert(e); err != nil {
		return err
	}
	r.byID[e.id] = e
	return nil
}

// Refused returns how many requests were refused since the start, by code.
func (m *Manager) Refused() map[string]int64 {
	out := make(map[string]int64, len(m.refused))
	for code, n := range m.refused {
		out[code] = n.Load()
	}
	return out
}

// LastRequests returns the time of each channel's last request on this node, by name.
func (m *Manager) LastRequests() map[string]time.Time {
	out := map[string]time.Time{}
	for _, e := range m.routes.Load().byID {
		if at := e.lastCall.Load(); at != 0 {
			out[e.name] = time.Unix(at, 0).UTC()
		}
	}
	return out
}
