package channel

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/coder/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/service"
)

// staleCheckEvery is how often [Manager.Run] looks for WebSocket connections to close because their channel has
// changed or the node no longer accepts work.
const staleCheckEvery = 250 * time.Millisecond

// socketSet tracks the open WebSocket connections of all channels.
type socketSet struct {
	aborted context.Context // canceled when running messages must stop
	abort   context.CancelFunc
	gauge   *prometheus.GaugeVec
	opened  chan struct{} // wakes Run

	mu      sync.Mutex
	open    map[*endpoint]map[*socket]struct{}
	stopped bool
	running sync.WaitGroup
}

func newSocketSet() *socketSet {
	s := &socketSet{
		open: map[*endpoint]map[*socket]struct{}{}, opened: make(chan struct{}, 1),
		gauge: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "signalbox_channel_websocket_connections", Help: "Open connections of a channel with upgrade=websocket.",
		}, []string{"channel"}),
	}
	s.aborted, s.abort = context.WithCancel(context.Background())
	return s
}

// add registers a new connection, or returns a 503 problem if the node is stopping or the channel
// has reached its connection limit.
func (ss *socketSet) add(s *socket) *problem.Doc {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	switch {
	case ss.stopped:
		return &problem.Doc{Status: http.StatusServiceUnavailable, Code: codeNoService, Detail: "the node is stopping; connect again", RetryAfter: time.Second}
	case len(ss.open[s.e]) >= s.e.spec.Socket.MaxConnections:
		return &problem.Doc{Status: http.StatusServiceUnavailable, Code: codeTooManyConnections, Detail: "the channel has reached its connection limit; try again later", RetryAfter: 5 * time.Second}
	case ss.open[s.e] == nil:
		ss.open[s.e] = map[*socket]struct{}{}
	}
	ss.open[s.e][s] = struct{}{}
	ss.running.Add(1)
	s.task = s.m.work.Begin(&service.Task{Kind: base.WorkSource, Name: s.e.name, Live: true})
	ss.gauge.WithLabelValues(s.e.name).Inc()
	select {
	case ss.opened <- struct{}{}:
	default:
	}
	return nil
}

// remove unregisters a connection that add has registered.
func (ss *socketSet) remove(s *socket) {
	ss.mu.Lock()
	defer ss.mu.Unlock()
	if delete(ss.open[s.e], s); len(ss.open[s.e]) == 0 {
		delete(ss.open, s.e)
	}
	ss.gauge.WithLabelValues(s.e.name).Dec()
	s.task.End()
	ss.running.Done()
}

// closeStaleSockets closes the WebSocket connections whose channel has changed, or all connections
// if the node no longer accepts work. It reports whether any connections are still registered.
func (m *Manager) closeStaleSockets() bool {
	leaving := m.takes != nil && !m.takes()
	all, active := m.sockets, m.routes.Load()
	all.mu.Lock()
	defer all.mu.Unlock()
	for e, open := range all.open {
		status, reason := websocket.StatusGoingAway, "the node is not accepting work"
		if !leaving && !all.stopped {
			if active.byID[e.id] == e {
				continue
			}
			status, reason = websocket.StatusServiceRestart, "the channel has changed"
		}
		for s := range open {
			s.close(status, reason)
		}
	}
	return len(all.open) > 0
}

// Run closes WebSocket connections when their channel changes or the node stops accepting work.
// When ctx is canceled, it closes all of them.
func (m *Manager) Run(ctx context.Context) error {
	var again <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*closeHandshakeTimeout)
			defer cancel()
			m.CloseSockets(last)
			return nil
		case <-m.sockets.opened:
		case <-again:
		}
		again = nil
		if m.closeStaleSockets() {
			again = time.After(staleCheckEvery)
		}
	}
}

// CloseSockets rejects new WebSocket connections and closes the open ones with status 1001.
// Messages that are being processed get their reply first, unless ctx is canceled.
func (m *Manager) CloseSockets(ctx context.Context) {
	m.sockets.mu.Lock()
	m.sockets.stopped = true
	m.sockets.mu.Unlock()
	m.closeStaleSockets()
	defer context.AfterFunc(ctx, m.sockets.abort)()
	m.sockets.running.Wait()
}

// Describe implements [prometheus.Collector].
func (m *Manager) Describe(to chan<- *prometheus.Desc) { m.sockets.gauge.Describe(to) }

// Collect implements [prometheus.Collector].
func (m *Manager) Collect(to chan<- prometheus.Metric) { m.sockets.gauge.Collect(to) }
