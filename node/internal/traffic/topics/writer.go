package topics

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"signalbox.internal/odb"
)

// Limits on the size of one transaction. They are low so that lease renewals and configuration changes
// never wait long behind it. Both limits count a message once per subscription.
const (
	batchRows  = 500
	batchBytes = 1 << 20
)

// maxWaitingBytes bounds the bytes of the messages that wait for a transaction.
const maxWaitingBytes = 32 << 20

// localBatchWait returns how long a batch is delayed at most to collect more publications of this node, if the
// previous batch took the given time.
func localBatchWait(previous time.Duration) time.Duration {
	return min(previous/4, 5*time.Millisecond)
}

// sharedBatchWait is like [localBatchWait] for the batches of all nodes, which need a round trip to arrive.
func sharedBatchWait(previous time.Duration) time.Duration {
	return min(max(previous, 5*time.Millisecond), 25*time.Millisecond)
}

// writer implements group commit for publications. One batch is written at a time, and the requests that
// arrive meanwhile form the next batch, so a lone publisher never waits.
type writer struct {
	split   func(batch []*writeRequest) []batchPart
	maxWait func(previous time.Duration) time.Duration
	memory  *semaphore.Weighted
	flusher sync.WaitGroup
	added   chan struct{} // waiting has grown

	mu       sync.Mutex
	waiting  []*writeRequest
	flushing bool
	closed   bool
}

// writeRequest holds publications that wait to be stored in the same transaction, and receives the result. A
// publisher's request has one publication, and that of another node a whole batch.
type writeRequest struct {
	publications []odb.Publication
	forwardable  bool      // another node may store it
	expires      time.Time // of another node's batch, by the cluster's clock

	abandoned <-chan struct{} // closed when the caller no longer waits
	done      chan struct{}
	outcomes  []odb.Enqueued // one per publication, unless err is set
	err       error          // a [*service.Error], or errDeclined
}

// isAwaited reports whether the caller still waits for the result.
func (r *writeRequest) isAwaited() bool {
	select {
	case <-r.abandoned:
		return false
	default:
		return true
	}
}

// batchPart holds the requests of a batch that have the same destination.
type batchPart struct {
	requests []*writeRequest
	store    func([]*writeRequest) // sets the result of each request
}

func newWriter(split func([]*writeRequest) []batchPart, maxWait func(time.Duration) time.Duration) *writer {
	return &writer{split: split, maxWait: maxWait, added: make(chan struct{}, 1), memory: semaphore.NewWeighted(maxWaitingBytes)}
}

// writeOne is [writer.write] for a single publication.
func (w *writer) writeOne(ctx context.Context, p odb.Publication, forwardable bool) (odb.Enqueued, error) {
	outcomes, err := w.write(ctx, &writeRequest{publications: []odb.Publication{p}, forwardable: forwardable})
	if err != nil {
		return odb.Enqueued{}, err
	}
	return outcomes[0], nil
}

// write stores r in a shared transaction and returns the outcomes. The error is a [*service.Error].
func (w *writer) write(ctx context.Context, r *writeRequest) ([]odb.Enqueued, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*odbTimeout)
	defer cancel()
	var size int64
	for _, p := range r.publications {
		size += int64(len(p.Body))
	}
	if err := w.memory.Acquire(ctx, size); err != nil {
		return nil, unavailableError(err)
	}
	defer w.memory.Release(size)
	r.abandoned, r.done = ctx.Done(), make(chan struct{})
	if !w.add(r) {
		return nil, unavailableError(errors.New("the node is stopping"))
	}
	select {
	case <-r.done:
		return r.outcomes, r.err
	case <-ctx.Done():
	}
	if w.withdraw(r) {
		return nil, unavailableError(ctx.Err())
	}
	return nil, outcomeUnknownError(ctx.Err())
}

