package health

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb/syserr"
)

const (
	// silenceGrace is how long a node that gossip hears may miss requests before it counts as down.
	silenceGrace = 5 * time.Second
	// suspectTimeout replaces [timeout] for a node that gossip has lost.
	suspectTimeout = 500 * time.Millisecond
)

// nodeReport is a member with its report, which is empty unless reported is set.
type nodeReport struct {
	member.View // corrected by the outcome of the request
	report
	reported bool
	previous *report // the last report of a node that has none now; nil if there never was one
}

type datedReport struct {
	report
	at time.Time
}

// peerCache is what earlier evaluations learned about the nodes.
type peerCache struct {
	at      time.Time              // of the last evaluation
	reports map[string]datedReport // the last one, by node ID
	silent  map[string]time.Time   // the first of the consecutive failed requests, by node ID
	watch   []string               // the objects that had failures
}

// collect asks each node once. Only when an object starts to fail does it ask a second time, for
// the successful calls on the other nodes.
func (m *Monitor) collect(ctx context.Context, previous *result) []nodeReport {
	q := reportRequest{Watch: m.peers.watch, MemoryAge: previous.recall().Age}
	replies := m.ask(ctx, q)
	failing := map[string]bool{}
	isNew := false
	for _, r := range replies {
		for key, c := range r.Answer.Calls {
			if c.Failed > 0 {
				_, watched := slices.BinarySearch(q.Watch, key)
				failing[key], isNew = true, isNew || !watched
			}
		}
	}
	m.peers.watch = slices.Sorted(maps.Keys(failing))
	if isNew && len(replies) > 1 && ctx.Err() == nil {
		q.Watch = m.peers.watch
		for _, again := range m.ask(ctx, q) {
			if i := slices.IndexFunc(replies, func(r peer.Reply[report]) bool { return r.Node.ID == again.Node.ID }); i >= 0 && again.Err == nil {
				replies[i] = again
			}
		}
	}
	return m.peers.resolve(replies, m.cfg.Now())
}

func (m *Monitor) ask(ctx context.Context, q reportRequest) []peer.Reply[report] {
	own := func(ctx context.Context) (report, error) { return m.ownReport(ctx, q) }
	return peer.Each(ctx, m.cfg.Nodes, own, func(ctx context.Context, v member.View) (r report, err error) {
		if v.State != cluster.Up {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, suspectTimeout)
			defer cancel()
		}
		err = m.cfg.Nodes.Ask(ctx, v, reportPath, q, &r)
		return r, err
	})
}

// resolve decides the state of each node from gossip and the outcome of its request. Evaluations
// run on demand, so the cache can be of any age.
func (p *peerCache) resolve(replies []peer.Reply[report], now time.Time) []nodeReport {
	if now.Sub(p.at) > memoryLifetime {
		p.silent = nil
	}
	reports, silent := map[string]datedReport{}, map[string]time.Time{}
	nodes := make([]nodeReport, len(replies))
	for i, r := range replies {
		n := nodeReport{View: r.Node}
		last, known := p.reports[n.ID]
		if known {
			n.previous, reports[n.ID] = &last.report, last
		}
		_, responded := errors.AsType[*peer.Refusal](r.Err)
		switch {
		case r.Err == nil:
			n.State, n.report, n.reported = cluster.Up, r.Answer, true
			r.Answer.Memory = nil
			reports[n.ID] = datedReport{r.Answer, now}
		case responded:
			n.State = cluster.Up
		case n.State != cluster.Up:
		case syserr.Is(r.Err, syserr.ConnectionRefused):
			n.State, n.Since, n.Why = cluster.Down, now, "nothing is listening at its address"
		default:
			since := instant.Earliest(p.silent[n.ID], now)
			silent[n.ID] = since
			if now.Sub(since) >= silenceGrace {
				n.State, n.Since, n.Why = cluster.Unknown, since, "it does not respond on its control port: "+r.Err.Error()
			} else if known && now.Sub(last.at) < silenceGrace {
				n.report, n.reported = last.report, true
			}
		}
		nodes[i] = n
	}
	p.at, p.reports, p.silent = now, reports, silent
	return nodes
}
