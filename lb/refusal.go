package lb

import (
	"net/http"
	"time"
)

// refusal is why a request goes to no server.
type refusal int

const (
	admitted refusal = iota
	refusedTarget
	refusedPath
	refusedMethod
	refusedBusy
	refusedQueue
	refusedGone
	refusedDraining
	refusedDown
	refusedShed
	refusedSource
	refusedUnread
	refusedBroken
	refusedLost
	refusals
)

// refusalKinds says how each refusal is answered. The codes are stable.
var refusalKinds = [refusals]struct {
	status     int
	code       string
	detail     string
	retryAfter time.Duration
}{
	refusedTarget:   {http.StatusBadRequest, "invalid_target", "the request target is not a path on this server", 0},
	refusedPath:     {http.StatusBadRequest, "invalid_path", "the path is not in canonical form", 0},
	refusedMethod:   {http.StatusMethodNotAllowed, "method_not_allowed", "the method is not allowed", 0},
	refusedBusy:     {http.StatusServiceUnavailable, "busy", "the node is at its concurrency limit, and the request timed out in the queue", time.Second},
	refusedQueue:    {http.StatusServiceUnavailable, "queue_full", "the node is at its concurrency limit, and its queue is full", time.Second},
	refusedGone:     {499, "canceled", "the client disconnected while the request was queued", 0},
	refusedDraining: {http.StatusServiceUnavailable, "draining", "the node is draining and accepts no new requests", 5 * time.Second},
	refusedDown:     {http.StatusServiceUnavailable, "not_ready", "the node is not ready", time.Second},
	refusedShed:     {http.StatusServiceUnavailable, "shed", "the node is at its concurrency limit, and higher-priority requests are queued", time.Second},
	refusedSource:   {http.StatusTooManyRequests, "too_many_of_source", "too many concurrent requests from this client address", time.Second},
	refusedUnread:   {http.StatusBadRequest, "unreadable", "the request could not be read completely", 0},
	refusedBroken:   {http.StatusBadGateway, "node_failed", "the node handling the request failed before it responded; the request may have been processed", 0},
	refusedLost:     {http.StatusGatewayTimeout, "node_lost", "the node handling the request stopped responding; the request may still be processed", 0},
}

// Meaning says what the end of a [Record] means; empty for a request that was answered.
func Meaning(end string) string {
	if end == endTruncated {
		return "the response was interrupted after it had started"
	}
	for _, k := range refusalKinds {
		if k.code == end && end != "" {
			return k.detail
		}
	}
	return ""
}

// Stats are the balancer's figures since it was made.
type Stats struct {
	InFlight int64            // with a backend now
	Queued   int64            // waiting for their turn now
	Refused  map[string]int64 // by code
}

// Stats returns the figures of this moment.
func (b *Balancer) Stats() Stats {
	s := Stats{InFlight: b.gate.inFlight.Load(), Queued: b.gate.waiting.Load(), Refused: map[string]int64{}}
	for why := range b.refused {
		if code := refusalKinds[why].code; code != "" {
			s.Refused[code] += b.refused[why].Load()
		}
	}
	return s
}

// InFlight returns how many requests are with a backend now.
func (b *Balancer) InFlight() int64 { return b.gate.inFlight.Load() }
