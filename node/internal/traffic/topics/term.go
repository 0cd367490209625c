package topics

import (
	"context"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/lease"
)

// Limits on the messages that have been read from the ODB but not settled. nodeReadAheadBytes is divided
// among the partitions that a node consumes; the other limits apply to each partition.
const (
	readAheadMessages  = 1000
	minReadAheadBytes  = 256 << 10
	maxReadAheadBytes  = 8 << 20
	nodeReadAheadBytes = 64 << 20
)

const (
	// refillPause lets settlements accumulate, so that a nearly full read-ahead window is not refilled
	// one message at a time.
	refillPause = 10 * time.Millisecond
	// releaseBatchSize is the maximum number of delayed messages that one transaction moves into the queue once
	// they are due.
	releaseBatchSize = 200
)

// leaseTerm consumes a partition for as long as this node holds its lease. It starts at the head of the
// queue, so messages that an earlier term left unacknowledged precede all later messages.
type leaseTerm struct {
	*partition
	started   time.Time
	held      *lease.Held
	revoked   context.Context // ends when no further attempt may start
	revoke    context.CancelFunc
	settled   chan struct{} // a delivery was settled, or acknowledgements were written
	ackQueued chan struct{} // acks must be written
	quiet     *time.Timer   // fires when deferred acknowledgements have waited long enough

	mu       sync.Mutex
	lastSeq  int64     // the last sequence number that was read
	readAt   time.Time // when lastSeq was read
	ready    []*connector.Delivery
	inFlight int   // deliveries that Next returned and that are not settled
	bytes    int64 // of ready and inFlight
	acks     []odb.Settlement
	lost     bool // the queue may belong to another node or database, so nothing may be written

	settlements int // how many messages the term has finished
}

func newLeaseTerm(p *partition, held *lease.Held) *leaseTerm {
	t := &leaseTerm{partition: p, started: time.Now(), held: held, settled: make(chan struct{}, 1), ackQueued: make(chan struct{}, 1)}
	t.quiet = time.NewTimer(ackQuietTime)
	t.revoked, t.revoke = context.WithCancel(context.Background())
	return t
}

// run consumes the queue, and reports whether the term ended because the queue was idle. Before returning, it
// waits until all deliveries are settled or the source is closed, and writes the acknowledgements.
func (t *leaseTerm) run(ctx context.Context) (idle bool) {
	t.m.leasesHeld.Add(1)
	defer t.m.leasesHeld.Add(-1)
	t.term.Store(t)
	defer t.term.Store(nil)
	defer t.pages.clear()
	defer context.AfterFunc(ctx, t.revoke)()
	ackCtx, finish := context.WithCancel(context.WithoutCancel(ctx))
	var writer sync.WaitGroup
	writer.Go(func() { t.acknowledge(ackCtx) })
	defer writer.Wait()
	defer finish()

	idle = t.consume(t.revoked) //nolint:contextcheck // it ends with ctx
	t.revoke()
	for t.outstanding() > 0 {
		select {
		case <-t.settled:
		case <-t.stopped:
			return false
		}
	}
	return idle
}

// consume keeps the read-ahead window filled until ctx is canceled or the queue has been empty for
// [Config.Idle].
func (t *leaseTerm) consume(ctx context.Context) (idle bool) {
	timer := time.NewTimer(t.m.cfg.Idle)
	defer timer.Stop()
	for more := true; ctx.Err() == nil; {
		if t.delayedDue.Swap(false) {
			more = t.releaseDelayed(ctx) || more
		}
		if q := t.nextQuery(); more && q.Limit > 0 && q.MaxBytes > 0 {
			var found bool
			if found, more = t.read(ctx, q); found {
				timer.Reset(t.m.cfg.Idle)
			}
			if q = t.nextQuery(); more && (q.Limit < readAheadMessages/4 || q.MaxBytes < t.readAheadBytes()/4) {
				backoff.Sleep(ctx, refillPause)
			}
			continue
		}
		select {
		case <-ctx.Done():
		case <-t.work:
			more = true
		case <-t.settled:
			timer.Reset(t.m.cfg.Idle)
		case <-timer.C:
			// A new term of a shared queue would have to skip the other partitions' backlog again.
			if t.empty() && (t.pages == nil || !t.backlogged.Load()) {
				return true
			}
			timer.Reset(t.m.cfg.Idle)
		}
	}
	return false
}

