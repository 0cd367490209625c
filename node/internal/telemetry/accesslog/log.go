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

// The most records of one second in the log. Who wants only requests that went wrong has
// a small box or none to read more, so thousands of refusals must not fill its disk.
const (
	failedASecond = 10
	allASecond    = 5000
)

// Slow is how long an answer may take to begin; later, the request counts as one that went
// wrong.
const Slow = time.Second

// extent says which requests get a record in the log. A value in force is never changed.
type extent struct {
	none, all bool  // neither: those that went wrong
	oneIn     int64 // with all: of the requests that went well, one in so many
}

// Config is what a log needs.
type Config struct {
	Log *slog.Logger // required
	Now func() time.Time
}

// Log keeps records of requests. Any number of goroutines may use it.
type Log struct {
	cfg    Config
	extent atomic.Pointer[extent]
	last   ring

	well    atomic.Int64 // requests that went well, for sampling
	second  atomic.Int64 // the one that is counted in written
	written atomic.Int64
	missing atomic.Int64 // left out since the last record in the log

	records *prometheus.CounterVec
	counted [3]prometheus.Counter
}

// What happens to a record; the values of a label.
const (
	logged  = iota // it is in the log
	sampled        // left out, as the settings want it
	tooMany        // left out, because there were too many
)

// New returns a log without any record.
func New(cfg Config) *Log {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cfg.Log.With("component", "access")
	l := &Log{cfg: cfg, records: prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_access_log_records_total",
		Help: "Requests by access log outcome: written, sampled (omitted by the sampling settings) or dropped (too many in one second).",
	}, []string{"outcome"})}
	l.extent.Store(&extent{})
	for i, outcome := range []string{"written", "sampled", "dropped"} {
		l.counted[i] = l.records.WithLabelValues(outcome)
	}
	return l
}

// Describe implements prometheus.Collector.
func (l *Log) Describe(to chan<- *prometheus.Desc) { l.records.Describe(to) }

// Collect implements prometheus.Collector.
func (l *Log) Collect(to chan<- prometheus.Metric) { l.records.Collect(to) }

// Apply takes what the cluster's balancer definition says.
func (l *Log) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	next := &extent{}
	for _, b := range odb.Each[*odb.BalancerSpec](snap) {
		next = &extent{none: b.S.AccessLog == "none", all: b.S.AccessLog == "all", oneIn: int64(b.S.AccessLogOneIn)}
	}
	l.extent.Store(next)
	return nil
}

// Take is told of each request that has ended. It keeps nothing of r.
func (l *Log) Take(r *lb.Record) {
	wrong := wentWrong(r)
	if wrong {
		l.last.add(r)
	}
	e := l.extent.Load()
	if e.none || !wrong && !l.chosen(e) {
		l.counted[sampled].Inc()
		return
	}
	most := int64(failedASecond)
	if e.all {
		most = allASecond
	}
	if !l.hasRoom(most) {
		l.counted[tooMany].Inc()
		l.missing.Add(1)
		return
	}
	l.counted[logged].Inc()
	l.write(r)
}

// chosen reports whether a request that went well gets a record in the log.
func (l *Log) chosen(e *extent) bool {
	return e.all && (e.oneIn <= 1 || l.well.Add(1)%e.oneIn == 1)
}

// wentWrong reports whether a request is one that people ask about: refused by the
// balancer, broken off, failed by the server, sent to a second node, or slow. That a node
// is not ready is what a ping asks, so nothing is wrong with its answer.
func wentWrong(r *lb.Record) bool {
	if r.Path == lb.PingPath {
		return false
	}
	return r.End != lb.EndDone || r.Status >= 500 || r.Retries > 0 || r.FirstByte >= Slow
}

// hasRoom takes one of the records that this second may have.
func (l *Log) hasRoom(most int64) bool {
	now := l.cfg.Now().Unix()
	if last := l.second.Load(); last != now && l.second.CompareAndSwap(last, now) {
		l.written.Store(0)
	}
	return l.written.Add(1) <= most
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
	if n := l.missing.Swap(0); n > 0 {
		attrs = append(attrs, slog.Int64("left_out", n))
	}
	l.cfg.Log.LogAttrs(context.Background(), slog.LevelInfo, "request", attrs...)
}

func milliseconds(name string, d time.Duration) slog.Attr {
	return slog.Float64(name, float64(d.Microseconds())/1000)
}
