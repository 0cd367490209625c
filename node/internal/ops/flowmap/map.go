package flowmap

import (
	"context"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	peerPath = "/flow"
	patience = time.Second // for other nodes and the ODB
	maxAge   = time.Second // of a cached graph
)

// Services describes the services that this node runs.
type Services interface {
	List() []service.Info
	Uses(name string) ([]service.Use, bool)
}

// Config holds the sources of a [Map]. All fields are required.
type Config struct {
	Counter       *Counter
	Nodes         *peer.Nodes
	Services      Services
	Snapshot      func() *odb.Snapshot
	Consumers     func(context.Context) channelapi.Consumers
	Subscriptions func(context.Context) ([]topicapi.Subscription, error)
}

// Map provides the flow graph of the cluster. It is safe for concurrent use.
type Map struct {
	cfg Config

	mu       sync.Mutex
	cached   flowapi.Flow
	snapshot *odb.Snapshot // from which cached was built
	built    time.Time
}

// New returns a map of the cluster that cfg describes.
func New(cfg Config) *Map { return &Map{cfg: cfg} }

// Handle serves this node's traffic to the other nodes.
func (m *Map) Handle(mux *http.ServeMux) {
	mux.HandleFunc("GET "+peerPath, peer.Tell(func(context.Context) report { return m.cfg.Counter.report() }))
}

// Flow returns the graph, which callers share and must not modify. It does not fail: a node that
// does not respond is listed as missing in the coverage.
func (m *Map) Flow(ctx context.Context) flowapi.Flow {
	m.mu.Lock()
	defer m.mu.Unlock()
	snap := m.cfg.Snapshot()
	if snap == m.snapshot && time.Since(m.built) < maxAge {
		return m.cached
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience) // the result also serves other requests
	defer cancel()
	var backlogs map[string]int64
	var wg sync.WaitGroup
	wg.Go(func() { backlogs = m.backlogs(ctx) })
	replies := peer.AskAll(ctx, m.cfg.Nodes, peerPath, nil, func(context.Context) (report, error) { return m.cfg.Counter.report(), nil })
	wg.Wait()

	out := flowapi.Flow{WindowSeconds: window.Seconds(), Coverage: api.Coverage{Of: len(replies), Missing: []string{}}}
	traffic := map[key]flowapi.FlowTraffic{}
	for _, r := range replies {
		if r.Err != nil {
			out.Coverage.Missing = append(out.Coverage.Missing, r.Node.Name)
			continue
		}
		out.Coverage.Nodes++
		out.Uncounted += r.Answer.Uncounted
		for _, e := range r.Answer.Edges {
			traffic[e.key] = sum(traffic[e.key], e.FlowTraffic)
		}
	}
	out.Nodes, out.Edges = build(snap, m.cfg.Services, traffic, backlogs)
	m.cached, m.snapshot, m.built = out, snap, time.Now()
	return out
}

// backlogs returns the number of waiting messages by channel, where it is known. The ODB has the
// current depth of subscriptions, including disabled ones; without it, their consumers' last report counts.
func (m *Map) backlogs(ctx context.Context) map[string]int64 {
	var subscriptions []topicapi.Subscription
	var wg sync.WaitGroup
	wg.Go(func() { subscriptions, _ = m.cfg.Subscriptions(ctx) })
	out := map[string]int64{}
	for _, c := range m.cfg.Consumers(ctx).Channels {
		switch {
		case c.Backlog != nil:
			out[c.Channel] = max(c.Backlog.Messages, int64(c.Waiting))
		case c.Waiting > 0:
			out[c.Channel] = int64(c.Waiting)
		}
	}
	wg.Wait()
	for _, s := range subscriptions {
		if s.State != topicapi.SubscriptionOrphaned {
			out[s.Channel] = s.Depth
		}
	}
	return out
}

func sum(a, b flowapi.FlowTraffic) flowapi.FlowTraffic {
	a.PerSecond += b.PerSecond
	a.Count += b.Count
	a.Failed += b.Failed
	a.Refused += b.Refused
	if b.LastCall.After(a.LastCall) {
		a.LastCall = b.LastCall
	}
	return a
}
