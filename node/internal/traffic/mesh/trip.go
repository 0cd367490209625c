package mesh

import (
	"cmp"
	"net"
	"net/http"

	"signalbox.internal/lb"
	"signalbox.internal/node/trace"
)

// Trips returns what notes the way of requests to other nodes, for [lb.Config].
func Trips(tracer *trace.Tracer) func(*http.Request, *lb.Record) lb.Trip {
	return func(r *http.Request, rec *lb.Record) lb.Trip {
		e := tracer.Begin(r.Header.Get("X-Correlation-ID"), rec.Began)
		if e == nil {
			return nil
		}
		e.Follow(r.Header)
		client, _, _ := net.SplitHostPort(r.RemoteAddr)
		e.Transport, e.Client, e.Method, e.Path, e.Handed = "http", cmp.Or(client, r.RemoteAddr), r.Method, r.URL.Path, true
		e.Waited(trace.Root, "", rec.Queue)
		return &trip{tracer: tracer, exchange: e, span: trace.Root}
	}
}

// trip is the way of one request; each node that is asked is a span.
type trip struct {
	tracer   *trace.Tracer
	exchange *trace.Exchange
	span     int // of the node that is asked now
	failed   int // nodes that had failed the request before
}

// To implements [lb.Trip].
func (t *trip) To(rec *lb.Record, h http.Header) {
	t.leave(rec, trace.Fault{Status: http.StatusServiceUnavailable, Code: "not_taken", Message: "the node did not accept the request"})
	t.span, t.failed = trace.Root, len(rec.Failed)
	if !rec.Local {
		t.span = t.exchange.Begin(trace.Root, trace.Hop, rec.Backend)
	}
	t.exchange.Lead(t.span, h)
}

// leave ends the span of the node that was asked last; otherwise is how, if it did not fail.
func (t *trip) leave(rec *lb.Record, otherwise trace.Fault) {
	if len(rec.Failed) > t.failed {
		otherwise = trace.Fault{Status: http.StatusBadGateway, Code: "node_failed", Message: rec.Failed[len(rec.Failed)-1].Error}
	}
	t.exchange.End(t.span, otherwise)
}

// End implements [lb.Trip].
func (t *trip) End(rec *lb.Record) {
	e := t.exchange
	fault := trace.Fault{}
	if rec.End != lb.EndDone {
		fault = trace.Fault{Status: rec.Status, Code: rec.End, Message: "the response was not completed"}
	}
	t.leave(rec, fault)
	e.Status, e.Fault, e.In, e.Out = rec.Status, fault, rec.In, rec.Out
	t.tracer.End(e)
}