// add queues r and starts the flush goroutine if necessary. It returns false if the writer is closed.
func (w *writer) add(r *writeRequest) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return false
	}
	w.waiting = append(w.waiting, r)
	signal(w.added)
	if !w.flushing {
		w.flushing = true
		w.flusher.Go(w.flush)
	}
	return true
}

// withdraw removes r from the waiting list. It returns false if the transaction of r has already started.
func (w *writer) withdraw(r *writeRequest) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.Index(w.waiting, r)
	if i >= 0 {
		w.waiting = slices.Delete(w.waiting, i, i+1)
	}
	return i >= 0
}

// next removes and returns the next batch. If the batch is empty, the flush goroutine must exit.
func (w *writer) next() []*writeRequest {
	w.mu.Lock()
	defer w.mu.Unlock()
	n, rows, bytes := 0, 0, 0
	for _, r := range w.waiting {
		for _, p := range r.publications {
			rows += len(p.Queues)
			bytes += len(p.Queues) * len(p.Body)
		}
		if n > 0 && (rows > batchRows || bytes > batchBytes) {
			break
		}
		n++
	}
	batch := slices.Clone(w.waiting[:n])
	w.waiting, w.flushing = slices.Delete(w.waiting, 0, n), n > 0
	return batch
}

// flush commits batches until no publication is waiting.
func (w *writer) flush() {
	for batch := w.next(); len(batch) > 0; batch = w.next() {
		start := time.Now()
		if queued := w.commit(batch); queued+len(batch) > 1 {
			w.awaitBatch(queued+len(batch), w.maxWait(time.Since(start)))
		}
	}
}

// awaitBatch blocks until size requests are waiting, for at most timeout. Busy publishers publish
// again right after a commit; without this wait, they would split into two alternating batches, at half
// the throughput.
func (w *writer) awaitBatch(size int, timeout time.Duration) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for w.count() < min(size, batchRows) {
		select {
		case <-w.added:
		case <-timer.C:
			return
		}
	}
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.waiting)
}

// commit stores the parts of a batch concurrently, and passes each request its result. It returns how many
// requests were waiting for the next batch before any publisher of this one could publish again.
func (w *writer) commit(batch []*writeRequest) (queued int) {
	waiting := sync.OnceValue(w.count)
	finish := func(part batchPart) {
		part.store(part.requests)
		waiting()
		for _, r := range part.requests {
			close(r.done)
		}
	}
	parts := w.split(batch)
	var others sync.WaitGroup
	for _, part := range parts[1:] {
		others.Go(func() { finish(part) })
	}
	finish(parts[0])
	others.Wait()
	return waiting()
}

func (w *writer) close() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.flusher.Wait()
}

// storeLocally stores requests in one transaction of this node, and sets their results.
func (m *Manager) storeLocally(requests []*writeRequest) {
	publications := publicationsOf(requests)
	ctx, cancel := context.WithTimeout(context.Background(), odbTimeout) // no single publisher may cancel it
	defer cancel()
	outcomes, err := m.cfg.Store.Enqueue(ctx, publications)
	if err != nil {
		setError(requests, writeFailure(err))
		return
	}
	setOutcomes(requests, outcomes)
	var stored []odb.Publication
	for i, p := range publications {
		if outcomes[i] == (odb.Enqueued{}) {
			stored = append(stored, p)
		}
	}
	m.wakeConsumers(stored)
}

func publicationsOf(requests []*writeRequest) []odb.Publication {
	publications := make([]odb.Publication, 0, len(requests))
	for _, r := range requests {
		publications = append(publications, r.publications...)
	}
	return publications
}

// setOutcomes distributes outcomes, which are in the order of [publicationsOf].
func setOutcomes(requests []*writeRequest, outcomes []odb.Enqueued) {
	for _, r := range requests {
		n := len(r.publications)
		r.outcomes, outcomes = outcomes[:n], outcomes[n:]
	}
}

func setError(requests []*writeRequest, err error) {
	for _, r := range requests {
		r.err = err
	}
}
