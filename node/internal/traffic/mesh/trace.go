package mesh

import (
	"cmp"
	"net"
	"net/http"

	"signalbox.internal/lb"
	"signalbox.internal/node/trace"
)

// TraceHook returns the function for [lb.Config] that starts tracing a forwarded request. Its result, an
// [lb.Trip], observes each delivery attempt, and is nil if the request is not traced. passSampling
// writes the message log's sampling decision to the request.
func TraceHook(tracer *trace.Tracer, passSampling func(*trace.Exchange, *http.Request)) func(*http.Request, *lb.Record) lb.Trip {
	return func(r *http.Request, rec *lb.Record) lb.Trip {
		e := tracer.Begin(r.Header.Get("X-Correlation-ID"), rec.Began)
		if e == nil {
			return nil
		}
		e.Follow(r.Header)
		client, _, _ := net.SplitHostPort(r.RemoteAddr)
		e.Transport, e.Client, e.Method, e.Path, e.Handed = "http", cmp.Or(client, r.RemoteAddr), r.Method, r.URL.Path, true
		passSampling(e, r)
		e.Waited(trace.Root, "", rec.Queue)
		return &forwardTrace{tracer: tracer, exchange: e, span: trace.Root}
	}
}

// forwardTrace traces one forwarded request, with a span for each node that is tried. It implements the
// balancer's tracing hook, [lb.Trip].
type forwardTrace struct {
	tracer   *trace.Tracer
	exchange *trace.Exchange
	span     int // of the current node
	failed   int // number of nodes that failed before it
}

// To is called by the balancer before each attempt to deliver the request. It ends the previous node's
// span, starts one if the next node is remote, and writes the trace context to h.
func (t *forwardTrace) To(rec *lb.Record, h http.Header) {
	t.endSpan(rec, trace.Fault{Status: http.StatusServiceUnavailable, Code: "not_taken", Message: "the node did not accept the request"})
	t.span, t.failed = trace.Root, len(rec.Failed)
	if !rec.Local {
		t.span = t.exchange.Begin(trace.Root, trace.Hop, rec.Backend)
	}
	t.exchange.Lead(t.span, h)
}

// endSpan ends the trace span of the node that was tried last. The span gets that node's error if the
// node failed, and the error in fallback otherwise.
func (t *forwardTrace) endSpan(rec *lb.Record, fallback trace.Fault) {
	if len(rec.Failed) > t.failed {
		fallback = trace.Fault{Status: http.StatusBadGateway, Code: "node_failed", Message: rec.Failed[len(rec.Failed)-1].Error}
	}
	t.exchange.End(t.span, fallback)
}

// End completes the trace. The balancer calls it when the request has finished.
func (t *forwardTrace) End(rec *lb.Record) {
	e := t.exchange
	fault := trace.Fault{}
	if rec.End != lb.EndDone {
		fault = trace.Fault{Status: rec.Status, Code: rec.End, Message: "the response was not completed"}
	}
	t.endSpan(rec, fault)
	e.Status, e.Fault, e.In, e.Out = rec.Status, fault, rec.In, rec.Out
	t.tracer.End(e)
}
