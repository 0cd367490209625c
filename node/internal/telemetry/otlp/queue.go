package otlp

import "sync"

// Limits on the queue and on one export request, in spans.
const (
	maxQueuedSpans = 20_000
	maxBatchSpans  = 1_000
)

// queue holds records until they are sent. When it is full it drops the oldest, because recent
// traces are the most useful.
type queue struct {
	mu        sync.Mutex
	records   []*record
	spanCount int
	closed    bool

	nonEmpty   chan struct{}
	batchReady chan struct{} // a full batch is queued
}

func newQueue() queue {
	return queue{nonEmpty: make(chan struct{}, 1), batchReady: make(chan struct{}, 1)}
}

// add queues r and returns the number of spans dropped as a result.
func (q *queue) add(r *record) (lost int) {
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		return r.spanCount()
	}
	q.records = append(q.records, r)
	q.spanCount += r.spanCount()
	for q.spanCount > maxQueuedSpans {
		lost += q.records[0].spanCount()
		q.spanCount -= q.records[0].spanCount()
		q.records[0], q.records = nil, q.records[1:]
	}
	batchReady := q.spanCount >= maxBatchSpans
	q.mu.Unlock()
	signal(q.nonEmpty)
	if batchReady {
		signal(q.batchReady)
	}
	return lost
}

// close makes add drop all further records.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// takeBatch removes the oldest records for one request and returns them with their span count.
func (q *queue) takeBatch() (records []*record, spanCount int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := 0
	for n < len(q.records) && (n == 0 || spanCount+q.records[n].spanCount() <= maxBatchSpans) {
		spanCount += q.records[n].spanCount()
		n++
	}
	records = append(records, q.records[:n]...)
	clear(q.records[:n])
	q.records, q.spanCount = q.records[n:], q.spanCount-spanCount
	if len(q.records) == 0 {
		q.records = nil // release the memory of a burst
	}
	return records, spanCount
}

// signal sends on c without blocking.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
