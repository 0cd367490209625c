package clusterview

import (
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// How long the others have to tell their figures, a silent one less, and how long
// what they told is good for everybody who asks.
const (
	figuresPatience = time.Second
	silentPatience  = 300 * time.Millisecond
	figuresFresh    = 2 * time.Second
)

// asked is what was asked of all nodes a moment ago.
type asked struct {
	requests    cached[*statusapi.Requests]
	series      cached[seriesOfAll]
	connections cached[[]connectionapi.Connection]
	lastChange  struct {
		sync.Mutex
		known *statusapi.LastChange
	}
}

// seriesOfAll is what the nodes count, together.
type seriesOfAll struct {
	series   []stats.Series
	coverage api.Coverage
}

// cached keeps an answer for a while. Who asks while it is fetched waits for it.
type cached[T any] struct {
	mu    sync.Mutex
	at    time.Time
	value T
}

func (s *cached[T]) get(fetch func() T) T {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.at.IsZero() || time.Since(s.at) > figuresFresh {
		s.value = fetch()
		s.at = time.Now()
	}
	return s.value
}

// drop has the next one who asks get a fresh answer.
func (s *cached[T]) drop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.at = time.Time{}
}

// gather asks every node for figures of one kind. The answer serves others, too, so
// it does not end with the request that began it.
func gather[T any](ctx context.Context, nodes *peer.Nodes, path string, own func(context.Context) T) ([]T, api.Coverage) {
	return gatherOf(ctx, nodes, path, nil, own)
}

// gatherOf does the same with a question that has a body.
func gatherOf[T any](ctx context.Context, nodes *peer.Nodes, path string, in any, own func(context.Context) T) ([]T, api.Coverage) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), figuresPatience)
	defer cancel()
	all := peer.Each(ctx, nodes, func(ctx context.Context) (T, error) { return own(ctx), nil },
		func(ctx context.Context, v member.View) (out T, err error) {
			if v.State != cluster.Up {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, silentPatience)
				defer cancel()
			}
			err = nodes.Ask(ctx, v, path, in, &out)
			return out, err
		})
	var got []T
	coverage := api.Coverage{Of: len(all), Missing: []string{}}
	for _, r := range all {
		if r.Err != nil {
			coverage.Missing = append(coverage.Missing, r.Node.Name)
			continue
		}
		coverage.Nodes++
		got = append(got, r.Answer)
	}
	return got, coverage
}

// ownRequests is what the channels of this node did in the last minute.
func (c *Cluster) ownRequests(context.Context) stats.Recent {
	return c.cfg.Recorder.Recent(stats.Channel)
}

// ownSeries is what this node counted of services and channels.
func (c *Cluster) ownSeries(context.Context) []stats.Series {
	return slices.DeleteFunc(c.cfg.Recorder.Series(), func(s stats.Series) bool { return s.Scope != stats.Service && s.Scope != stats.Channel })
}

// requests is what the channels of all nodes did in the last minute.
func (c *Cluster) requests(ctx context.Context) *statusapi.Requests {
	return c.figures.requests.get(func() *statusapi.Requests {
		got, coverage := gather(ctx, c.cfg.Nodes, "/requests", c.ownRequests)
		var sum stats.Recent
		for _, one := range got {
			sum.Add(one)
		}
		return &statusapi.Requests{Recent: recentOf(stats.Channel, sum), Coverage: coverage}
	})
}

// Stats are the live figures of this node, or of all nodes.
func (c *Cluster) Stats(ctx context.Context, all bool) statusapi.Stats {
	if !all {
		return statsOf(seriesOfAll{c.ownSeries(ctx), api.Coverage{Nodes: 1, Of: 1}})
	}
	return statsOf(c.figures.series.get(func() seriesOfAll {
		got, coverage := gather(ctx, c.cfg.Nodes, "/figures", c.ownSeries)
		return seriesOfAll{stats.Merge(got...), coverage}
	}))
}

// lastChange tells of the newest revision; nil when there is none. It is read once
// for each revision, because one may hold thousands of changes.
func (c *Cluster) lastChange(ctx context.Context) (*statusapi.LastChange, error) {
	revision, err := c.cfg.Store.Revision(ctx)
	if err != nil || revision == 0 {
		return nil, err
	}
	last := &c.figures.lastChange
	last.Lock()
	defer last.Unlock()
	if last.known != nil && last.known.Revision == revision {
		return last.known, nil
	}
	newest, err := c.cfg.Store.History(ctx, odb.HistoryQuery{Limit: 1})
	if err != nil || len(newest) == 0 {
		return nil, err
	}
	r := newest[0]
	last.known = &statusapi.LastChange{Revision: r.Revision, At: r.At, By: r.Actor.Name, Reason: r.Reason}
	return last.known, nil
}

// statsOf turns series into the API's figures.
func statsOf(of seriesOfAll) statusapi.Stats {
	now := time.Now()
	out := statusapi.Stats{Coverage: of.coverage}
	for _, s := range of.series {
		f := timeseriesapi.Figures{
			Count: s.Total.Count, Errors: s.Total.Errors, Refused: s.Total.Refused, Failed: s.Total.Failed(s.Scope), InFlight: s.Total.InFlight, MeanMS: milliseconds(s.Total.Mean()),
			P50MS: milliseconds(s.Total.Quantile(0.50)), P95MS: milliseconds(s.Total.Quantile(0.95)), P99MS: milliseconds(s.Total.Quantile(0.99)),
			MaxMS: milliseconds(time.Duration(s.Total.MaxNS)), From: s.Since, To: now, Recent: recentOf(s.Scope, s.Recent),
		}
		if s.Scope == stats.Service {
			f.Service = s.Name
			out.Services = append(out.Services, f)
		} else {
			f.Channel = s.Name
			out.Channels = append(out.Channels, f)
		}
	}
	return out
}

func recentOf(scope stats.Scope, r stats.Recent) timeseriesapi.Recent {
	return timeseriesapi.Recent{
		Seconds: r.Seconds, Count: r.Count, Errors: r.Errors, Refused: r.Refused, Failed: r.Failed(scope), PerSecond: r.PerSecond, ErrorsPerSecond: r.ErrorsPerSecond,
		MeanMS: milliseconds(r.Mean()), P50MS: milliseconds(r.Quantile(0.50)), P95MS: milliseconds(r.Quantile(0.95)), P99MS: milliseconds(r.Quantile(0.99)),
	}
}