// readAheadBytes returns this partition's share of the node's memory for prefetched messages.
func (t *leaseTerm) readAheadBytes() int64 {
	return min(max(nodeReadAheadBytes/t.m.leasesHeld.Load(), minReadAheadBytes), maxReadAheadBytes)
}

// nextQuery returns the query for as many messages as fit into the read-ahead window. It requests fewer if many
// acknowledgements are not written yet, because a crash would cause those messages to be redelivered.
func (t *leaseTerm) nextQuery() odb.QueueQuery {
	t.mu.Lock()
	defer t.mu.Unlock()
	window := t.window()
	limit := min(window-len(t.ready)-t.inFlight, 2*window-len(t.ready)-t.inFlight-len(t.acks), batchRows)
	return odb.QueueQuery{Queue: t.queue, After: t.lastSeq, Limit: limit, MaxBytes: t.readAheadBytes() - t.bytes}
}

// read fetches messages from the ODB and appends them to t.ready. It reports whether it found any, and
// whether the caller should read again without waiting for a wake-up.
func (t *leaseTerm) read(ctx context.Context, q odb.QueueQuery) (found, more bool) {
	readCtx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	started := time.Now()
	messages, last, err := t.readOwn(readCtx, q)
	if t.recordResult("read messages", err, started); err != nil {
		return false, backoff.Sleep(ctx, retryPause)
	}
	if last == q.After {
		return false, false
	}
	deliveries := make([]*connector.Delivery, len(messages))
	var size int64
	for i, m := range messages {
		deliveries[i] = t.newDelivery(m)
		size += int64(len(m.Body))
	}
	t.mu.Lock()
	t.ready, t.bytes = append(t.ready, deliveries...), t.bytes+size
	t.lastSeq, t.readAt = last, time.Now()
	t.mu.Unlock()
	signal(t.arrived)
	return true, t.pages != nil || len(messages) == q.Limit || size+odb.MaxQueuedBody > q.MaxBytes // MaxBytes may have cut it short
}

// releaseDelayed moves one batch of due messages into the queue, and reports whether there were any.
func (t *leaseTerm) releaseDelayed(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	started := time.Now()
	n, err := t.m.cfg.Store.ReleaseDelayed(ctx, t.queue, releaseBatchSize)
	t.recordResult("release delayed messages", err, started)
	if n > 0 { // the poll shows whether more are due, or when
		signal(t.m.repoll)
		t.m.wakeQueues(map[string]bool{t.queue: true}) //nolint:contextcheck // hints outlive the term
	}
	return n > 0
}

// next removes and returns the oldest prefetched delivery. It returns nil if there is none or the term is
// ending.
func (t *leaseTerm) next() *connector.Delivery {
	t.checkLease()
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.ready) == 0 || t.revoked.Err() != nil {
		return nil
	}
	d := t.ready[0]
	t.ready[0], t.ready = nil, t.ready[1:]
	t.inFlight++
	return d
}

// checkLease marks the lease as lost if it has expired. It reads the clock, because timers can fire late
// after the process was suspended.
func (t *leaseTerm) checkLease() {
	if time.Now().After(t.held.Until()) {
		t.markLost()
	}
}

// detectRestore ends the term if the queue's last sequence number has decreased, which happens when the ODB is
// restored from a backup.
func (t *leaseTerm) detectRestore(state odb.QueueState, pollStarted time.Time) {
	t.mu.Lock()
	restored := state.LastSeq < t.lastSeq && t.readAt.Before(pollStarted)
	t.mu.Unlock()
	if restored {
		t.markLost()
	}
}

// markLost ends the term after the loss of its lease, and drops the unwritten acknowledgements.
func (t *leaseTerm) markLost() {
	t.revoke()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lost, t.acks = true, nil
}

// outstanding returns the number of deliveries that the consumer has received but not settled.
func (t *leaseTerm) outstanding() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.inFlight
}

// empty reports whether the term has no prefetched messages, unsettled deliveries or unwritten
// acknowledgements.
func (t *leaseTerm) empty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.ready)+t.inFlight+len(t.acks) == 0
}
