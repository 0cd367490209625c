package trace

import (
	"sync"
	"time"

	"signalbox.internal/odb/message"
)

// Kind says what a span is about.
type Kind string

// The kinds of spans. Queue, Security and Input are what a channel does before it calls its
// service.
const (
	Queue    Kind = "queue"    // waits for its turn
	Security Kind = "security" // checks who calls
	Input    Kind = "input"    // reads the body
	Service  Kind = "service"  // a call of a service; Name is the service's
	Outgoing Kind = "outgoing" // an operation of a connection; Name is the connection's
	Hop      Kind = "hop"      // another node works on it; Name is that node's
)

// Root is the parent of what the channel itself does.
const Root = -1

// Fault is why something failed. The zero value is that it did not.
type Fault struct {
	Status  int    // as HTTP has them; 400 to 499: who called is at fault
	Code    string // stable, for programs
	Message string // with its cause, for operators
	Place   string // file:line of the service's own source; empty: not known

	Cause *message.Cause // of Message, without content; nil: not known
}

// Span is one thing that was done within an exchange.
type Span struct {
	Parent    int // index of the span within which it happened, or Root
	Kind      Kind
	Name      string
	Version   string        // of a service: the hash of its code
	Operation string        // of a connection: what was done, such as "sql.query"
	Peer      *Peer         // of a connection; nil: unknown
	Method    string        // of an outgoing HTTP request
	Target    string        // of a connection: what the operation addresses; see [SetTarget]
	Template  string        // of an outgoing HTTP request: Target without the values of its parameters
	Result    string        // of a connection: such as an HTTP status
	Rows      *int64        // of a SQL statement: the number that Result states
	Began     time.Duration // after the exchange
	Took      time.Duration // 0 while it goes on
	Fault     Fault
}

// Exchange is one message, from its arrival at this node to its answer. Whoever begins it
// fills its fields, by one goroutine at a time; spans may be written by any number, also when
// it has ended, which does nothing.
type Exchange struct {
	CID    string
	At     time.Time
	ID     [16]byte // of the trace, as traceparent has it
	Span   [8]byte  // of this exchange in it
	Caller [8]byte  // the span of whoever sent the message; zero: there is none
	State  string   // what other tools have the trace carry along: a tracestate
	Flags  byte     // of the trace: see [Sampled]
	ended  bool
	mu     sync.Mutex

	*Details
}

// Details are what is noted of a message beside its place in a trace. They end with the
// exchange, as their memory is used again for others: a sink copies what it keeps.
type Details struct {
	Transport string // what brought it: "http", "file", "scheduler", "admin", …
	Source    string // name of the job that called; of a message from a connection its id there
	Attempt   int    // from 1, of what is tried again: each attempt is an exchange; else 0
	Channel   string // name of the definition; empty: no channel brought it
	StartedBy string // of a workflow's entry: the channel or job that started the run, whose message rules apply
	Security  string // name of the definition that let the caller in
	User      string // that the caller is, by that definition
	Client    string // address
	Method    string // of an HTTP request
	Path      string
	Route     string // the channel's pattern of paths
	Handed    bool   // other nodes were asked to do it: what they did is in exchanges of their own
	Service   string // that was called first; empty: none was
	Version   string // hash of its code
	Resent    string // cid of the message that this one repeats

	Identity    string // of the message that a resend repeats; the same for all its attempts
	Retrying    bool   // the attempt failed, and its source will deliver the message again
	DeadLetter  string // key of the dead letter that this attempt led to
	Redelivered bool   // its source has delivered the message before
	Call        any    // the root *service.Call, from which a sink copies what a resend needs; may be nil

	Correction *Correction // set if an operator edited the input of this resend
	Targets    []Target    // see [Exchange.SetTargets]

	Status  int // of the answer
	Fault   Fault
	Took    time.Duration // 0 until it has ended, unless whoever began it says more exactly
	In, Out int64         // bytes

	// Input is what the service was called with, Output what it answered: JSON. Without a
	// call Input is the body as it came, of InputType.
	Input, Output         []byte
	InputType, OutputType string // empty: JSON

	policy          Policy // nil if no sink has one
	keys            Keys
	inputRead       bool // keys has those that the channel declares
	sampling        Sampling
	samplingDecided bool

	spans   []Span
	missing int
	room    *[8]Span // for the spans of most messages
}

var details = sync.Pool{New: func() any { return &Details{room: new([8]Span)} }}

// end has nothing more noted; false when the exchange had ended.
func (e *Exchange) end() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended {
		return false
	}
	if e.Took == 0 {
		e.Took = time.Since(e.At)
	}
	e.ended = true
	return true
}

