package accesslog

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/lb"
	"signalbox.internal/odb"
)

// Rate limits for log records, for the policies that log only problems (see [isProblem]) and all requests.
// The first is low because such nodes are often small or unattended, and a flood of rejections must not
// fill their disks.
const (
	maxProblemsPerSecond = 10
	maxAllPerSecond      = 5000
)

// SlowThreshold is the time to first byte at which a request counts as slow; see [Log.RecentProblems].
const SlowThreshold = time.Second

// policy selects the requests to log. It is immutable once applied.
type policy struct {
	logNone, logAll bool  // if neither is set, only requests that satisfy [isProblem] are logged
	oneIn           int64 // with logAll: log one in this many successful requests
}

// Config configures a [Log].
type Config struct {
	Log *slog.Logger // required
	Now func() time.Time
}

// Log records requests. It is safe for concurrent use.
type Log struct {
	cfg    Config
	policy atomic.Pointer[policy]
	recent ring

	successes    atomic.Int64 // counter for sampling
	windowSecond atomic.Int64 // Unix time of the current rate limit window
	windowCount  atomic.Int64 // records in that window, including dropped ones
	omitted      atomic.Int64 // records dropped since the last one written

	records  *prometheus.CounterVec
	counters [3]prometheus.Counter
}

// Values of the outcome label, as indexes into Log.counters.
const (
	logged     = iota // written to the log
	sampledOut        // omitted by the policy
	dropped           // over the rate limit
)

// New returns an empty Log.
func New(cfg Config) *Log {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cfg.Log.With("component", "access")
	l := &Log{cfg: cfg, records: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_access_log_records_total",
		Help: "Requests by access log outcome: written, sampled (omitted by the sampling settings) or dropped (too many in one second).",
	}, []string{"outcome"})}
	l.policy.Store(&policy{})
	for i, outcome := range []string{"written", "sampled", "dropped"} {
		l.counters[i] = l.records.WithLabelValues(outcome)
	}
	return l
}

// Describe implements prometheus.Collector.
func (l *Log) Describe(ch chan<- *prometheus.Desc) { l.records.Describe(ch) }

// Collect implements prometheus.Collector.
func (l *Log) Collect(ch chan<- prometheus.Metric) { l.records.Collect(ch) }

// Apply loads the access log policy from the cluster's balancer definition.
func (l *Log) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	next := &policy{}
	for _, b := range odb.Each[*odb.BalancerSpec](snap) {
		next = &policy{logNone: b.S.AccessLog == "none", logAll: b.S.AccessLog == "all", oneIn: int64(b.S.AccessLogOneIn)}
	}
	l.policy.Store(next)
	return nil
}

// Record logs a finished request if the policy and the rate limit allow it. Regardless of those, it adds a
// rejected, aborted, failed, retried or slow request to [Log.RecentProblems]. It does not retain r.
func (l *Log) Record(r *lb.Record) {
	problem := isProblem(r)
	if problem {
		l.recent.add(r)
	}
	p := l.policy.Load()
	if p.logNone || !problem && !l.sampleSuccess(p) {
		l.counters[sampledOut].Inc()
		return
	}
	limit := int64(maxProblemsPerSecond)
	if p.logAll {
		limit = maxAllPerSecond
	}
	if !l.allow(limit) {
		l.counters[dropped].Inc()
		l.omitted.Add(1)
		return
	}
	l.counters[logged].Inc()
	l.write(r)
}

// sampleSuccess reports whether to log a successful request.
func (l *Log) sampleSuccess(p *policy) bool {
	return p.logAll && (p.oneIn <= 1 || l.successes.Add(1)%p.oneIn == 1)
}

// isProblem reports whether a request was rejected by the balancer, was aborted, got a 5xx status, was
// retried on another node, or was slow. Pings are exempt, because "not ready" is a valid response to a
// ping.
func isProblem(r *lb.Record) bool {
	if r.Path == lb.PingPath {
		return false
	}
	return r.End != lb.EndDone || r.Status >= 500 || r.Retries > 0 || r.FirstByte >= SlowThreshold
}

// allow counts a record against the current second and reports whether it is within limit.
func (l *Log) allow(limit int64) bool {
	now := l.cfg.Now().Unix()
	if last := l.windowSecond.Load(); last != now && l.windowSecond.CompareAndSwap(last, now) {
		l.windowCount.Store(0)
	}
	return l.windowCount.Add(1) <= limit
}

func (l *Log) write(r *lb.Record) {
	attrs := make([]slog.Attr, 0, 20)
	attrs = append(attrs,
		slog.String("method", r.Method), slog.String("host", r.Host), slog.String("path", r.Path),
		slog.String("proto", r.Proto), slog.Int("status", r.Status), slog.String("end", r.End), slog.String("client", r.Client),
		slog.String("cid", r.CID), slog.Int64("bytes_in", r.In), slog.Int64("bytes_out", r.Out), milliseconds("total_ms", r.Total),
	)
	if r.Backend != "" {
		attrs = append(attrs, slog.String("backend", r.Backend), milliseconds("queue_ms", r.Queue), milliseconds("first_byte_ms", r.FirstByte))
	}
	if r.Connect > 0 {
		attrs = append(attrs, milliseconds("connect_ms", r.Connect))
	}
	if r.Retries > 0 {
		attrs = append(attrs, slog.Int("retries", r.Retries))
	}
	if n := l.omitted.Swap(0); n > 0 {
		attrs = append(attrs, slog.Int64("left_out", n))
	}
	l.cfg.Log.LogAttrs(context.Background(), slog.LevelInfo, "request", attrs...)
}

// milliseconds returns a log attribute with d in fractional milliseconds.
func milliseconds(name string, d time.Duration) slog.Attr {
	return slog.Float64(name, float64(d.Microseconds())/1000)
}
