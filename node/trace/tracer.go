package trace

import (
	"hash/crc32"
	"sync/atomic"
	"time"
)

// Sink is told of every exchange that has ended, by the goroutine that worked on it: it must
// be quick, and keep nothing of the exchange but copies.
type Sink interface {
	Take(e *Exchange)
}

// Tracer begins exchanges and tells its sinks of those that end. One that is nil or without
// sinks does neither. Any number of goroutines may use it.
type Tracer struct {
	sinks  []Sink
	policy Policy       // of one of the sinks, or nil
	oneIn  atomic.Int64 // see Record
}

// New returns a tracer for some sinks.
func New(sinks ...Sink) *Tracer {
	t := &Tracer{}
	t.Tell(sinks...)
	return t
}

// Tell adds sinks. It is called before the first exchange begins.
func (t *Tracer) Tell(sinks ...Sink) {
	t.sinks = append(t.sinks, sinks...)
	for _, s := range sinks {
		if p, ok := s.(Policy); ok {
			t.policy = p
		}
	}
}

// Record says that from now on one in so many traces that begin here is told to be recorded,
// to whoever takes part in it; 1 means each.
func (t *Tracer) Record(oneIn int) { t.oneIn.Store(int64(oneIn)) }

// Begin returns the exchange of a message that has just come; nil when nobody wants to know.
func (t *Tracer) Begin(cid string, at time.Time) *Exchange {
	if t == nil || len(t.sinks) == 0 {
		return nil
	}
	return t.BeginIn(new(Exchange), cid, at)
}

// BeginIn is Begin in the memory of an exchange that nobody has used, for who has some.
func (t *Tracer) BeginIn(e *Exchange, cid string, at time.Time) *Exchange {
	if t == nil || len(t.sinks) == 0 {
		return nil
	}
	e.CID, e.At, e.Details = cid, at, details.Get().(*Details)
	e.spans, e.policy = e.room[:0], t.policy
	e.identify()
	if n := t.oneIn.Load(); n > 1 && int64(crc32.ChecksumIEEE([]byte(cid)))%n != 0 { // the same on every node
		e.Flags &^= Sampled
	}
	return e
}

// End tells the sinks of an exchange that has ended, once. Whoever goes on to write spans to it
// does nothing.
func (t *Tracer) End(e *Exchange) {
	if t == nil || e == nil || !e.end() {
		return
	}
	for _, s := range t.sinks {
		s.Take(e)
	}
	e.leave()
}
