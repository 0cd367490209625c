package health

import (
	"fmt"
	"math"
	"sync"
	"time"

	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

const (
	checkpointEvery = time.Minute
	minTimed        = 10 // requests below which a percentile says little
	minRejected     = 25 // keeps a few bad requests from counting as a high rate
)

// requests summarizes the requests of an HTTP channel on one node within [rateWindow].
type requests struct {
	Total    int64   `json:"total"`
	Rejected int64   `json:"rejected,omitempty"`
	P95      float64 `json:"p95"` // in seconds
}

// checkpoint is the counters of a channel at a time.
type checkpoint struct {
	at time.Time
	stats.Counts
}

// requestWindow has a channel's current counters, and earlier ones back to the start of the window.
type requestWindow struct {
	current stats.Counts
	earlier []checkpoint // oldest first; never empty
}

func (w *requestWindow) advance(now time.Time) {
	if now.Sub(w.earlier[len(w.earlier)-1].at) >= checkpointEvery {
		w.earlier = append(w.earlier, checkpoint{now, w.current})
	}
	for len(w.earlier) > 1 && now.Sub(w.earlier[1].at) >= rateWindow {
		w.earlier = w.earlier[1:]
	}
}

// requestWindows holds the windows of this node by channel. The zero value is ready for use.
type requestWindows struct {
	mu  sync.Mutex
	all map[string]*requestWindow
}

// sample reads the histograms only of the channels that had requests since the last sample.
func (r *requestWindows) sample(recorder *stats.Recorder, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[string]*requestWindow{}
	}
	recorder.EachTotal(func(k stats.Key, total, _ int64) {
		if k.Scope != stats.Channel {
			return
		}
		w := r.all[k.Name]
		if w == nil {
			w = &requestWindow{earlier: []checkpoint{{at: now}}}
			r.all[k.Name] = w
		}
		if total != w.current.Count {
			w.current = recorder.Total(k)
		}
		w.advance(now)
	})
}

// report returns the enabled HTTP channels that a rule reports.
func (r *requestWindows) report(snap *odb.Snapshot, rules ruleSet) map[string]requests {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := map[string]requests{}
	for name, w := range r.all {
		if w.current.Count-w.earlier[0].Count < minTimed {
			continue
		}
		if spec, ok := odb.Find[*odb.ChannelSpec](snap, "channel", name); !ok || !spec.Enabled || spec.Transport != "http" {
			continue
		}
		c := w.current.Since(w.earlier[0].Counts)
		q := requests{Total: c.Count, Rejected: min(c.Refused, c.Count), P95: c.Quantile(0.95).Seconds()}
		if rules.reports(q.latency(name, "")) || q.Rejected >= minRejected && rules.reports(q.rejections(name, "")) {
			all[name] = q
		}
	}
	return all
}

func (q requests) latency(channel, where string) observation {
	took := time.Duration(q.P95 * float64(time.Second)).Round(time.Millisecond)
	o := observe(healthapi.ConditionLatency, "channel", channel, fmt.Sprintf("The slowest 5%% of the requests to channel %s%s took at least %s in the last 5 minutes.", channel, where, took))
	o.Value = q.P95
	return o
}

func (q requests) rejections(channel, where string) observation {
	rate := percent(q.Rejected, q.Total)
	o := observe(healthapi.ConditionRejectedRequests, "channel", channel, fmt.Sprintf("%d of %d requests to channel %s%s (%.0f%%) were rejected in the last 5 minutes.",
		q.Rejected, q.Total, channel, where, math.Ceil(rate)))
	o.Value = rate
	return o
}

// observeRequests reports the worst node of each channel.
func (e *evaluation) observeRequests() {
	worst := map[[2]string]observation{}
	note := func(o observation) {
		if key := [2]string{o.Condition, o.Name}; o.Value > worst[key].Value {
			worst[key] = o
		}
	}
	for _, n := range e.nodes {
		for name, q := range n.Requests {
			where := e.onNodes([]string{n.Name})
			if note(q.latency(name, where)); q.Rejected >= minRejected {
				note(q.rejections(name, where))
			}
		}
	}
	for _, o := range worst {
		e.add(o)
	}
}
