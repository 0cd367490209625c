package lb

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"time"

	"signalbox.internal/lb/upstream"
)

// Record describes one request and its outcome.
type Record struct {
	Began   time.Time
	Client  string // address and port
	Method  string
	Host    string
	Path    string
	Proto   string
	CID     string    // correlation ID
	Backend string    // name of the last node tried; empty if none
	Local   bool      // Backend is this node
	Status  int       // response status; 0 if none was sent
	In, Out int64     // body bytes
	Retries int       // earlier attempts, including those that could not connect
	Failed  []Failure // failures on other nodes, in order

	Queue     time.Duration // from Began until the last attempt started
	Connect   time.Duration // time to dial another node; 0 if a connection was reused
	FirstByte time.Duration // from Began until the response header
	Total     time.Duration

	// End is the outcome: "done", "cut" (the response was truncated after its header), "canceled"
	// (the client disconnected), or the code with which the request was rejected.
	End string
}

// Failure is a failed attempt on one node. Another node may have served the request.
type Failure struct {
	Node  string // node name
	Error string
}

// Values of Record.End for requests that were not rejected.
const (
	EndDone = "done" // the client received a response
	// endCanceled means that the client disconnected before the response. [refusedGone], the rejection reason
	// for a client that has disconnected, is recorded with the same value.
	endCanceled = "canceled"
	// endTruncated means that the response was aborted after it had started.
	endTruncated = "cut"
)

// Trip is a tracing hook: it observes each attempt to deliver one forwarded request. Its methods are
// called on the request's goroutine, and only while a listener is set with [Balancer.Listen].
type Trip interface {
	// To is called before each attempt. record.Backend names the attempt's target, which can be this
	// node after a remote attempt has failed. To may modify requestHeader.
	To(record *Record, requestHeader http.Header)
	// End is called when the request has finished.
	End(*Record)
}

// Listen sets the callback that receives the record of each finished request, replacing any
// previous callback. With nil, nothing is recorded and there is no overhead. The callback runs
// concurrently, on each request's goroutine, so it must be fast.
func (b *Balancer) Listen(listener func(*Record)) {
	if listener == nil {
		b.listener.Store(nil)
		return
	}
	b.listener.Store(&listener)
}

// recorder is a response writer that fills in the Record of a request.
type recorder struct {
	http.ResponseWriter
	r           *http.Request
	body        countedBody
	record      Record
	startedAt   int64 // on the balancer's clock
	balancer    *Balancer
	traceHook   Trip // tracing hook; nil unless the request was forwarded and is traced
	wroteHeader bool // the response header has been written
	listed      bool // it is in activeRequests

	// The shard's lock in activeRequests guards these, record.Backend and record.Local.
	prev, next *recorder
}

// serveRecorded serves a request and passes its record to listener.
func (b *Balancer) serveRecorded(w http.ResponseWriter, r *http.Request, listener func(*Record)) {
	now := time.Now()
	rec := &recorder{ResponseWriter: w, r: r, startedAt: int64(now.Sub(b.epoch)), balancer: b}
	record := &rec.record
	record.Began, record.Method, record.Host, record.Path, record.Proto = now, r.Method, r.Host, r.URL.Path, r.Proto
	if r.Body != nil && r.Body != http.NoBody {
		rec.body = countedBody{ReadCloser: r.Body, n: &rec.record.In}
		r.Body = &rec.body
	}
	completed := false
	defer func() {
		b.running.remove(rec)
		rec.finish(completed)
		if rec.traceHook != nil {
			rec.traceHook.End(&rec.record)
		}
		listener(&rec.record)
	}()
	b.serve(rec, r)
	completed = true
}

// finish fills in the rest of the record. completed is false if the handler did not return
// normally, which truncates the response.
func (rec *recorder) finish(completed bool) {
	if !rec.listed { // activeRequests.add has already recorded the client
		rec.recordClient()
	}
	record := &rec.record
	record.Total = time.Duration(rec.balancer.clock() - rec.startedAt)
	switch {
	case record.End != "":
	case rec.r.Context().Err() != nil:
		record.End = endCanceled
	case !completed:
		record.End = endTruncated
	default:
		rec.recordStatus(http.StatusOK) // the handler may have written nothing
		record.End = EndDone
	}
}

