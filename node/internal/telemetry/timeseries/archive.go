// Package timeseries stores the nodes' statistics in Redis by minute, rolls them up into hours, days
// and months, and answers queries for any time range.
//
// Each node's [Archive] writes that node's minutes and buffers them while Redis is unavailable.
// [Archive.Job] aggregates them once per cluster, and [Archive.Range] reads them on any node. The
// package does not contact other nodes: the caller passes their unwritten minutes in the query.
package timeseries

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/odb/timezone"
)

// Redis is the client through which the statistics of all nodes are stored. *kv.Store implements it.
type Redis interface {
	// Do runs the commands and returns one reply for each. A rejected command's reply is a kv.Error.
	Do(ctx context.Context, commands ...kv.Command) ([]any, error)
}

// Config configures an [Archive].
type Config struct {
	Node     string // node name
	Recorder *stats.Recorder
	Redis    Redis
	// Dir is a local directory for minutes that are still unwritten at shutdown. If it is empty,
	// they are lost.
	Dir string
	// Quota returns the approximate number of bytes that all statistics may use in Redis. A nil
	// function or zero means no limit.
	Quota func() int64
	Zone  func() string    // IANA time zone in which days start; nil means UTC
	Log   *slog.Logger     // nil means slog.Default()
	Now   func() time.Time // nil means time.Now
}

// Archive writes one node's statistics and reads those of all nodes.
type Archive struct {
	cfg       Config
	log       *slog.Logger
	processID string // part of the IDs of this process's minutes
	wake      chan struct{}

	mu           sync.Mutex
	seq          int       // number of the last completed minute
	minuteStart  time.Time // start of the current minute
	pending      []Minute
	pendingBytes int64
	lost         Lost
	redisDown    bool            // the last write failed
	stopping     bool            // shutting down; pending minutes are already on disk
	saved        []Minute        // minutes that were pending at shutdown
	recovered    map[string]bool // files of earlier processes whose minutes are pending

	index cachedIndex
}

// Minute holds one node's counts for about one minute.
type Minute struct {
	At    int64  `json:"at"`    // start, in Unix seconds
	ID    string `json:"id"`    // unique in the cluster
	Data  []byte `json:"data"`  // see encodeMinute
	Calls int64  `json:"calls"` // number of service calls
}

// Lost describes statistics that were dropped because Redis was unavailable for too long.
type Lost struct {
	Calls int64     `json:"calls"`
	From  time.Time `json:"from,omitzero"`
	To    time.Time `json:"to,omitzero"`
}

// maxPendingBytes limits the buffer of per-minute statistics that are not yet written to Redis. It is
// enough for two hours of statistics of 500 busy services, or for days with only a few services.
const maxPendingBytes = 5 << 20

const (
	retryInterval   = 5 * time.Second
	flushTimeout    = 10 * time.Second
	shutdownTimeout = 2 * time.Second // for the final write
)

// New returns a node's archive. The first minute starts now, but nothing is written before Run.
func New(cfg Config) *Archive {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Zone == nil {
		cfg.Zone = func() string { return "UTC" }
	}
	if cfg.Quota == nil {
		cfg.Quota = func() int64 { return 0 }
	}
	return &Archive{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "figures"), processID: rand.Text()[:10],
		wake: make(chan struct{}, 1), minuteStart: cfg.Now(), recovered: map[string]bool{},
	}
}

// zone returns the time zone in which days start.
func (a *Archive) zone() *time.Location {
	if loc, err := timezone.Load(a.cfg.Zone()); err == nil {
		return loc
	}
	return time.UTC
}

// Run writes the counts every minute until ctx is canceled.
func (a *Archive) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { a.writeLoop(ctx); return nil })
	defer func() { _ = g.Wait() }()
	a.recoverFiles()
	for {
		now := a.cfg.Now()
		next := time.NewTimer(now.Truncate(time.Minute).Add(time.Minute).Sub(now))
		select {
		case <-ctx.Done():
			next.Stop()
			return nil
		case <-next.C:
			a.recoverFiles()
			a.EndMinute()
		}
	}
}

// EndMinute completes the current minute: it queues the counts since the previous call, and
// [Archive.Run] writes them to Redis.
func (a *Archive) EndMinute() {
	now := a.cfg.Now()
	sums := a.cfg.Recorder.TakeDelta()
	a.mu.Lock()
	defer a.mu.Unlock()
	at := a.minuteStart
	a.minuteStart = now
	if len(sums) == 0 {
		return
	}
	a.seq++
	a.enqueue(a.packMinute(at, sums, a.seq))
}

