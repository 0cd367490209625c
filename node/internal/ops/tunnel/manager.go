package tunnel

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/crypto/ssh"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
	"signalbox.internal/odb/textfile"
)

const (
	kind     = "tunnel"
	heldPath = "/tunnels"
)

// Secrets decrypts the secrets of definitions.
type Secrets interface {
	Open(kind, name, pointer string, secret odb.Secret) (string, error)
}

// Config connects a [Manager] to its node. All fields are required.
type Config struct {
	Secrets Secrets
	Nodes   *peer.Nodes
	Log     *slog.Logger
}

// Manager keeps this node's connections to the relays of the enabled tunnels.
type Manager struct {
	cfg      Config
	listener *listener
	changed  chan struct{}
	holding  *prometheus.Desc
	accepted *prometheus.CounterVec

	mu    sync.Mutex
	links map[string]*link
}

// New returns a manager without tunnels.
func New(cfg Config) *Manager {
	return &Manager{
		cfg: cfg, listener: newListener(), changed: make(chan struct{}, 1),
		holding: prometheus.NewDesc("signalbox_tunnel_bound", "1 if this node holds the tunnel's port on the relay, otherwise 0.", []string{"tunnel"}, nil),
		accepted: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_tunnel_connections_total", Help: "Connections that a relay forwarded to this node, by outcome: accepted, over_limit or invalid.",
		}, []string{"tunnel", "outcome"}),
	}
}

// Listener returns the forwarded connections. Closing it releases the relays' ports for other
// nodes, and leaves accepted connections open until Run ends.
func (m *Manager) Listener() net.Listener { return m.listener }

// settings are the values whose change requires a new connection.
type settings struct {
	address, user, key string
	fingerprints       []string
	allow              []netip.Prefix
	bind               forwardRequest
}

// ParseKey reads a tunnel's private key. Its errors do not contain the key.
func ParseKey(text string) (ssh.Signer, error) {
	signer, err := ssh.ParsePrivateKey(textfile.PEM([]byte(keypair.Repair(strings.TrimSpace(text)))))
	if err != nil {
		return nil, errors.New(`private_key is not a private key in OpenSSH or PEM format, or has a passphrase; generate one with ssh-keygen -t ed25519 -N ""`)
	}
	return signer, nil
}

func (m *Manager) settingsOf(name string, spec *odb.TunnelSpec) (settings, error) {
	key, err := m.cfg.Secrets.Open(kind, name, "/private_key", spec.PrivateKey)
	s := settings{
		address: net.JoinHostPort(spec.Host, strconv.Itoa(spec.Port)), user: spec.Username, key: key, fingerprints: spec.Fingerprints(),
		bind: forwardRequest{spec.RemoteAddress, uint32(spec.RemotePort)}, //nolint:gosec // validated as a port
	}
	for _, network := range spec.Allow {
		prefix, invalid := odb.ParsePrefix(network)
		s.allow, err = append(s.allow, prefix), errors.Join(err, invalid)
	}
	return s, err
}

// Apply implements reconcile.Manager. It does not wait for a relay.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) (problems []odb.Problem) {
	m.mu.Lock()
	defer m.mu.Unlock()
	links := map[string]*link{}
	for _, def := range odb.Each[*odb.TunnelSpec](snap) {
		if !def.S.Enabled || snap.Pause().Holds(def.ID) {
			continue
		}
		s, err := m.settingsOf(def.Name, def.S)
		if err != nil {
			problems = append(problems, odb.Problem{Kind: kind, Name: def.Name, Reason: err.Error()})
		}
		if current := m.links[def.Name]; current != nil && (err != nil || reflect.DeepEqual(current.settings, s)) {
			links[def.Name] = current
		} else if err == nil {
			links[def.Name] = newLink(m, def.Name, s)
		}
	}
	for name, l := range m.links {
		if links[name] != l {
			close(l.retired)
		}
	}
	m.links = links
	select {
	case m.changed <- struct{}{}:
	default:
	}
	return problems
}

// Run maintains the connections until ctx is done.
func (m *Manager) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	var started []*link
	for {
		links := m.list()
		for _, l := range links {
			if !slices.Contains(started, l) {
				running.Go(func() { l.run(ctx) })
			}
		}
		started = links
		select {
		case <-ctx.Done():
			return nil
		case <-m.changed:
		}
	}
}

// list returns the current links by name.
func (m *Manager) list() []*link {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.SortedFunc(maps.Values(m.links), func(a, b *link) int { return strings.Compare(a.name, b.name) })
}

// Problems reports the tunnels that this node could not take over, or that no node holds.
func (m *Manager) Problems() []odb.Problem { return m.problems(failed) }

// Unconfirmed is like Problems, but includes the tunnels that are still connecting. An upgrade
// waits until it is empty.
func (m *Manager) Unconfirmed() []odb.Problem { return m.problems(failed, connecting) }

func (m *Manager) problems(phases ...phase) (all []odb.Problem) {
	for _, l := range m.list() {
		if s := l.state.Load(); slices.Contains(phases, s.phase) {
			all = append(all, odb.Problem{Kind: kind, Name: l.name, Reason: s.reason})
		}
	}
	return all
}

// Handle adds the route on which other nodes ask which ports this one holds.
func (m *Manager) Handle(mux *http.ServeMux) { mux.HandleFunc("GET "+heldPath, peer.Tell(m.held)) }

func (m *Manager) held(context.Context) (names []string) {
	for _, l := range m.list() {
		if l.state.Load().phase == bound {
			names = append(names, l.name)
		}
	}
	return names
}

// isHeld reports whether a reachable node holds a tunnel's port. A relay gives no reason when it
// rejects a bind, so only this distinguishes standing by from a misconfiguration.
func (m *Manager) isHeld(ctx context.Context, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, bindEvery)
	defer cancel()
	replies := peer.AskAll(ctx, m.cfg.Nodes, heldPath, nil, func(context.Context) ([]string, error) { return nil, nil })
	return slices.ContainsFunc(replies, func(r peer.Reply[[]string]) bool { return slices.Contains(r.Answer, name) })
}

// Describe implements [prometheus.Collector].
func (m *Manager) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.holding
	m.accepted.Describe(ch)
}

// Collect implements [prometheus.Collector].
func (m *Manager) Collect(ch chan<- prometheus.Metric) {
	for _, l := range m.list() {
		value := 0.0
		if l.state.Load().phase == bound {
			value = 1
		}
		ch <- prometheus.MustNewConstMetric(m.holding, prometheus.GaugeValue, value, l.name)
	}
	m.accepted.Collect(ch)
}
