package readings

import (
	"bytes"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const (
	// drainStall is how long a stopping channel may settle nothing before the readings in its memory
	// become dead letters.
	drainStall = 5 * time.Second
	// diskDrain is how long a stopping channel with a disk buffer continues to deliver.
	diskDrain = time.Second
	// batchKey orders all batches, because any two may have the same variable or topic.
	batchKey = "batch"
)

// Reader is the [connector.Source] of a buffer. Only one may be in use at a time.
type Reader struct {
	buffer   *Buffer
	stopping <-chan struct{}
	revoked  chan struct{} // closed when it leaves the phase delivering
	retained chan struct{} // closed when it enters the phase retaining

	// Guarded by the buffer's lock.
	phase   phase
	repeats int64 // how many more messages an earlier reader may have delivered
	held    map[*connector.Delivery][]*record
}

type phase int

const (
	delivering phase = iota
	failing          // the remaining readings become dead letters
	retaining        // they stay in the buffer
)

// Reader returns a new source. stopping is closed once the producer has been told to stop; until
// then, Drain leaves the readings in the buffer.
func (b *Buffer) Reader(stopping <-chan struct{}) *Reader {
	defer b.lock()()
	return &Reader{
		buffer: b, stopping: stopping, revoked: make(chan struct{}), retained: make(chan struct{}), held: map[*connector.Delivery][]*record{},
		repeats: min(b.waiting(), int64(prefetchOf(b.spec))),
	}
}

// Prefetch implements [connector.Prefetcher].
func (r *Reader) Prefetch() int {
	defer r.buffer.lock()()
	return prefetchOf(r.buffer.spec)
}

// Next implements [connector.Source].
func (r *Reader) Next(ctx context.Context) (*connector.Delivery, error) {
	for ctx.Err() == nil {
		if d := r.pop(); d != nil {
			return d, nil
		}
		select {
		case <-r.buffer.arrived:
		case <-ctx.Done():
		}
	}
	return nil, ctx.Err()
}

func (r *Reader) pop() *connector.Delivery {
	defer r.buffer.lock()()
	if r.phase == retaining {
		return nil
	}
	records := r.buffer.take()
	if len(records) == 0 {
		return nil
	}
	d := r.buffer.message(records)
	d.Redelivered, r.repeats = d.Redelivered || r.repeats > 0, r.repeats-1
	if r.phase == delivering {
		d.Revoked = r.revoked
	} else if d.Fault == nil {
		d.Fault = service.Errorf(http.StatusServiceUnavailable, connector.CodeChannelStopped, "the channel stopped before the reading was processed; resend it")
	}
	d.Settle = func(_ context.Context, v connector.Verdict, _ []byte) error {
		r.settle(d, v)
		return nil
	}
	r.held[d] = records
	return d
}

// message returns readings in the form that the channel's current settings ask for.
func (b *Buffer) message(records []*record) *connector.Delivery {
	first, build := records[0], b.deviceDelivery
	if first.isMessage() {
		build = b.brokerDelivery
	}
	d, durable := build(records), usesDisk(b.spec) || first.row != 0
	d.Time, d.Irreplaceable, d.WaitsForever = first.added, !durable, durable
	if d.Time.IsZero() {
		d.Time = time.Now().Add(first.at.Sub(b.store.now()))
	}
	return d
}

func (b *Buffer) deviceDelivery(records []*record) *connector.Delivery {
	first, batched := records[0], b.spec.Readings.Batch > 0
	d := &connector.Delivery{ID: first.id, Key: first.key, Type: "application/json"}
	bodies := make([][]byte, len(records))
	for i, r := range records {
		bodies[i] = r.body
		if batched || usesDisk(b.spec) {
			bodies[i] = withField(r.body, `"id":"`+r.id+`"`)
		}
	}
	body := bodies[0]
	if batched {
		body = batchOf(bodies)
		d.ID += "-" + strconv.Itoa(len(records))
		if d.Key != "" {
			d.Key = batchKey
		}
	}
	if field := b.formerName(first); field != "" {
		body = withField(body, strings.TrimSuffix(field, ","))
	}
	broker.SetBody(d, body, int64(b.spec.MaxBody))
	return d
}

func batchOf(items [][]byte) []byte {
	return slices.Concat([]byte(`{"readings":[`), bytes.Join(items, []byte(",")), []byte("]}"))
}

func (r *Reader) settle(d *connector.Delivery, v connector.Verdict) {
	defer r.buffer.lock()()
	defer signal(r.buffer.progress)
	records := r.held[d]
	delete(r.held, d)
	if v != connector.Returned {
		r.buffer.remove(records)
		return
	}
	if r.buffer.release(records); d.Revoked == nil { // its dead letter could not be stored
		r.enter(retaining)
	}
}

// enter advances to a later phase. The caller holds the buffer's lock.
func (r *Reader) enter(next phase) {
	if r.phase == delivering {
		close(r.revoked)
	}
	if next == retaining && r.phase != retaining {
		close(r.retained)
	}
	r.phase = max(r.phase, next)
}

// Retaining returns a channel that is closed once the reader takes no more readings, at the latest by Close.
func (r *Reader) Retaining() <-chan struct{} { return r.retained }

// Pause ends delivery and leaves the readings in the buffer, unless the channel is stopping.
func (r *Reader) Pause() {
	defer r.buffer.lock()()
	select {
	case <-r.stopping:
	default:
		r.enter(retaining)
	}
}

// Drain implements [connector.Drainer]. Readings that are neither processed nor stored as dead
// letters stay in the buffer.
func (r *Reader) Drain(ctx context.Context, successor *odb.ChannelSpec) {
	r.Pause()
	limit, next := r.drainPlan(successor)
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for !r.drained() && ctx.Err() == nil {
		select {
		case <-r.buffer.progress:
			if next == failing {
				timer.Reset(limit)
			}
		case <-timer.C:
			unlock := r.buffer.lock()
			r.enter(next)
			unlock()
		case <-ctx.Done():
		}
	}
}

// drainPlan returns how long delivery continues, and what happens then.
func (r *Reader) drainPlan(successor *odb.ChannelSpec) (time.Duration, phase) {
	b := r.buffer
	defer b.lock()()
	if usesDisk(b.spec) || usesDisk(successor) || b.waiting() > int64(len(b.memory)) {
		return diskDrain, retaining
	}
	return drainStall, failing
}

func (r *Reader) drained() bool {
	defer r.buffer.lock()()
	if r.phase == retaining {
		return len(r.held) == 0
	}
	return r.buffer.producers == 0 && r.buffer.waiting() == 0
}

// Close implements [connector.Source].
func (r *Reader) Close() error {
	defer r.buffer.lock()()
	r.enter(retaining)
	for _, records := range r.held {
		r.buffer.release(records)
	}
	clear(r.held)
	return nil
}