// leave gives the memory of the details back.
func (e *Exchange) leave() {
	e.mu.Lock()
	defer e.mu.Unlock()
	d := e.Details
	clear(d.room[:min(len(d.spans), len(d.room))])
	*d = Details{room: d.room}
	details.Put(d)
	e.Details = nil
}

// shortWait is a wait that nobody notices.
const shortWait = 100 * time.Microsecond

// mostSpans is how many spans of one exchange are noted; a service may call others in a loop.
const mostSpans = 500

// Begin notes that something begins within parent, and returns its number for [Exchange.End].
func (e *Exchange) Begin(parent int, kind Kind, name string) int {
	if e == nil {
		return Root
	}
	return e.begin(time.Since(e.At), parent, kind, what{name: name})
}

// BeginAt is Begin for who knows when it began.
func (e *Exchange) BeginAt(parent int, at time.Time, kind Kind) int {
	if e == nil {
		return Root
	}
	return e.begin(at.Sub(e.At), parent, kind, what{})
}

// BeginService is Begin for the call of a service, which began just now, at a time; version is
// the hash of its code.
func (e *Exchange) BeginService(parent int, at time.Time, name, version string) int {
	if e == nil {
		return Root
	}
	return e.begin(at.Sub(e.At), parent, Service, what{name: name, version: version})
}

// BeginOperation is Begin for an operation of a connection.
func (e *Exchange) BeginOperation(parent int, connection, operation string) int {
	if e == nil {
		return Root
	}
	return e.begin(time.Since(e.At), parent, Outgoing, what{name: connection, operation: operation})
}

// what a span is about, as [Span] has it.
type what struct{ name, version, operation string }

func (e *Exchange) begin(now time.Duration, parent int, kind Kind, of what) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended {
		return Root
	}
	n := len(e.spans)
	if n == mostSpans {
		e.missing++
		return Root
	}
	if n < cap(e.spans) { // whose room is empty
		e.spans = e.spans[:n+1]
	} else {
		e.spans = append(e.spans, Span{})
	}
	s := &e.spans[n]
	s.Parent, s.Kind, s.Name, s.Version, s.Operation, s.Began = parent, kind, of.name, of.version, of.operation, now
	return n
}

// Waited notes that the message has just waited so long for its turn within parent. What is
// not worth to be told is left out.
func (e *Exchange) Waited(parent int, name string, d time.Duration) {
	if e == nil || d < shortWait {
		return
	}
	if span := e.Begin(parent, Queue, name); span != Root {
		e.mu.Lock()
		defer e.mu.Unlock()
		if !e.ended {
			s := &e.spans[span]
			s.Began, s.Took = max(0, s.Began-d), d
		}
	}
}

// End notes that a span has ended, and how.
func (e *Exchange) End(span int, f Fault) {
	if e != nil && span != Root {
		e.endAfter(span, time.Since(e.At), f)
	}
}

// EndAt is End for who knows when it ended.
func (e *Exchange) EndAt(span int, at time.Time, f Fault) {
	if e != nil && span != Root {
		e.endAfter(span, at.Sub(e.At), f)
	}
}

func (e *Exchange) endAfter(span int, now time.Duration, f Fault) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended { // a call that nobody waited for
		return
	}
	s := &e.spans[span]
	s.Took, s.Fault = now-s.Began, f
}

// Origin returns a fault with the place where it began: that of the last span that failed of
// the same, for a fault that a service does not catch is that of its caller, too.
func (e *Exchange) Origin(f Fault) Fault {
	if e == nil || f.Code == "" {
		return f
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ended {
		return f
	}
	for i := len(e.spans) - 1; i >= 0; i-- {
		if s := &e.spans[i].Fault; s.Place != "" && s.Code == f.Code && s.Message == f.Message {
			f.Place = s.Place
			break
		}
	}
	return f
}

// FailedWith returns the connection of the first operation whose fault has a cause, or "".
func (e *Exchange) FailedWith(cause string) (connection string) {
	if e == nil {
		return ""
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Details == nil {
		return ""
	}
	for i := range e.spans {
		if e.spans[i].Fault.Cause.Is(cause) {
			return e.spans[i].Name
		}
	}
	return ""
}

// Spans returns what was noted, in the order of its beginning, and how many spans more there
// were than are noted. It is for sinks, and ends with their call.
func (e *Exchange) Spans() (noted []Span, missing int) {
	if e == nil {
		return nil, 0
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.Details == nil {
		return nil, 0
	}
	return e.spans, e.missing
}
