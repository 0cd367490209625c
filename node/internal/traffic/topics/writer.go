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

// maxBatchWait is the longest time that a transaction is delayed to collect more publications.
const maxBatchWait = 5 * time.Millisecond

// writer implements group commit for publications. One transaction runs at a time, and the publications that
// arrive meanwhile form the next transaction, so a lone publisher never waits.
type writer struct {
	store    odb.Queues
	onCommit func([]odb.Publication) // receives the publications that a transaction has stored
	memory   *semaphore.Weighted
	flusher  sync.WaitGroup
	added    chan struct{} // waiting has grown

	mu       sync.Mutex
	waiting  []*writeRequest
	flushing bool
	closed   bool
}

// writeRequest is a publication that waits for its transaction, and receives the result.
type writeRequest struct {
	publication odb.Publication
	done        chan struct{}
	outcome     odb.Enqueued
	err         error
}

func newWriter(store odb.Queues, onCommit func([]odb.Publication)) *writer {
	return &writer{store: store, onCommit: onCommit, added: make(chan struct{}, 1), memory: semaphore.NewWeighted(maxWaitingBytes)}
}

// write stores p in a shared transaction and returns the outcome. The error is a [*service.Error].
func (w *writer) write(ctx context.Context, p odb.Publication) (odb.Enqueued, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*odbTimeout)
	defer cancel()
	size := int64(len(p.Body))
	if err := w.memory.Acquire(ctx, size); err != nil {
		return odb.Enqueued{}, unavailableError(err)
	}
	defer w.memory.Release(size)
	r := &writeRequest{publication: p, done: make(chan struct{})}
	if !w.add(r) { //nolint:contextcheck // the transaction is shared, so no single publisher may cancel it
		return odb.Enqueued{}, unavailableError(errors.New("the node is stopping"))
	}
	select {
	case <-r.done:
		return r.outcome, r.err
	case <-ctx.Done():
	}
	if w.withdraw(r) {
		return odb.Enqueued{}, unavailableError(ctx.Err())
	}
	return odb.Enqueued{}, outcomeUnknownError(ctx.Err())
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
		rows += len(r.publication.Queues)
		bytes += len(r.publication.Queues) * len(r.publication.Body)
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
			w.awaitBatch(queued+len(batch), min(time.Since(start)/4, maxBatchWait))
		}
	}
}

// awaitBatch blocks until size publications are waiting, for at most timeout. Busy publishers publish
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

// commit stores a batch in one transaction and passes each request its result. It returns how many
// publications are waiting for the next transaction.
func (w *writer) commit(batch []*writeRequest) (queued int) {
	publications := make([]odb.Publication, len(batch))
	for i, r := range batch {
		publications[i] = r.publication
	}
	ctx, cancel := context.WithTimeout(context.Background(), odbTimeout)
	defer cancel()
	outcomes, err := w.store.Enqueue(ctx, publications)
	queued = w.count()
	var stored []odb.Publication
	for i, r := range batch {
		if err != nil {
			r.err = writeFailure(err)
		} else if r.outcome = outcomes[i]; r.outcome == (odb.Enqueued{}) {
			stored = append(stored, r.publication)
		}
		close(r.done)
	}
	w.onCommit(stored)
	return queued
}

func (w *writer) close() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.flusher.Wait()
}
