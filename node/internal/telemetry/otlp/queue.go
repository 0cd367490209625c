package otlp

import "sync"

// How much waits for the collector, in spans: at most, and of one call.
const (
	mostWaiting = 20_000
	mostInCall  = 1_000
)

// queue has what waits to be sent. When it is full, the oldest go: what has just happened is
// what people look for.
type queue struct {
	mu     sync.Mutex
	notes  []*note
	spans  int
	closed bool

	some chan struct{} // it has something
	much chan struct{} // it has enough for a call
}

func newQueue() queue {
	return queue{some: make(chan struct{}, 1), much: make(chan struct{}, 1)}
}

// add returns how many spans are lost for it.
func (q *queue) add(n *note) (lost int) {
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		return n.size()
	}
	q.notes = append(q.notes, n)
	q.spans += n.size()
	for q.spans > mostWaiting {
		lost += q.notes[0].size()
		q.spans -= q.notes[0].size()
		q.notes[0], q.notes = nil, q.notes[1:]
	}
	much := q.spans >= mostInCall
	q.mu.Unlock()
	signal(q.some)
	if much {
		signal(q.much)
	}
	return lost
}

// close makes add drop every further note.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// take returns the oldest for one call, and how many spans they have.
func (q *queue) take() (notes []*note, spans int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := 0
	for n < len(q.notes) && (n == 0 || spans+q.notes[n].size() <= mostInCall) {
		spans += q.notes[n].size()
		n++
	}
	notes = append(notes, q.notes[:n]...)
	clear(q.notes[:n])
	q.notes, q.spans = q.notes[n:], q.spans-spans
	if len(q.notes) == 0 {
		q.notes = nil // gives the memory of a peak back
	}
	return notes, spans
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
