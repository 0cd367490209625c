package service

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/trace"
)

// Spec describes a service: what every caller, form and document is made from.
type Spec struct {
	Name    string          // unique in the cluster
	Doc     string          // one sentence for people
	Input   json.RawMessage // JSON Schema 2020-12; nil takes any JSON
	Output  json.RawMessage // JSON Schema 2020-12; nil promises nothing
	Timeout time.Duration   // longest time of a call; 0 means the node's default
	Floats  bool            // numbers are 64-bit floats in its code: longer ones are refused where Input wants a number

	// Unparsed marks a service that parses and validates its own input and output. Its schemas are
	// only descriptive, and HTTP channels pass it the body as described by [Unparsed].
	Unparsed bool

	// Options marks a service that handles the HTTP method OPTIONS. Channels without CORS settings
	// pass such requests to it instead of responding themselves.
	Options bool

	// API is set if the service builds its own HTTP responses. Input and Output are then nil.
	API *API `json:",omitempty"`

	// Workflow is set if calling the service starts a run of a workflow.
	Workflow *WorkflowSpec `json:",omitempty"`
}

// WorkflowSpec holds the settings that a workflow declares.
type WorkflowSpec struct {
	Concurrency int // how many of its runs execute at a time on one node; 0 means the default

	Signals *SignalSchemas `json:",omitempty"` // nil unless it declares its signals
}

// Service is named code that answers a request. Handle may be called by any
// number of goroutines at a time.
type Service interface {
	Spec() Spec
	// Handle answers one call with JSON. ctx carries the deadline and ends with
	// the caller. An error that is not an [*Error] is told to the caller as
	// "internal" without its text.
	Handle(ctx context.Context, c *Call) ([]byte, error)
}

// Module is one version of a package, loaded by an engine.
type Module interface {
	Package() string     // name of the package
	Hash() string        // content address; empty for code compiled into the node
	Engine() string      // "go", "typescript", "python"
	Services() []Service // the same ones each time
	// Close frees the module. It is called once, when no call can reach it any more.
	Close()
}

// HTTPInfo is what a service may know of the HTTP request behind a call.
type HTTPInfo struct {
	Method  string
	Path    string              // as received, decoded
	Pattern string              // the channel's path pattern
	Params  map[string]string   // path parameters, decoded
	Query   map[string][]string // decoded
	Header  http.Header         // without credentials
	Remote  string              // client address without port

	Unparsed *Unparsed `json:",omitempty"` // nil unless the service has [Spec.Unparsed]
	SOAP     *SOAPInfo `json:",omitempty"` // nil unless the channel has body=soap
}

// Job is the run of a job behind a call.
type Job struct {
	Name    string    `json:"name"`
	Run     string    `json:"run"` // the same in each attempt: the key by which to know work that was done before
	Planned time.Time `json:"planned"`
	Origin  string    `json:"origin"`  // "schedule", "backfill", "hand" or "job"
	Attempt int       `json:"attempt"` // from 1
}

// Reply lets a service set what the channel's answer looks like beyond its JSON.
type Reply struct {
	Status      int         // 0 means the channel's default
	Header      http.Header // added to the answer
	ContentType string      // with Raw: its type
	Raw         []byte      // sent as it is in place of the JSON; nil means the JSON
	Blob        *Blob       // streamed instead of the JSON; see [Call.SendBlob]. Only a caller that set [Call.Blobs] gets it
	Expected    bool        // the status is an ordinary result, so the message is done even if it is 400 or above
}

// User says who calls: the security definition that matched and the name it gave.
type User struct {
	Security string         `json:"security"`         // name of the definition
	Name     string         `json:"name"`             // the user, as the definition tells it
	Claims   map[string]any `json:"claims,omitempty"` // of a JWT
}

