package otlp

import (
	"bytes"
	"compress/gzip"
	"strconv"
	"strings"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	traces "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"signalbox.internal/node/trace"
)

// OTLP span flags that are added to the trace flags. flagIsRemote says that the parent span is in
// another process, and flagHasIsRemote says that the value of flagIsRemote is known.
const (
	flagHasIsRemote = uint32(traces.SpanFlags_SPAN_FLAGS_CONTEXT_HAS_IS_REMOTE_MASK)
	flagIsRemote    = uint32(traces.SpanFlags_SPAN_FLAGS_CONTEXT_IS_REMOTE_MASK)
)

// encode returns the gzipped body of an export request.
func (x *Exporter) encode(records []*record) []byte {
	var spans []*traces.Span
	for _, n := range records {
		spans = n.appendTo(spans)
	}
	// TracesData has the same encoding as ExportTraceServiceRequest, whose package imports gRPC.
	text, err := proto.Marshal(&traces.TracesData{ResourceSpans: []*traces.ResourceSpans{{
		Resource: &resource.Resource{Attributes: attributes([][2]string{
			{"service.name", "signalbox"}, {"service.namespace", x.cfg.Cluster}, {"service.instance.id", x.cfg.Node}, {"service.version", x.cfg.Version},
		})},
		ScopeSpans: []*traces.ScopeSpans{{Scope: &common.InstrumentationScope{Name: "signalbox", Version: x.cfg.Version}, Spans: spans}},
	}}})
	if err != nil {
		x.log.Error("cannot encode traces", "error", err) // only for invalid UTF-8, which truncate and attributes prevent
	}
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed) // the level is valid
	_, _ = w.Write(text)                              // writes to memory
	_ = w.Close()
	return out.Bytes()
}

// appendTo appends the exchange's root span and its children to spans.
func (r *record) appendTo(spans []*traces.Span) []*traces.Span {
	kind := traces.Span_SPAN_KIND_INTERNAL
	switch r.transport {
	case "http":
		kind = traces.Span_SPAN_KIND_SERVER
	case "scheduler", "admin", "test":
	default:
		kind = traces.Span_SPAN_KIND_CONSUMER
	}
	root := r.newSpan(r.rootID, r.callerID, kind, &trace.Span{Name: r.name, Took: r.took, Fault: r.fault})
	if r.callerID != ([8]byte{}) {
		root.Flags |= flagIsRemote
	}
	root.Attributes = append(root.Attributes, attributes(r.attrs)...)
	if r.transport == "http" && r.status != 0 {
		root.Attributes = append(root.Attributes, intAttribute("http.response.status_code", r.status))
	}
	if root.Status == nil && isServerError(r.status, r.fault) {
		root.Status = &traces.Status{Code: traces.Status_STATUS_CODE_ERROR}
	}
	if r.droppedSpans > 0 {
		root.Attributes = append(root.Attributes, intAttribute("signalbox.spans_missing", r.droppedSpans))
	}
	spans = append(spans, root)
	for i := range r.spans {
		s := &r.spans[i]
		parent := r.rootID
		if s.Parent != trace.Root {
			parent = r.spanIDs[s.Parent]
		}
		if s.Took == 0 { // it outlived the exchange
			s.Took = r.took - s.Began
		}
		kind := traces.Span_SPAN_KIND_INTERNAL
		if s.Kind == trace.Outgoing || s.Kind == trace.Hop {
			kind = traces.Span_SPAN_KIND_CLIENT
		}
		peer := clientAttributes(s)
		s.Name = strings.TrimSpace(namePrefixes[s.Kind] + s.Operation + " " + s.Name)
		one := r.newSpan(r.spanIDs[i], parent, kind, s)
		one.Attributes = append(one.Attributes, attributes([][2]string{{"signalbox.service.version", s.Version}})...)
		one.Attributes = append(one.Attributes, peer...)
		spans = append(spans, one)
	}
	return spans
}

// namePrefixes holds the text that starts the name of an exported span, for the kinds of spans whose
// own name does not say what they do.
var namePrefixes = map[trace.Kind]string{
	trace.Queue: "wait for a place", trace.Security: "check who calls", trace.Input: "read the input", trace.Service: "service", trace.Hop: "hand on to",
}

// newSpan converts src, one span of the recorded exchange, to an OTLP span.
func (r *record) newSpan(id, parent [8]byte, kind traces.Span_SpanKind, src *trace.Span) *traces.Span {
	start, f := r.start.Add(src.Began), src.Fault
	s := &traces.Span{
		TraceId: r.traceID[:], SpanId: id[:], Flags: uint32(r.flags) | flagHasIsRemote, TraceState: r.traceState, Name: validUTF8(src.Name), Kind: kind,
		StartTimeUnixNano: uint64(start.UnixNano()), EndTimeUnixNano: uint64(start.Add(max(0, src.Took)).UnixNano()),
	}
	if parent != ([8]byte{}) {
		s.ParentSpanId = parent[:]
	}
	if f.Code == "" {
		return s
	}
	file, line, _ := strings.Cut(f.Place, ":")
	s.Attributes = attributes([][2]string{{"error.type", f.Code}, {"code.file.path", file}})
	if at, err := strconv.Atoi(line); err == nil {
		s.Attributes = append(s.Attributes, intAttribute("code.line.number", at))
	}
	if f.Status >= 500 || kind == traces.Span_SPAN_KIND_CLIENT { // otherwise it is the caller's error
		s.Status = &traces.Status{Code: traces.Status_STATUS_CODE_ERROR, Message: validUTF8(f.Message)}
	}
	return s
}

// attributes converts key-value pairs to attributes, omitting empty values.
func attributes(pairs [][2]string) []*common.KeyValue {
	var all []*common.KeyValue
	for _, t := range pairs {
		if t[1] != "" {
			all = append(all, &common.KeyValue{Key: t[0], Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: validUTF8(t[1])}}})
		}
	}
	return all
}

func intAttribute(key string, value int) *common.KeyValue {
	return &common.KeyValue{Key: key, Value: &common.AnyValue{Value: &common.AnyValue_IntValue{IntValue: int64(value)}}}
}

// validUTF8 replaces invalid UTF-8, which protocol buffers reject.
func validUTF8(text string) string { return strings.ToValidUTF8(text, "�") }
