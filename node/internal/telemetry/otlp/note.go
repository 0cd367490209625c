package otlp

import (
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/trace"
)

// longest is how much is told of a text that others chose, in bytes.
const longest = 2 << 10

// note is what is told of an exchange.
type note struct {
	id           [16]byte
	span, caller [8]byte
	flags        byte
	state        string
	at           time.Time
	took         time.Duration
	status       int
	fault        trace.Fault
	kind, name   string
	texts        [][2]string // attributes
	missing      int
	spans        []trace.Span
	ids          [][8]byte // of the spans
}

// size is how many spans it becomes.
func (n *note) size() int { return 1 + len(n.spans) }

// noteOf keeps of an exchange that ends what the collector is told.
func noteOf(e *trace.Exchange) *note {
	spans, missing := e.Spans()
	n := &note{
		id: e.ID, span: e.Span, caller: e.Caller, flags: e.Flags, state: e.State, at: e.At, took: e.Took, status: e.Status, fault: e.Fault,
		kind: e.Transport, name: nameOf(e), missing: missing, spans: slices.Clone(spans), ids: make([][8]byte, len(spans)),
		texts: [][2]string{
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
		n.ids[i] = e.SpanID(i)
		n.spans[i].Fault = short(spans[i].Fault)
	}
	n.fault = short(n.fault)
	for i := range n.texts {
		n.texts[i][1] = cut(n.texts[i][1])
	}
	return n
}

// nameOf returns what spans of the same sort are grouped by.
func nameOf(e *trace.Exchange) string {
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

func short(f trace.Fault) trace.Fault {
	f.Message = cut(f.Message)
	return f
}

// cut returns the beginning of a long text, which is not kept whole for it.
func cut(text string) string {
	if len(text) <= longest {
		return text
	}
	return strings.ToValidUTF8(text[:longest], "") + "…"
}
