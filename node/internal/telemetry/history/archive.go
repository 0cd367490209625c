// Package history keeps what the nodes counted: minutes in Redis, which are added up to
// hours, days and months, and answers for any length of time.
//
// It offers [Archive]. One of each node writes that node's minutes, and keeps them while Redis
// is away; Job adds them up, once in the cluster; Range reads them, on any node. It does not
// count, and knows nothing of other nodes: whoever asks brings what theirs have not written
// yet. It imports node/internal/telemetry/stats, node/internal/storage/kv, odb/timetable and scheduler.
package history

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

// Redis is where the figures of all nodes are; *kv.Store is one.
type Redis interface {
	Do(ctx context.Context, commands ...kv.Command) ([]any, error)
}

// Config is what an Archive needs.
type Config struct {
	Node     string // its name
	Recorder *stats.Recorder
	Redis    Redis
	// Dir is a folder of the node's own in which minutes wait that it could not write before it
	// stopped; empty: they are lost.
	Dir string
	// Room returns what all figures may take in Redis, about; 0: as much as they do. nil: 0.
	Room func() int64
	Zone func() string    // by whose clocks days begin, as the IANA list names it; nil: UTC
	Log  *slog.Logger     // nil means slog.Default()
	Now  func() time.Time // nil means time.Now
}

// Archive keeps the figures of a node and reads those of all.
type Archive struct {
	cfg     Config
	log     *slog.Logger
	process string // names the minutes of this process
	news    chan struct{}

	mu      sync.Mutex
	number  int       // of the next minute
	begun   time.Time // when the minute began that goes on
	waiting []Minute
	size    int64 // of what waits
	lost    Lost
	away    bool            // Redis did not take the last one
	ending  bool            // what it does not take any more is on disk
	last    []Minute        // what waited when Run ended
	adopted map[string]bool // files of earlier processes whose minutes wait

	index cachedIndex
}

// Minute is what a node counted in about a minute.
type Minute struct {
	At    int64  `json:"at"` // its beginning, in seconds since 1970
	ID    string `json:"id"` // unique in the cluster
	Data  []byte `json:"data"`
	Calls int64  `json:"calls"`
}

// Lost is what could not be kept: Redis was away for too long.
type Lost struct {
	Calls int64     `json:"calls"`
	From  time.Time `json:"from,omitzero"`
	To    time.Time `json:"to,omitzero"`
}

// How much waits for Redis, in bytes: two hours of five hundred busy services, days of a few.
const mostWaiting = 5 << 20

const (
	retryEvery = 5 * time.Second
	patience   = 10 * time.Second
	lastWords  = 2 * time.Second // for what a node writes while it stops
)

// New returns the archive of a node. It counts from now on; nothing is written before Run.
func New(cfg Config) *Archive {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Zone == nil {
		cfg.Zone = func() string { return "UTC" }
	}
	if cfg.Room == nil {
		cfg.Room = func() int64 { return 0 }
	}
	return &Archive{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "figures"), process: rand.Text()[:10],
		news: make(chan struct{}, 1), begun: cfg.Now(), adopted: map[string]bool{},
	}
}

// zone is the zone in which days begin.
func (a *Archive) zone() *time.Location {
	if in, err := timezone.Load(a.cfg.Zone()); err == nil {
		return in
	}
	return time.UTC
}

// Run writes a minute after the other until ctx ends.
func (a *Archive) Run(ctx context.Context) error {
	var g errgroup.Group
	g.Go(func() error { a.writeAll(ctx); return nil })
	defer func() { _ = g.Wait() }()
	a.adopt()
	for {
		now := a.cfg.Now()
		next := time.NewTimer(now.Truncate(time.Minute).Add(time.Minute).Sub(now))
		select {
		case <-ctx.Done():
			next.Stop()
			return nil
		case <-next.C:
			a.adopt()
			a.EndMinute()
		}
	}
}