// recordClient records the client address and correlation ID.
func (rec *recorder) recordClient() {
	rec.record.Client = rec.r.RemoteAddr
	if cid := rec.r.Header[cidHeader]; len(cid) > 0 {
		rec.record.CID = cid[0]
	}
}

// recordStatus records the response status and the time to first byte. It ignores repeated calls
// and 1xx statuses other than 101.
func (rec *recorder) recordStatus(status int) {
	if rec.wroteHeader || status < 200 && status != http.StatusSwitchingProtocols {
		return
	}
	rec.wroteHeader = true
	rec.record.Status, rec.record.FirstByte = status, time.Duration(rec.balancer.clock()-rec.startedAt)
}

// recordBackend records the backend of a new attempt.
func (b *Balancer) recordBackend(rec *recorder, be *Backend, now int64) {
	mu, _ := b.running.shard(rec)
	mu.Lock()
	defer mu.Unlock()
	record := &rec.record
	if record.Backend != "" {
		record.Retries++
	}
	record.Backend, record.Local, record.Queue = be.Name(), be == b.local, time.Duration(now-rec.startedAt)
}

// Queued returns how long the request waited before it reached the handler. A local handler can call it on its
// response writer, but only while a callback is set with [Balancer.Listen].
func (rec *recorder) Queued() time.Duration { return rec.record.Queue }

// notifyTraceHook reports a new delivery attempt to the request's tracing hook. It creates the hook at
// the first attempt on a remote node.
func (rec *recorder) notifyTraceHook(b *Balancer) {
	if !rec.record.Local && rec.traceHook == nil && b.trip != nil {
		rec.traceHook = b.trip(rec.r, &rec.record)
	}
	if rec.traceHook != nil {
		rec.traceHook.To(&rec.record, rec.r.Header)
	}
}

// recordResult records the connect time of a remote attempt, and the byte counts of a tunnel.
func (rec *recorder) recordResult(res upstream.Result) {
	rec.record.Connect = res.Connect
	if res.Status == http.StatusSwitchingProtocols {
		rec.record.In, rec.record.Out = res.In, res.Out
	}
}

// WriteHeader implements http.ResponseWriter.
func (rec *recorder) WriteHeader(status int) {
	rec.recordStatus(status)
	rec.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (rec *recorder) Write(p []byte) (int, error) {
	rec.recordStatus(http.StatusOK)
	n, err := rec.ResponseWriter.Write(p)
	rec.record.Out += int64(n)
	return n, err
}

// ReadFrom implements io.ReaderFrom, so that files are sent without an extra copy.
func (rec *recorder) ReadFrom(r io.Reader) (int64, error) {
	rec.recordStatus(http.StatusOK)
	n, err := io.Copy(rec.ResponseWriter, r)
	rec.record.Out += n
	return n, err
}

// Flush implements http.Flusher.
func (rec *recorder) Flush() {
	rec.recordStatus(http.StatusOK)
	_ = http.NewResponseController(rec.ResponseWriter).Flush() // http.Flusher cannot return an error
}

// Hijack implements http.Hijacker.
func (rec *recorder) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c, rw, err := http.NewResponseController(rec.ResponseWriter).Hijack()
	if err == nil {
		rec.recordStatus(http.StatusSwitchingProtocols)
	}
	return c, rw, err
}

// SetReadDeadline supports http.ResponseController.
func (rec *recorder) SetReadDeadline(deadline time.Time) error {
	if w, ok := rec.ResponseWriter.(interface{ SetReadDeadline(time.Time) error }); ok {
		return w.SetReadDeadline(deadline)
	}
	return http.NewResponseController(rec.ResponseWriter).SetReadDeadline(deadline)
}

// Unwrap supports http.ResponseController.
func (rec *recorder) Unwrap() http.ResponseWriter { return rec.ResponseWriter }

// countedBody counts the bytes read from a request body.
type countedBody struct {
	io.ReadCloser
	n *int64
}

// Read implements io.Reader.
func (c *countedBody) Read(p []byte) (int, error) {
	n, err := c.ReadCloser.Read(p)
	*c.n += int64(n)
	return n, err
}
