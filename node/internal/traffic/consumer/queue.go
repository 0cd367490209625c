package consumer

import (
	"cmp"
	"container/heap"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// prefetchBytes limits read-ahead: a channel that holds at least max_in_flight messages stops fetching when
// their bodies total this many bytes.
const prefetchBytes = 16 << 20

// errOrderAtRisk ends a session after a message was returned to its source, because a later message with
// the same key could otherwise be processed first.
var errOrderAtRisk = errors.New("a message was returned to the source; reconnecting to preserve the order of its key")

// queue holds the unsettled messages of a session. Messages with the same key form a linked list, called a
// chain. Only the head of a chain can be ready, running or delayed.
type queue struct {
	maxWorkers, maxMessages int

	mu            sync.Mutex
	notFull       sync.Cond // wakes the fetcher
	notEmpty      sync.Cond // wakes idle workers
	seq           uint64
	messages      int // number of messages, including those being processed
	bytes         int
	ready         readyHeap
	delayed       map[*heldMessage]*time.Timer // messages that wait for a retry without a worker
	lastSettledAt time.Time                    // when a worker last finished with a message
	tails         map[string]*heldMessage      // the last message of each chain
	workers       []*worker
	idleWorkers   int
	sweeping      bool // the loop in serve is running periodic sweeps
	closed        bool // workers start no further messages
	drained       bool // no message is accepted
}

// worker processes one message at a time.
type worker struct {
	current       *heldMessage // guarded by the queue's lock
	settlingSince atomic.Int64 // session time at which its running settlement began; 0 if there is none
}

func (q *queue) init(maxInFlight, prefetch int) {
	q.maxWorkers = max(maxInFlight, 1)
	q.maxMessages, q.tails, q.delayed = max(prefetch, q.maxWorkers), map[string]*heldMessage{}, map[*heldMessage]*time.Timer{}
	q.notFull.L, q.notEmpty.L = &q.mu, &q.mu
}

// awaitCapacity blocks until the queue can accept another message. It returns false once the queue is closed.
func (q *queue) awaitCapacity() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.closed && (q.messages >= q.maxMessages || q.messages >= q.maxWorkers && q.bytes >= prefetchBytes) {
		q.notFull.Wait()
	}
	return !q.closed
}

// push queues a message, and starts a worker if one is needed.
func (s *session) push(h *heldMessage) {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.drained { // Close returns it
		h.stopRenewal()
		return
	}
	q.seq++
	h.seq, h.readySeq, h.size = q.seq, q.seq, len(h.Body)
	q.messages, q.bytes = q.messages+1, q.bytes+h.size
	if !q.sweeping {
		q.sweeping = true
		signal(s.wake)
	}
	if h.Key != "" {
		tail := q.tails[h.Key]
		q.tails[h.Key] = h
		if tail != nil {
			tail.next = h
			return
		}
	}
	s.makeReady(h)
}

// makeReady adds a message to the ready heap, and wakes or starts a worker if possible. The caller holds the
// queue's lock.
func (s *session) makeReady(h *heldMessage) {
	q := &s.queue
	heap.Push(&q.ready, h)
	switch {
	case q.idleWorkers > 0:
		q.idleWorkers--
		q.notEmpty.Signal()
	case len(q.workers) < q.maxWorkers && !q.closed:
		w := &worker{}
		q.workers = append(q.workers, w)
		go s.runWorker(w)
	}
}

// nextMessage removes the worker's previous message, if any, from the queue, and waits for the oldest ready
// message. It returns nil when the session ends. previousFinal means that the source will not redeliver
// previous; otherwise, the session ends if a later message with the same key could overtake it.
func (s *session) nextMessage(w *worker, previous *heldMessage, previousFinal bool) *heldMessage {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if previous != nil {
		if w.current == nil { // abandoned
			return nil
		}
		w.current, q.lastSettledAt = nil, time.Now()
		q.remove(previous)
		if previous.next == nil {
			delete(q.tails, previous.Key)
		} else {
			heap.Push(&q.ready, previous.next)
		}
		if !previousFinal && !allRevoked(previous.next) {
			s.end(errOrderAtRisk)
		}
	}
	for len(q.ready) == 0 && !q.closed {
		q.idleWorkers++
		q.notEmpty.Wait()
	}
	if q.closed || s.ctx.Err() != nil {
		return nil
	}
	w.current = heap.Pop(&q.ready).(*heldMessage) //nolint:errcheck // it holds nothing else
	return w.current
}

func (s *session) removeWorker(w *worker) {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	q.workers = slices.DeleteFunc(q.workers, func(other *worker) bool { return other == w })
	signal(s.wake)
}

func (q *queue) remove(h *heldMessage) {
	q.messages, q.bytes = q.messages-1, q.bytes-h.size
	q.notFull.Signal()
}

