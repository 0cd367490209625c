package otlp

import (
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/trace"
	"signalbox.internal/odb/textlimit"
)

// maxTextLen is the length in bytes to which span attributes and error messages are truncated.
const maxTextLen = 2 << 10

// record is a copy of a finished exchange that is waiting for export.
type record struct {
	traceID          [16]byte
	rootID, callerID [8]byte // span IDs; callerID is zero without a remote parent
	flags            byte    // W3C trace flags
	traceState       string
	start            time.Time
	took             time.Duration
	status           int
	fault            trace.Fault
	transport, name  string
	attrs            [][2]string // key-value pairs
	droppedSpans     int         // spans that the exchange did not record
	spans            []trace.Span
	spanIDs          [][8]byte // parallel to spans
}

// spanCount returns the number of spans that the record is exported as.
func (r *record) spanCount() int { return 1 + len(r.spans) }

// newRecord copies the exported parts of a finished exchange.
func newRecord(e *trace.Exchange) *record {
	spans, droppedSpans := e.Spans()
	n := &record{
		traceID: e.ID, rootID: e.Span, callerID: e.Caller, flags: e.Flags, traceState: e.State, start: e.At, took: e.Took, status: e.Status, fault: e.Fault,
		transport: e.Transport, name: spanName(e), droppedSpans: droppedSpans, spans: slices.Clone(spans), spanIDs: make([][8]byte, len(spans)),
		attrs: [][2]string{
			{"signalbox.cid", e.CID},
			{"signalbox.transport", e.Transport},
			{"signalbox.channel", e.Channel},
			{"signalbox.source", e.Source},
			{"signalbox.service", e.Service},
			{"signalbox.service.version", e.Version},
			{"enduser.id", e.User},
			{"http.request.method", e.Method},
			{"http.route", e.Route},
			{"url.path", e.Path},
			{"client.address", e.Client},
		},
	}
	for i := range spans {
		n.spanIDs[i] = e.SpanID(i)
		n.spans[i].Fault = truncateFault(spans[i].Fault)
	}
	n.fault = truncateFault(n.fault)
	for i := range n.attrs {
		n.attrs[i][1] = textlimit.Bytes(n.attrs[i][1], maxTextLen)
	}
	return n
}

// spanName returns the root span's name, by which collectors group similar spans.
func spanName(e *trace.Exchange) string {
	switch {
	case e.Method != "":
		return strings.TrimSpace(e.Method + " " + e.Route)
	case e.Channel != "":
		return e.Transport + " " + e.Channel
	case e.Source != "":
		return e.Transport + " " + e.Source
	}
	return strings.TrimSpace(e.Transport + " " + e.Service)
}

// truncateFault shortens the message of f, the error recorded in a trace, to [maxTextLen].
func truncateFault(f trace.Fault) trace.Fault {
	f.Message = textlimit.Bytes(f.Message, maxTextLen)
	return f
}
