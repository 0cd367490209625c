package flowmap

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/flowapi"
	"signalbox.internal/odb"
)

const (
	step        = 15 * time.Second
	rateSteps   = 4  // rates cover one minute
	windowSteps = 20 // counts cover five minutes
	window      = windowSteps * step
	retention   = 24 * time.Hour // of an idle edge

	// Services can compute names from their input, so the number of edges needs limits.
	maxEdges   = 25_000
	maxTargets = 1000 // of one service
)

// link is the type of a counted edge. Nodes exchange these values.
type link uint8

const (
	channelCall link = iota // From is a channel; it called its service, or the tool To
	delivery                // From is a channel; it consumed a message from its source
	jobCall                 // From is a job; it called its service
	directCall              // To is a service, called through the admin API or by the node
	serviceCall             // From is a service, as in the following
	connectionCall
	publication
)

// key identifies a counted edge.
type key struct {
	Link link   `json:"link"`
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

// totals count from the creation of an edge. They can wrap around; only differences are used.
type totals struct{ count, failed, refused uint32 }

type tally struct {
	count, failed, refused atomic.Uint32
	succeeded              atomic.Bool
	lastCall               atomic.Int64            // Unix milliseconds
	marks                  [windowSteps + 1]totals // at the start of each step; guarded by Counter.mu
}

// load reads count last and add writes it first, so failures never exceed it.
func (t *tally) load() totals {
	failed, refused := t.failed.Load(), t.refused.Load()
	return totals{t.count.Load(), failed, refused}
}

func (t *tally) add(status int, at time.Time) {
	t.count.Add(1)
	switch {
	case status >= http.StatusInternalServerError:
		t.failed.Add(1)
	case status >= http.StatusBadRequest:
		t.refused.Add(1)
	case !t.succeeded.Load():
		t.succeeded.Store(true)
	}
	if ms := at.UnixMilli(); ms > t.lastCall.Load() {
		t.lastCall.Store(ms)
	}
}

// Counter counts the calls on each edge of one node. It is safe for concurrent use, and counting
// on a known edge takes no lock.
type Counter struct {
	edges sync.Map // key to *tally

	mu        sync.Mutex
	size      int
	targets   map[string]int // number of edges by calling service
	uncounted tally          // calls beyond the limits
	step      int
	starts    [windowSteps + 1]time.Time // of the steps
}

// NewCounter returns an empty counter. Its window advances only during [Counter.Run].
func NewCounter() *Counter {
	c := &Counter{targets: map[string]int{}}
	c.starts[0] = time.Now()
	return c
}

// Take implements [trace.Sink]. It counts how a message reached its first service.
func (c *Counter) Take(e *trace.Exchange) {
	at := e.At.Add(e.Took)
	switch {
	case e.Transport == "workflow": // the runner reports steps as uses
	case e.Channel != "":
		if e.Attempt > 0 && !e.Retrying {
			c.add(key{Link: delivery, From: e.Channel}, 0, at)
		}
		// An asynchronous channel first stores the request; its call is a separate exchange.
		if e.Service != "" || e.Status >= http.StatusBadRequest {
			c.add(key{Link: channelCall, From: e.Channel}, e.Status, at)
		}
		if call, ok := e.Call.(*service.Call); ok && e.Service != "" && call.HTTP != nil && call.Agent().Caller != "" {
			c.add(key{channelCall, e.Channel, e.Service}, e.Status, at)
		}
	case e.Transport == "scheduler":
		c.add(key{Link: jobCall, From: e.Source}, e.Status, at)
	case e.Service != "":
		c.add(key{Link: directCall, To: e.Service}, e.Status, at)
	}
}

// ServiceUsed implements [service.UseObserver]. Spans are not used for this because an exchange
// limits their number and reports them only when it ends.
func (c *Counter) ServiceUsed(caller, kind, name string, status int) {
	c.add(key{linkOf(kind), caller, name}, status, time.Now())
}

// linkOf returns the type of edge for a [service.Use] of a service, topic or connection.
func linkOf(kind string) link {
	switch kind {
	case service.UseService:
		return serviceCall
	case service.UseTopic:
		return publication
	}
	return connectionCall
}

func (c *Counter) add(k key, status int, at time.Time) {
	if t, ok := c.edges.Load(k); ok {
		t.(*tally).add(status, at)
	} else if t := c.create(k); t != nil {
		t.add(status, at)
	}
}

// create returns nil if the target is not a valid name: no element can ever have it.
func (c *Counter) create(k key) *tally {
	if k.Link >= directCall && (len(k.To) > 4*odb.MaxName || odb.CheckName(k.To) != nil) {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if t, ok := c.edges.Load(k); ok {
		return t.(*tally)
	}
	if c.size >= maxEdges || k.Link >= serviceCall && c.targets[k.From] >= maxTargets {
		return &c.uncounted
	}
	k.From, k.To = strings.Clone(k.From), strings.Clone(k.To) // they can be parts of a large input
	t := &tally{}
	t.lastCall.Store(time.Now().UnixMilli())
	c.edges.Store(k, t)
	c.resize(k, 1)
	return t
}

func (c *Counter) resize(k key, by int) {
	c.size += by
	if k.Link < serviceCall {
		return
	}
	if c.targets[k.From] += by; c.targets[k.From] == 0 {
		delete(c.targets, k.From)
	}
}

func (c *Counter) all(yield func(key, *tally) bool) {
	c.edges.Range(func(k, t any) bool { return yield(k.(key), t.(*tally)) })
}

// Run advances the window until ctx is canceled.
func (c *Counter) Run(ctx context.Context) error {
	tick := time.NewTicker(step)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			c.advance(time.Now())
		}
	}
}

// advance starts a step and removes idle edges. A name that a service never called successfully
// expires with the window, so that wrong names do not exhaust the limits for long.
func (c *Counter) advance(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.step++
	slot := c.step % len(c.starts)
	c.starts[slot], c.uncounted.marks[slot] = now, c.uncounted.load()
	for k, t := range c.all {
		t.marks[slot] = t.load()
		idle := now.Sub(time.UnixMilli(t.lastCall.Load()))
		if idle > retention || idle > window+step && k.Link >= directCall && !t.succeeded.Load() {
			c.edges.Delete(k)
			c.resize(k, -1)
		}
	}
}

// report is the traffic of one node.
type report struct {
	Edges     []counted `json:"edges"`
	Uncounted int64     `json:"uncounted,omitempty"`
}

type counted struct {
	key
	flowapi.FlowTraffic
}

func (c *Counter) report() report {
	c.mu.Lock()
	defer c.mu.Unlock()
	slot := func(back int) int { return max(c.step-back, 0) % len(c.starts) }
	first, recent := slot(windowSteps), slot(rateSteps)
	seconds := max(time.Since(c.starts[recent]).Seconds(), 1)
	out := report{Edges: make([]counted, 0, c.size), Uncounted: int64(c.uncounted.load().count - c.uncounted.marks[first].count)}
	for k, t := range c.all {
		now, before := t.load(), t.marks[first]
		out.Edges = append(out.Edges, counted{k, flowapi.FlowTraffic{
			PerSecond: float64(now.count-t.marks[recent].count) / seconds, LastCall: time.UnixMilli(t.lastCall.Load()).UTC(),
			Count: int64(now.count - before.count), Failed: int64(now.failed - before.failed), Refused: int64(now.refused - before.refused),
		}})
	}
	return out
}
