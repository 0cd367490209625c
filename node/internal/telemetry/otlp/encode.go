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

// Flags of a span beside those of its trace: whether its parent is in another process is
// known, and that it is.
const (
	knowsRemote = uint32(traces.SpanFlags_SPAN_FLAGS_CONTEXT_HAS_IS_REMOTE_MASK)
	remote      = uint32(traces.SpanFlags_SPAN_FLAGS_CONTEXT_IS_REMOTE_MASK)
)

// encode writes the body of a call.
func (x *Exporter) encode(notes []*note) []byte {
	var spans []*traces.Span
	for _, n := range notes {
		spans = n.appendTo(spans)
	}
	// An ExportTraceServiceRequest has the form of TracesData; its own package brings gRPC.
	text, err := proto.Marshal(&traces.TracesData{ResourceSpans: []*traces.ResourceSpans{{
		Resource: &resource.Resource{Attributes: attributes([][2]string{
			{"service.name", "signalbox"}, {"service.namespace", x.cfg.Cluster}, {"service.instance.id", x.cfg.Node}, {"service.version", x.cfg.Version},
		})},
		ScopeSpans: []*traces.ScopeSpans{{Scope: &common.InstrumentationScope{Name: "signalbox", Version: x.cfg.Version}, Spans: spans}},
	}}})
	if err != nil {
		x.log.Error("cannot encode traces", "error", err) // of text that is not UTF-8, which cut and attributes prevent
	}
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed) // the level is one
	_, _ = w.Write(text)                              // into memory
	_ = w.Close()
	return out.Bytes()
}

// appendTo adds the span of the exchange and those within it.
func (n *note) appendTo(spans []*traces.Span) []*traces.Span {
	kind := traces.Span_SPAN_KIND_INTERNAL
	switch n.kind {
	case "http":
		kind = traces.Span_SPAN_KIND_SERVER
	case "scheduler", "admin", "test":
	default:
		kind = traces.Span_SPAN_KIND_CONSUMER
	}
	own := n.newSpan(n.span, n.caller, kind, &trace.Span{Name: n.name, Took: n.took, Fault: n.fault})
	if n.caller != ([8]byte{}) {
		own.Flags |= remote
	}
	own.Attributes = append(own.Attributes, attributes(n.texts)...)
	if n.kind == "http" && n.status != 0 {
		own.Attributes = append(own.Attributes, number("http.response.status_code", n.status))
	}
	if own.Status == nil && failed(n.status, n.fault) {
		own.Status = &traces.Status{Code: traces.Status_STATUS_CODE_ERROR}
	}
	if n.missing > 0 {
		own.Attributes = append(own.Attributes, number("signalbox.spans_missing", n.missing))
	}
	spans = append(spans, own)
	for i := range n.spans {
		s := &n.spans[i]
		parent := n.span
		if s.Parent != trace.Root {
			parent = n.ids[s.Parent]
		}
		if s.Took == 0 { // nobody waited for its end
			s.Took = n.took - s.Began
		}
		kind := traces.Span_SPAN_KIND_INTERNAL
		if s.Kind == trace.Outgoing || s.Kind == trace.Hop {
			kind = traces.Span_SPAN_KIND_CLIENT
		}
		peer := clientAttributes(s)
		s.Name = strings.TrimSpace(titles[s.Kind] + s.Operation + " " + s.Name)
		one := n.newSpan(n.ids[i], parent, kind, s)
		one.Attributes = append(one.Attributes, attributes([][2]string{{"signalbox.service.version", s.Version}})...)
		one.Attributes = append(one.Attributes, peer...)
		spans = append(spans, one)
	}
	return spans
}

// titles say what is done in spans whose name does not.
var titles = map[trace.Kind]string{
	trace.Queue: "wait for a place", trace.Security: "check who calls", trace.Input: "read the input", trace.Service: "service", trace.Hop: "hand on to",
}

// newSpan writes a span of the exchange.
func (n *note) newSpan(id, parent [8]byte, kind traces.Span_SpanKind, of *trace.Span) *traces.Span {
	start, f := n.at.Add(of.Began), of.Fault
	s := &traces.Span{
		TraceId: n.id[:], SpanId: id[:], Flags: uint32(n.flags) | knowsRemote, TraceState: n.state, Name: valid(of.Name), Kind: kind,
		StartTimeUnixNano: uint64(start.UnixNano()), EndTimeUnixNano: uint64(start.Add(max(0, of.Took)).UnixNano()), //nolint:gosec // it is after 1970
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
		s.Attributes = append(s.Attributes, number("code.line.number", at))
	}
	if f.Status >= 500 || kind == traces.Span_SPAN_KIND_CLIENT { // else its caller is at fault
		s.Status = &traces.Status{Code: traces.Status_STATUS_CODE_ERROR, Message: valid(f.Message)}
	}
	return s
}

// attributes writes texts; empty ones are left out.
func attributes(texts [][2]string) []*common.KeyValue {
	var all []*common.KeyValue
	for _, t := range texts {
		if t[1] != "" {
			all = append(all, &common.KeyValue{Key: t[0], Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: valid(t[1])}}})
		}
	}
	return all
}

func number(key string, value int) *common.KeyValue {
	return &common.KeyValue{Key: key, Value: &common.AnyValue{Value: &common.AnyValue_IntValue{IntValue: int64(value)}}}
}

// valid returns a text as protocol buffers take it.
func valid(text string) string { return strings.ToValidUTF8(text, "�") }
