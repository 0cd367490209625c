package channel

import (
	"net/http"

	"signalbox.internal/node/trace"
)

const (
	// samplingHeader passes the message log's sampling decision to the node that a request is forwarded to.
	samplingHeader = "Signalbox-Hop-Sampling"
	// memberResponseHeader is in the response only if another member forwarded the request.
	memberResponseHeader = "Signalbox-Hop-Load"
)

// PassSampling decides, by the rules of its channel, whether the message log stores a request that this node is
// about to forward, and writes the decision to the request. Both nodes then store their parts, or neither does.
func (m *Manager) PassSampling(e *trace.Exchange, r *http.Request) {
	var stack [16]string
	if parts, ok := segments(stack[:0], r.URL); ok {
		if found := m.routes.Load().root.find(parts, r.Method); found != nil {
			e.Channel = found.name
		}
	}
	r.Header[samplingHeader] = []string{string(rune('0' + e.Sampling()))}
	e.Channel = "" // the other node records the channel's message
}

// followSampling applies the decision that [Manager.PassSampling] wrote. It ignores a client's header.
func followSampling(e *trace.Exchange, w http.ResponseWriter, r *http.Request) {
	v := r.Header[samplingHeader]
	if len(v) == 0 {
		return
	}
	delete(r.Header, samplingHeader)
	if w.Header()[memberResponseHeader] != nil && (v[0] == "1" || v[0] == "2") {
		e.InheritSampling(trace.Sampling(v[0][0] - '0'))
	}
}
