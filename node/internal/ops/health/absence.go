package health

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const (
	absencePath = "/health/absence"
	// shutdownPath is where the previous release sends an absence with Signal.
	shutdownPath = "/health/shutdown"
	// shutdownGrace equals the default delay of the node-down alert.
	shutdownGrace = 30 * time.Second
	// defaultAbsence is how long a node may take to return, unless a rolling restart or cluster
	// upgrade sets the timeout.
	defaultAbsence = 2 * time.Minute
	// reconnectTime is how long the other nodes may take to notice that a node has returned.
	reconnectTime = 5 * time.Second
)

// absence is a node's announcement of its restart or upgrade.
type absence struct {
	Node     string    `json:"node"` // name
	Upgrade  bool      `json:"upgrade,omitempty"`
	Until    time.Time `json:"until"`
	Returned bool      `json:"returned,omitempty"`
	Signal   bool      `json:"signal,omitempty"` // it was stopped from outside, and may not return
}

// absences holds the latest announcement of each node.
type absences struct {
	sending  sync.Mutex // orders this node's announcements, and guards stopping
	stopping bool

	mu     sync.Mutex
	byNode map[string]absence
}

func (s *absences) receive(_ context.Context, a absence) (struct{}, error) {
	s.put(a)
	return struct{}{}, nil
}

func (s *absences) put(a absence) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byNode == nil {
		s.byNode = map[string]absence{}
	}
	s.byNode[a.Node] = a
}

func (s *absences) all() map[string]absence {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.byNode)
}

// AnnounceStop notifies the other nodes and this node's next process that it stops for a restart or,
// with handover, for a new binary. A node that misses the announcement reports an ordinary outage.
func (m *Monitor) AnnounceStop(ctx context.Context, handover bool) {
	reading, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	p, ok := rolling.Current(reading, m.cfg.Store)
	if !ok {
		p = rolling.Procedure{Upgrade: handover, Timeout: defaultAbsence}
	}
	m.beginAbsence(ctx, absence{Node: m.cfg.Node, Upgrade: p.Upgrade, Until: m.cfg.Now().Add(p.Timeout)})
}

// AnnounceShutdown is [Monitor.AnnounceStop] for a stop by a signal, which may be part of a restart.
func (m *Monitor) AnnounceShutdown(ctx context.Context) {
	if slices.ContainsFunc(m.cfg.Nodes.Views(), func(v member.View) bool { return !v.Local && v.State == cluster.Up }) {
		m.beginAbsence(ctx, absence{Node: m.cfg.Node, Signal: true, Until: m.cfg.Now().Add(shutdownGrace)})
	}
}

func (m *Monitor) beginAbsence(ctx context.Context, a absence) {
	m.absences.sending.Lock()
	defer m.absences.sending.Unlock()
	m.absences.stopping = true
	if text, err := json.Marshal(a); err == nil {
		_ = atomicfile.Write(m.absenceFile(), text) // a full disk must not prevent a restart
	}
	m.announce(ctx, a)
}

func (m *Monitor) absenceFile() string { return filepath.Join(m.cfg.Dir, datadir.Absence) }

func (m *Monitor) announce(ctx context.Context, a absence) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	peer.AskAll(ctx, m.cfg.Nodes, absencePath, a, func(ctx context.Context) (struct{}, error) { return m.absences.receive(ctx, a) })
}

// loadAbsence continues the absence that the previous process announced, if any.
func (m *Monitor) loadAbsence() (a absence, ok bool) {
	text, err := os.ReadFile(m.absenceFile())
	if err != nil || json.Unmarshal(text, &a) != nil {
		return a, false
	}
	m.absences.put(a)
	return a, true
}

// announceReturn ends an absence once this node can use the ODB and Redis, or its time is up.
func (m *Monitor) announceReturn(ctx context.Context, a absence) {
	tick := time.NewTicker(250 * time.Millisecond)
	defer tick.Stop()
	for m.cfg.Now().Before(a.Until) && (m.cfg.ODB().State != "up" || m.cfg.Redis().State != "up") {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
	m.absences.sending.Lock()
	defer m.absences.sending.Unlock()
	if m.absences.stopping {
		return
	}
	_ = hostfs.Remove(m.absenceFile()) // its content expires anyway
	a.Returned, a.Until = true, m.cfg.Now().Add(reconnectTime)
	m.announce(ctx, a)
}

// drainedForRestart returns the names of the nodes that a rolling restart has drained. The last result
// applies while the ODB fails over.
func (m *Monitor) drainedForRestart(ctx context.Context, nodes []nodeReport) []string {
	if !slices.ContainsFunc(nodes, func(n nodeReport) bool { return n.Rotation == odb.Draining }) {
		m.drained = nil
	} else if m.cfg.ODB().State == "up" {
		if names, err := rolling.Drained(ctx, m.cfg.Store, reconnectTime); err == nil {
			m.drained = names
		}
	}
	return m.drained
}
