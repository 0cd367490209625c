package channel

import (
	"cmp"
	"net/http"
	"time"

	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/trace"
)

// begin has a request noted in e; nil when nobody wants to know.
func (m *Manager) begin(e *trace.Exchange, w http.ResponseWriter, r *http.Request, at time.Time) *trace.Exchange {
	cid := ""
	if v := r.Header[cidHeader]; len(v) > 0 {
		cid = v[0]
	}
	waited := time.Duration(0)
	if b, ok := w.(interface{ Queued() time.Duration }); ok { // the balancer's
		waited = b.Queued()
	}
	e = m.tracer.BeginIn(e, cid, at.Add(-waited))
	if e != nil {
		e.Waited(trace.Root, "", waited)
		e.Transport, e.Client, e.Method, e.Path = "http", hostOf(r.RemoteAddr), r.Method, r.URL.Path
		e.Follow(r.Header)
	}
	return e
}

// read makes the input of the request. What has no body is not worth a span.
func (x *exchange) read() *problem.Doc {
	if !hasBody(x.r) {
		return x.input()
	}
	span := x.noted.BeginAt(trace.Root, x.admitted, trace.Input)
	p := x.input()
	x.noted.End(span, faultOf(p))
	return p
}

// turnAway refuses a request that is for no channel.
func (m *Manager) turnAway(w http.ResponseWriter, r *http.Request, p *problem.Doc) {
	if e := m.begin(new(trace.Exchange), w, r, m.now()); e != nil {
		e.Status, e.Fault = p.Status, faultOf(p)
		defer m.tracer.End(e)
	}
	m.refuse(w, r, p)
}

// note says what became of the request, which has ended just now.
func (x *exchange) note(now time.Time) {
	e := x.noted
	if e == nil {
		return
	}
	e.Route, e.Call = x.e.spec.Path, &x.call
	e.Channel, e.Security, e.User, e.Status = x.e.name, x.user.Security, x.user.Name, x.status
	e.In, e.Out, e.Took = x.in, x.out, now.Sub(e.At)
	x.m.tracer.End(e)
}

// noteBody notes a body that no input could be made of, so that it can be sent again.
func (x *exchange) noteBody(body []byte) {
	if x.noted != nil {
		x.noted.Input, x.noted.InputType = body, cmp.Or(x.r.Header.Get("Content-Type"), "application/octet-stream")
	}
}

// blame notes why the request fails, for operators. What was said first, by the service's own
// error too, says most.
func (x *exchange) blame(p *problem.Doc, why string) {
	if x.noted != nil && x.noted.Fault.Code == "" {
		x.noted.Fault = trace.Fault{Status: p.Status, Code: p.Code, Message: why}
	}
}

// faultOf returns a refusal as operators see it; nil is none.
func faultOf(p *problem.Doc) trace.Fault {
	if p == nil {
		return trace.Fault{}
	}
	return trace.Fault{Status: p.Status, Code: p.Code, Message: p.Detail}
}