// packMinute encodes sums as the [Minute] that contains the time start. seq is the minute's sequence number in
// this process. The ID does not change when the minute completes, so a reader that receives the statistics from
// both a node and Redis counts them once.
func (a *Archive) packMinute(start time.Time, sums stats.Sums, seq int) Minute {
	if total := sums.Total(stats.Channel); total.Count+total.InFlight > 0 {
		sums.Add(stats.Key{Scope: stats.Node, Name: a.cfg.Node}, total)
	}
	start = start.Truncate(time.Minute)
	return Minute{At: start.Unix(), ID: fmt.Sprintf("%d.%s.%d", start.Unix(), a.processID, seq), Data: encodeMinute(sums), Calls: sums.Total(stats.Service).Count}
}

// enqueue adds m to the statistics that await writing, and wakes writeLoop. If they exceed [maxPendingBytes],
// it drops the oldest. The caller holds mu.
func (a *Archive) enqueue(m Minute) {
	a.pending = append(a.pending, m)
	a.pendingBytes += int64(len(m.Data))
	for a.pendingBytes > maxPendingBytes && len(a.pending) > 1 {
		old := a.pending[0]
		a.pending, a.pendingBytes = a.pending[1:], a.pendingBytes-int64(len(old.Data))
		if from := time.Unix(old.At, 0); a.lost.From.IsZero() || from.Before(a.lost.From) {
			a.lost.From = from
		}
		a.lost.Calls, a.lost.To = a.lost.Calls+old.Calls, time.Unix(old.At, 0).Add(time.Minute)
		a.log.Error("dropped one minute of statistics: Redis has been unavailable for too long", "minute", time.Unix(old.At, 0).UTC(), "calls", old.Calls)
	}
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// Unwritten returns this node's per-minute statistics for [from, to) that Redis may not have yet, including
// those of the current minute. It also describes the statistics that were dropped since the node started.
func (a *Archive) Unwritten(from, to time.Time) ([]Minute, Lost) {
	from = from.Truncate(time.Minute)
	a.mu.Lock()
	defer a.mu.Unlock()
	var out []Minute
	for _, m := range a.pending {
		if m.At >= from.Unix() && m.At < to.Unix() {
			out = append(out, m)
		}
	}
	if sums := a.cfg.Recorder.PeekDelta(); len(sums) > 0 && a.minuteStart.Before(to) {
		out = append(out, a.packMinute(a.minuteStart, sums, a.seq+1))
	}
	return out, a.lost
}

// writeLoop flushes pending minutes until ctx is canceled. It then flushes a final time, because the
// node may never restart to write them.
func (a *Archive) writeLoop(ctx context.Context) {
	retry := time.NewTicker(retryInterval)
	defer retry.Stop()
	for {
		select {
		case <-ctx.Done():
			final, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
			defer cancel()
			a.EndMinute()
			a.savePending()
			a.mu.Lock()
			a.stopping = a.cfg.Dir != ""
			a.mu.Unlock()
			a.Flush(final)
			return
		case <-a.wake:
		case <-retry.C:
		}
		a.Flush(ctx)
	}
}

// Flush writes the pending minutes in order. Writes are idempotent, so a retry after a lost
// response counts nothing twice.
func (a *Archive) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	for {
		a.mu.Lock()
		if len(a.pending) == 0 {
			a.removeRecovered()
			a.mu.Unlock()
			return
		}
		m := a.pending[0]
		a.mu.Unlock()
		err := a.writeMinute(ctx, m)
		a.mu.Lock()
		if a.redisDown != (err != nil) && ctx.Err() == nil && !a.stopping {
			if a.redisDown = err != nil; a.redisDown {
				a.log.WarnContext(ctx, "cannot write statistics to Redis; buffering them in memory", "error", err)
			} else {
				a.log.InfoContext(ctx, "resumed writing statistics to Redis", "minutes", len(a.pending))
			}
		}
		if err == nil && len(a.pending) > 0 && a.pending[0].ID == m.ID {
			a.pending, a.pendingBytes = a.pending[1:], a.pendingBytes-int64(len(m.Data))
		}
		a.mu.Unlock()
		if err != nil {
			return
		}
	}
}