// allRevoked reports whether chain and all later messages with its key are revoked. It is true for nil.
func allRevoked(chain *heldMessage) bool {
	for ; chain != nil; chain = chain.next {
		if !chain.revoked() {
			return false
		}
	}
	return true
}

// removeRevoked removes and returns the queued messages that the source has revoked, except running ones. The
// caller must return them to the source and then call queue.releaseCapacity.
func (s *session) removeRevoked() (removed []*heldMessage) {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	// cut removes the revoked end of a chain after its first message.
	cut := func(last *heldMessage) bool {
		for !last.revoked() && last.next != nil && !last.next.revoked() {
			last = last.next
		}
		if !allRevoked(last.next) {
			s.end(errOrderAtRisk)
			return false
		}
		if last.next != nil {
			removed = appendChain(removed, last.next)
			last.next, q.tails[last.Key] = nil, last
		}
		return true
	}
	for _, w := range q.workers {
		if w.current != nil {
			cut(w.current)
		}
	}
	// drop also removes the first message of a chain, and reports whether it did.
	drop := func(h *heldMessage) bool {
		if revoked := h.revoked(); !cut(h) || !revoked {
			return false
		}
		removed = append(removed, h)
		delete(q.tails, h.Key)
		return true
	}
	for h, timer := range q.delayed {
		if drop(h) {
			timer.Stop()
			delete(q.delayed, h)
		}
	}
	before := len(q.ready)
	if q.ready = slices.DeleteFunc(q.ready, drop); len(q.ready) < before {
		heap.Init(&q.ready)
	}
	return sortByArrival(removed)
}

// releaseCapacity frees the capacity used by messages that removeRevoked has removed.
func (q *queue) releaseCapacity(list []*heldMessage) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, h := range list {
		q.remove(h)
	}
}

// abandonHungWorkers removes the workers that are stuck settling a message, and reports whether there were any;
// if so, it also closes the queue. isHung receives the [session.now] time at which a settlement started. Later
// messages with the same key as a stuck one stay unsettled until the source is closed.
func (q *queue) abandonHungWorkers(isHung func(since int64) bool) (abandoned bool) {
	var successors []*heldMessage
	q.mu.Lock()
	q.workers = slices.DeleteFunc(q.workers, func(w *worker) bool {
		if since := w.settlingSince.Load(); since == 0 || !isHung(since) {
			return false
		}
		successors = appendChain(successors, w.current.next)
		delete(q.tails, w.current.Key)
		w.current, abandoned, q.closed = nil, true, true
		return true
	})
	q.mu.Unlock()
	for _, h := range successors {
		h.stopRenewal()
	}
	return abandoned
}

// updateSweepNeeded records and reports whether the queue holds messages, and so needs periodic sweeps. If the
// queue is empty, the next push wakes the loop in serve that runs the sweeps.
func (q *queue) updateSweepNeeded() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.sweeping = q.messages > 0
	return q.sweeping
}

// close wakes the fetcher and the idle workers after the session has ended.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed, q.idleWorkers = true, 0
	q.notFull.Broadcast()
	q.notEmpty.Broadcast()
}

func (q *queue) hasWorkers() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.workers) > 0
}

// drain removes and returns all messages, in order of arrival. The queue must be closed and have no workers.
func (q *queue) drain() (all []*heldMessage) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, h := range q.ready {
		all = appendChain(all, h)
	}
	for h, timer := range q.delayed {
		timer.Stop()
		all = appendChain(all, h)
	}
	q.ready, q.delayed, q.drained = nil, nil, true
	return sortByArrival(all)
}

// count returns how many messages the queue holds, and how many of them have a worker.
func (q *queue) count() (total, running int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, w := range q.workers {
		if w.current != nil {
			running++
		}
	}
	return q.messages, running
}

// appendChain appends to list the message h and all later queued messages with the same key.
func appendChain(list []*heldMessage, h *heldMessage) []*heldMessage {
	for ; h != nil; h = h.next {
		list = append(list, h)
	}
	return list
}

func sortByArrival(list []*heldMessage) []*heldMessage {
	slices.SortFunc(list, func(a, b *heldMessage) int { return cmp.Compare(a.seq, b.seq) })
	return list
}

// readyHeap is a heap with the oldest message first, so that one worker preserves the source's order.
// A delayed message counts as having arrived when its retry was due.
type readyHeap []*heldMessage

func (h readyHeap) Len() int           { return len(h) }
func (h readyHeap) Less(i, j int) bool { return h[i].readySeq < h[j].readySeq }
func (h readyHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *readyHeap) Push(x any)        { *h = append(*h, x.(*heldMessage)) } //nolint:errcheck // it holds nothing else

func (h *readyHeap) Pop() any {
	last := len(*h) - 1
	message := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return message
}
