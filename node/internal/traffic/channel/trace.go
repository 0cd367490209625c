package channel

import (
	"cmp"
	"net/http"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// beginTrace starts tracing request r of a channel, using e as storage for the trace. It returns nil if the
// request is not traced.
func (m *Manager) beginTrace(e *trace.Exchange, channel string, w http.ResponseWriter, r *http.Request, start time.Time) *trace.Exchange {
	cid := ""
	if v := r.Header[cidHeader]; len(v) > 0 {
		cid = v[0]
	}
	waited := time.Duration(0)
	if b, ok := w.(interface{ Queued() time.Duration }); ok { // implemented by the balancer's writer
		waited = b.Queued()
	}
	e = m.tracer.BeginIn(e, cid, start.Add(-waited))
	if e != nil {
		e.Waited(trace.Root, "", waited)
		e.Transport, e.Channel, e.Client, e.Method, e.Path = "http", channel, hostOf(r.RemoteAddr), r.Method, r.URL.Path
		e.Follow(r.Header)
		followSampling(e, w, r)
	}
	return e
}

// readInput builds the service's input from the request. If the request has a body, this step gets
// its own trace span.
func (x *exchange) readInput() *problem.Doc {
	x.startCapture()
	if !hasBody(x.r) {
		return x.input()
	}
	span := x.noted.BeginAt(trace.Root, x.admitted, trace.Input)
	p := x.input()
	x.noted.End(span, traceErrorOf(p))
	return p
}

// rejectUnrouted traces and rejects a request that matches no channel.
func (m *Manager) rejectUnrouted(w http.ResponseWriter, r *http.Request, p *problem.Doc) {
	if e := m.beginTrace(new(trace.Exchange), "", w, r, m.now()); e != nil {
		e.Status, e.Fault = p.Status, traceErrorOf(p)
		defer m.tracer.End(e)
	}
	m.refuse(w, r, p)
}

// endTrace completes the trace of a request that ended at now.
func (x *exchange) endTrace(now time.Time) {
	e := x.noted
	if e == nil {
		return
	}
	e.Route, e.Call = x.e.spec.Path, &x.call
	e.Security, e.User, e.Status = x.user.Security, x.user.Name, x.status
	e.In, e.Out, e.Took = x.in, x.out, now.Sub(e.At)
	x.m.tracer.End(e)
}

// traceBody adds a request body that could not be decoded to the trace, so that an operator can resend the
// request from the message log.
func (x *exchange) traceBody(body []byte) {
	if x.e.spec.Upgrade != odb.UpgradeWebSocket { // a WebSocket message has a generated correlation ID, and only the handshake's headers
		x.identify()
	}
	if x.noted != nil {
		x.noted.Input, x.noted.InputType = body, cmp.Or(x.r.Header.Get("Content-Type"), "application/octet-stream")
	}
}

// traceError records in the trace why the request failed, for operators. It does not replace a cause
// that is already recorded, such as the service's own error, because the first cause is the most
// specific.
func (x *exchange) traceError(p *problem.Doc, cause string) {
	if x.noted != nil && x.noted.Fault.Code == "" {
		x.noted.Fault = trace.Fault{Status: p.Status, Code: p.Code, Message: cause}
	}
}

// traceErrorOf converts a problem document, which can be nil, to the error that is recorded in a trace.
func traceErrorOf(p *problem.Doc) trace.Fault {
	if p == nil {
		return trace.Fault{}
	}
	return trace.Fault{Status: p.Status, Code: p.Code, Message: p.Detail}
}
