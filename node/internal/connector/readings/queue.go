// Package readings buffers what a source has read from a device until its channel has processed
// it. A device cannot repeat a reading, so the queue is drained before the channel stops.
package readings

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	maxMessages = 10_000
	maxBytes    = 16 << 20
	// drainStall is how long a stopping channel may settle nothing before the rest become dead letters.
	drainStall = 5 * time.Second
	// reportLoss is how long dropped readings remain a problem of the channel.
	reportLoss = 5 * time.Minute
)

// Queue is a [connector.Source] that is fed by one producer.
type Queue struct {
	log              *slog.Logger
	prefix           string // of the messages' IDs
	maxBody          int64
	stop             func()        // stops the producer and waits for it
	arrived, settled chan struct{} // signals
	expired          chan struct{} // closed when the remaining messages must become dead letters

	mu        sync.Mutex
	waiting   []*connector.Delivery
	added     int
	unsettled int
	bytes     int // of the unsettled messages
	problem   string
	dropped   int
	droppedAt time.Time
}

// Start returns the queue of a channel, and runs produce until the queue is drained or closed.
// The end of ctx does not stop it.
func Start(ctx context.Context, channel connector.Subscription, log *slog.Logger, produce func(context.Context, *Queue)) *Queue {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan struct{})
	q := &Queue{
		log: log.With("channel", channel.Name), prefix: odb.NewID() + "-", maxBody: int64(channel.S.MaxBody), stop: func() { cancel(); <-done },
		arrived: make(chan struct{}, 1), settled: make(chan struct{}, 1), expired: make(chan struct{}),
	}
	go func() {
		defer close(done)
		produce(ctx, q)
	}()
	return q
}

// ValidateBody requires a body setting that accepts the JSON of a reading.
func ValidateBody(f *odb.Faults, spec *odb.ChannelSpec) {
	if spec.Body != "auto" && spec.Body != "json" {
		f.Add("/body", "must be auto or json, because readings are JSON objects")
	}
}

// Add appends a message with a JSON body. If the queue is full, it drops the message, reports
// that as a problem and returns false.
func (q *Queue) Add(body []byte) bool { return q.add("", body) }

// AddChange appends the change of one variable, whose name is the ordering key.
func (q *Queue) AddChange(name string, body []byte) { q.add(name, body) }

func (q *Queue) add(key string, body []byte) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	if q.unsettled >= maxMessages || q.bytes >= maxBytes {
		if now.Sub(q.droppedAt) > reportLoss {
			q.dropped = 0
			q.log.Warn("the channel's buffer is full; dropping new readings")
		}
		q.dropped, q.droppedAt = q.dropped+1, now
		return false
	}
	q.added++
	d := &connector.Delivery{ID: q.prefix + strconv.Itoa(q.added), Key: key, Time: now, Irreplaceable: true, Revoked: q.expired}
	broker.SetBody(d, body, q.maxBody)
	d.Type = "application/json"
	q.waiting, q.unsettled, q.bytes = append(q.waiting, d), q.unsettled+1, q.bytes+len(d.Body)
	signal(q.arrived)
	return true
}

// Report sets the problem that the channel shows. An empty text clears it.
func (q *Queue) Report(problem string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if problem != "" && q.problem == "" {
		q.log.Warn("the channel misses readings", "error", problem)
	}
	q.problem = problem
}

// Next implements [connector.Source].
func (q *Queue) Next(ctx context.Context) (*connector.Delivery, error) {
	for ctx.Err() == nil {
		if d := q.pop(); d != nil {
			return d, nil
		}
		select {
		case <-q.arrived:
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}

func (q *Queue) pop() *connector.Delivery {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.waiting) == 0 {
		return nil
	}
	d := *q.waiting[0]
	q.waiting[0], q.waiting = nil, q.waiting[1:]
	select {
	case <-q.expired:
		if d.Revoked = nil; d.Fault == nil {
			d.Fault = service.Errorf(http.StatusServiceUnavailable, connector.CodeChannelStopped, "the channel stopped before the reading was processed; resend it")
		}
	default:
	}
	d.Settle = func(_ context.Context, v connector.Verdict, _ []byte) error {
		q.settle(&d, v)
		return nil
	}
	return &d
}

func (q *Queue) settle(d *connector.Delivery, v connector.Verdict) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if v == connector.Returned && d.Revoked != nil {
		q.waiting = slices.Insert(q.waiting, 0, d)
		signal(q.arrived)
		return
	}
	if v == connector.Returned {
		q.log.Error("a reading is lost, because it could not be stored as a dead letter", "message", d.ID)
	}
	q.unsettled, q.bytes = q.unsettled-1, q.bytes-len(d.Body)
	signal(q.settled)
}

// Drain implements [connector.Drainer].
func (q *Queue) Drain(ctx context.Context, _ *odb.ChannelSpec) {
	q.stop()
	expire := sync.OnceFunc(func() { close(q.expired) })
	for q.remaining() > 0 && ctx.Err() == nil {
		select {
		case <-q.settled:
		case <-time.After(drainStall):
			expire()
		case <-ctx.Done():
		}
	}
}

func (q *Queue) remaining() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.unsettled
}

// Backlog implements [connector.Measurer].
func (q *Queue) Backlog(context.Context) (connector.Backlog, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := connector.Backlog{Messages: int64(len(q.waiting))}
	if len(q.waiting) > 0 {
		b.Oldest = time.Since(q.waiting[0].Time)
	}
	return b, nil
}

// Inspect implements [connector.Inspector].
func (q *Queue) Inspect(context.Context) (stuck []connector.Stuck) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.problem != "" {
		stuck = append(stuck, connector.Stuck{Reason: q.problem})
	}
	if time.Since(q.droppedAt) <= reportLoss {
		stuck = append(stuck, connector.Stuck{Reason: fmt.Sprintf(
			"%d readings were dropped because the channel's buffer was full; let the service publish them to a topic, or read less often", q.dropped)})
	}
	return stuck
}

// Close implements [connector.Source].
func (q *Queue) Close() error {
	q.stop()
	if lost := q.remaining(); lost > 0 {
		return fmt.Errorf("%d readings are lost, because they could be neither processed nor stored", lost)
	}
	return nil
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Gap reports a period in which the device's readings were missed. The times are the cluster's.
func (q *Queue) Gap(from, to time.Time, cause string) {
	q.log.Warn("readings are missing", "from", from, "to", to, "cause", cause)
}