// EndMinute takes what was counted since the last time, to be written by Run.
func (a *Archive) EndMinute() {
	now := a.cfg.Now()
	sums := a.cfg.Recorder.Take()
	a.mu.Lock()
	defer a.mu.Unlock()
	at := a.begun
	a.begun = now
	if len(sums) == 0 {
		return
	}
	a.number++
	a.wait(a.minute(at, sums, a.number))
}

// minute packs what this node counted from at on. The minute that goes on has the ID that it
// keeps, so that nobody counts it twice who reads it again when it is over.
func (a *Archive) minute(at time.Time, sums stats.Sums, number int) Minute {
	if total := sums.Total(stats.Channel); total.Count+total.InFlight > 0 {
		sums.Add(stats.Key{Scope: stats.Node, Name: a.cfg.Node}, total)
	}
	at = at.Truncate(time.Minute)
	return Minute{At: at.Unix(), ID: fmt.Sprintf("%d.%s.%d", at.Unix(), a.process, number), Data: seal(sums), Calls: sums.Total(stats.Service).Count}
}

// wait has a minute written, and gives up the oldest ones when too many wait.
func (a *Archive) wait(m Minute) {
	a.waiting = append(a.waiting, m)
	a.size += int64(len(m.Data))
	for a.size > mostWaiting && len(a.waiting) > 1 {
		old := a.waiting[0]
		a.waiting, a.size = a.waiting[1:], a.size-int64(len(old.Data))
		if from := time.Unix(old.At, 0); a.lost.From.IsZero() || from.Before(a.lost.From) {
			a.lost.From = from
		}
		a.lost.Calls, a.lost.To = a.lost.Calls+old.Calls, time.Unix(old.At, 0).Add(time.Minute)
		a.log.Error("dropped one minute of statistics: Redis has been unavailable for too long", "minute", time.Unix(old.At, 0).UTC(), "calls", old.Calls)
	}
	select {
	case a.news <- struct{}{}:
	default:
	}
}

// Unwritten returns what Redis may not have yet: minutes that wait and the one that goes on,
// of those that begin within a length of time, and what was lost since the node started.
func (a *Archive) Unwritten(from, to time.Time) ([]Minute, Lost) {
	from = from.Truncate(time.Minute)
	a.mu.Lock()
	defer a.mu.Unlock()
	var out []Minute
	for _, m := range a.waiting {
		if m.At >= from.Unix() && m.At < to.Unix() {
			out = append(out, m)
		}
	}
	if sums := a.cfg.Recorder.Untaken(); len(sums) > 0 && a.begun.Before(to) {
		out = append(out, a.minute(a.begun, sums, a.number+1))
	}
	return out, a.lost
}

// writeAll writes what waits until ctx ends, and then once more, because nobody knows whether
// the node comes back.
func (a *Archive) writeAll(ctx context.Context) {
	retry := time.NewTicker(retryEvery)
	defer retry.Stop()
	for {
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWords)
			defer cancel()
			a.EndMinute()
			a.keep()
			a.mu.Lock()
			a.ending = a.cfg.Dir != ""
			a.mu.Unlock()
			a.Flush(last)
			return
		case <-a.news:
		case <-retry.C:
		}
		a.Flush(ctx)
	}
}

// Flush writes the minutes that wait, one after the other. One that was written already is
// the same again, so nothing is counted twice when an answer was lost.
func (a *Archive) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		a.mu.Lock()
		if len(a.waiting) == 0 {
			a.forget()
			a.mu.Unlock()
			return
		}
		m := a.waiting[0]
		a.mu.Unlock()
		err := a.writeMinute(ctx, m)
		a.mu.Lock()
		if a.away != (err != nil) && ctx.Err() == nil && !a.ending {
			if a.away = err != nil; a.away {
				a.log.WarnContext(ctx, "cannot write statistics to Redis; buffering them in memory", "error", err)
			} else {
				a.log.InfoContext(ctx, "resumed writing statistics to Redis", "minutes", len(a.waiting))
			}
		}
		if err == nil && len(a.waiting) > 0 && a.waiting[0].ID == m.ID {
			a.waiting, a.size = a.waiting[1:], a.size-int64(len(m.Data))
		}
		a.mu.Unlock()
		if err != nil {
			return
		}
	}
}
