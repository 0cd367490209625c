// Package stats counts what a node does: calls of services, requests of channels and
// operations of connections, their errors, times and bytes, and what is in flight.
//
// It offers [Recorder], which is told of every call; [Series], the live numbers of one name,
// which [Merge] adds up over nodes; and [Sums], what was counted of many names in some length
// of time, packed small. The same counts are Prometheus metrics. Names come from the
// configuration, never from requests, so the number of series stays bounded.
//
// It keeps everything in memory: the counts since the node's start, the last minute, and
// those since they were last taken away to be kept. It imports nothing of ours.
package stats

import (
	"math"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Scope says what a figure is about.
type Scope string

// The scopes.
const (
	Service Scope = "service"
	Channel Scope = "channel"
	// Outgoing counts operations of connections.
	Outgoing Scope = "outgoing"
	// Node counts what all channels of a node took in.
	Node Scope = "node"
)

// series counts one name. All fields may be used by any number of goroutines.
type series struct {
	// What each call changes lies together, as processors hand it to each other in one piece:
	// a line of 64 bytes, at the beginning of which a series is, thanks to its size.
	count, inFlight, sumNS, bytesIn, bytesOut atomic.Int64
	shortest, longest                         atomic.Int64 // since they were last taken
	errors, refused                           atomic.Int64
	maxNS                                     atomic.Int64 // of what was taken
	times                                     live

	key Key // never changes
	_   [56]byte
}

func newSeries(k Key) *series {
	s := &series{key: k}
	s.shortest.Store(math.MaxInt64)
	return s
}

// Key names what is counted.
type Key struct {
	Scope Scope
	Name  string
}

// Call is one that has ended.
type Call struct {
	Took     time.Duration
	Failed   bool // somebody other than the caller is at fault
	Refused  bool // the caller is at fault
	BytesIn  int64
	BytesOut int64
}

// Recorder counts. It is a service.Observer and a channel.Observer.
type Recorder struct {
	since  time.Time
	series table
	recent recent
}

// New returns a recorder whose counts reg collects; nil reg collects nothing.
func New(reg prometheus.Registerer) (*Recorder, error) {
	now := time.Now()
	r := &Recorder{since: now, recent: recent{windows: map[*series]*window{}, begin: now}}
	if reg == nil {
		return r, nil
	}
	return r, reg.Register(collector{r})
}

// Start counts a call in.
func (r *Recorder) Start(scope Scope, name string) {
	r.series.findOrCreate(scope, name).inFlight.Add(1)
}

// End counts a call out.
func (r *Recorder) End(scope Scope, name string, c Call) {
	s := r.series.findOrCreate(scope, name)
	if c.Failed || c.Refused && scope == Service {
		s.errors.Add(1)
	}
	if c.Refused {
		s.refused.Add(1)
	}
	if c.BytesIn > 0 {
		s.bytesIn.Add(c.BytesIn)
	}
	if c.BytesOut > 0 {
		s.bytesOut.Add(c.BytesOut)
	}
	s.inFlight.Add(-1)
	took := max(0, int64(c.Took))
	s.sumNS.Add(took)
	s.times.count(time.Duration(took))
	for old := s.longest.Load(); took > old && !s.longest.CompareAndSwap(old, took); {
		old = s.longest.Load()
	}
	for old := s.shortest.Load(); took < old && !s.shortest.CompareAndSwap(old, took); {
		old = s.shortest.Load()
	}
	s.count.Add(1) // last: who sees it sees the rest
}

// ServiceStart counts a call of a service in.
func (r *Recorder) ServiceStart(service string) { r.Start(Service, service) }

// ServiceEnd counts a call of a service out; status is that of its error, 0 when it
// went well. From 400 to 499 the caller is at fault: the call was refused as well.
func (r *Recorder) ServiceEnd(service string, took time.Duration, status int, in, out int64) {
	r.End(Service, service, Call{Took: took, Failed: status != 0, Refused: refused(status), BytesIn: in, BytesOut: out})
}

// ChannelStart counts a request to a channel in.
func (r *Recorder) ChannelStart(channel string) { r.Start(Channel, channel) }

// ChannelEnd counts a request to a channel out.
func (r *Recorder) ChannelEnd(channel string, status int, took time.Duration, in, out int64) {
	r.End(Channel, channel, Call{Took: took, Failed: status >= 500, Refused: refused(status), BytesIn: in, BytesOut: out})
}

// OutgoingStart counts an operation of a connection in.
func (r *Recorder) OutgoingStart(connection string) { r.Start(Outgoing, connection) }

// OutgoingEnd counts an operation of a connection out; status is that of its error, 0 when it
// went well.
func (r *Recorder) OutgoingEnd(connection string, took time.Duration, status int, in, out int64) {
	r.End(Outgoing, connection, Call{Took: took, Failed: status != 0 && !refused(status), Refused: refused(status), BytesIn: in, BytesOut: out})
}

// refused tells faults of the caller from ours.
func refused(status int) bool { return status >= 400 && status < 500 }

// Series returns the numbers of every name that was used, by scope and name.
func (r *Recorder) Series() []Series {
	var out []Series
	now := time.Now()
	for k, s := range r.series.all() {
		out = append(out, r.one(k, s, now))
	}
	return Merge(out)
}

// Recent adds up what all names of one scope did in the last minute.
func (r *Recorder) Recent(scope Scope) Recent {
	var sum Recent
	now := time.Now()
	for k, s := range r.series.all() {
		if k.Scope == scope {
			sum.Add(r.recentOf(s, now))
		}
	}
	return sum
}

// Of returns the numbers of one name; zero ones when it was never used.
func (r *Recorder) Of(scope Scope, name string) Series {
	s := r.series.find(scope, name)
	if s == nil {
		return Series{Scope: scope, Name: name, Since: r.since}
	}
	return r.one(Key{scope, name}, s, time.Now())
}

func (r *Recorder) one(k Key, s *series, now time.Time) Series {
	return Series{Scope: k.Scope, Name: k.Name, Since: r.since, Total: s.total(), Recent: r.recentOf(s, now)}
}

// total is all since the start.
func (s *series) total() Counts {
	c := Counts{
		Count: s.count.Load(), Errors: s.errors.Load(), Refused: s.refused.Load(), InFlight: s.inFlight.Load(),
		BytesIn: s.bytesIn.Load(), BytesOut: s.bytesOut.Load(), SumNS: s.sumNS.Load(),
	}
	c.Times = s.times.read().trim()
	c.MaxNS = max(s.maxNS.Load(), s.longest.Load())
	return c
}