// Call is one request to one service. A Call belongs to the goroutine that
// handles it.
type Call struct {
	CID     string    // correlation id, the same for the whole tree of calls
	Service string    // name of the service called
	Channel string    // what called: "http", "scheduler", "admin", "invoke", "test", …
	User    *User     // who called; nil when nobody signed in
	Input   []byte    // JSON, already validated against the service's schema
	HTTP    *HTTPInfo // nil unless an HTTP channel called
	Message *Message  // nil unless a channel called that takes messages from a connection
	Job     *Job      // nil unless the scheduler called
	Reply   Reply     // set by the service, read by the channel

	// RepeatID is the same in all attempts of a root call that has no Message or Job. For a resend, it is
	// the original's correlation ID.
	RepeatID string

	// Identity is set only on a root call; see [Call.RequestID].
	Identity Identity

	// Deadline is when a root call must have ended at the latest; zero leaves it to
	// the service's own timeout, or the node's usual one, which a Job does not have. It
	// saves the caller a context of its own.
	Deadline time.Time

	// External marks a topic's message that an API client has published. It never counts as a message
	// that the node has built, so no undeclared field is omitted from it.
	External bool

	// OnlyReplies is set by a service whose only purpose is its response. A resend would reach no caller, so a failure
	// is left to the sender.
	OnlyReplies bool

	// Listed marks a root call that is part of a [Task] of its caller, so the invoker adds none.
	Listed bool

	// Exchange notes what the call does. Who leaves it nil has one begun for a root call.
	Exchange *trace.Exchange

	// Blobs holds the blobs of the root call; it is never nil while a service runs. A caller
	// that passes blobs in, or reads one from the reply, sets it from [Invoker.NewBlobs] and
	// closes it. Otherwise the invoker does both.
	Blobs *Blobs

	inv   *Invoker
	table *table
	depth int
	span  int // of this call in its exchange; before it runs, that of its caller
	begun bool
	root  *Call
	task  Task // only of a root call

	failure *Error

	parent *Call
	endsMu sync.Mutex
	ends   []func()
	checks []func() error

	confidential atomic.Bool

	inherited []trace.Key // business keys of the call that detached this one

	withLayout []byte // the input as it was sent, if its type lacks the layout of HL7 messages

	built func() []string // the messages in Input; nil unless this is a root call whose input the node has built

	bodyMissing bool // the service named a body for its reply, but the value was undefined

	effects atomic.Pointer[effects] // nil unless this call or a calling one watches them
	outages outages                 // only of a root call

	guard atomic.Pointer[func() error] // see [Call.Guard]

	writes  atomic.Pointer[deviceWrites]   // only of a root call; nil before its first write
	tracker atomic.Pointer[func() Tracker] // only of a root call; nil until it is needed
}

// Root returns the call that began the tree of calls; it is the same one for all of them.
func (c *Call) Root() *Call { return c.root }

// AtEnd has f called when the call ends, however it does, before its caller has the answer.
// What was added last comes first. It is safe for concurrent use.
func (c *Call) AtEnd(f func()) {
	c.endsMu.Lock()
	defer c.endsMu.Unlock()
	c.ends = append(c.ends, f)
}

// CheckAtReturn has check called if the service returns without an error, before the functions of
// [Call.AtEnd]. An error of check fails the call. It is safe for concurrent use.
func (c *Call) CheckAtReturn(check func() error) {
	c.endsMu.Lock()
	defer c.endsMu.Unlock()
	c.checks = append(c.checks, check)
}

func (c *Call) runChecks() *Error {
	c.endsMu.Lock()
	checks := c.checks
	c.endsMu.Unlock()
	for _, check := range checks {
		if err := check(); err != nil {
			return AsError(err)
		}
	}
	return nil
}

func (c *Call) end() {
	c.endsMu.Lock()
	ends := c.ends
	c.ends, c.checks = nil, nil
	c.endsMu.Unlock()
	for _, f := range slices.Backward(ends) {
		f()
	}
}

// Parent returns the call that invoked this one, or nil for a root call.
func (c *Call) Parent() *Call { return c.parent }

// Begun reports whether the service was called; else the call was refused before.
func (c *Call) Begun() bool { return c.begun }

// Failure returns the service's error, or nil. It is set before the functions of [Call.AtEnd] run.
func (c *Call) Failure() *Error { return c.failure }

// Nested reports whether another service made the call. Engines admit only root
// calls through their limits, so that a tree of calls cannot wait for itself.
func (c *Call) Nested() bool { return c.depth > 0 }

// Version returns the content hash of the code that runs the call; empty for code that is
// compiled in, and for a call that was not made.
func (c *Call) Version() string {
	if c.table == nil {
		return ""
	}
	if e, ok := c.table.services[c.Service]; ok {
		return e.module.Hash()
	}
	return ""
}

// BeginOperation notes that an operation of a connection begins within the call, and returns
// its span in the exchange.
func (c *Call) BeginOperation(connection, operation string) int {
	return c.Exchange.BeginOperation(c.span, connection, operation)
}

// Waited notes that the call has just waited so long for something.
func (c *Call) Waited(what string, d time.Duration) { c.Exchange.Waited(c.span, what, d) }

// Invoke calls another service in the same table of versions and with the rest
// of this call's deadline. input is JSON; nil means null.
func (c *Call) Invoke(ctx context.Context, name string, input []byte) ([]byte, error) {
	return c.inv.nested(ctx, c, name, input)
}

// Host runs one host operation for the service. args is one JSON object; the
// result is JSON. Its errors are [*Error].
func (c *Call) Host(ctx context.Context, op string, args []byte) ([]byte, error) {
	return c.inv.host.run(ctx, c, op, args)
}
