package lb

import (
	"encoding/json"
	"net/http"
	"strconv"
	"time"
)

// Status is a node's response to a health check from another node.
type Status struct {
	State    State  `json:"state"`
	InFlight int64  `json:"in_flight"`
	Capacity int    `json:"capacity"` // concurrency limit; 0 means no limit
	Revision int64  `json:"revision"` // of the active configuration
	Version  string `json:"version"`  // of the binary
}

// Member returns the HTTP handler for traffic from other cluster members: health checks and
// forwarded requests. Forwarded requests are served locally and never forwarded again. The server
// that runs the handler must admit only members, because the handler trusts their headers about the
// client.
func (b *Balancer) Member() http.Handler { return http.HandlerFunc(b.serveMember) }

// serveMember serves a health check or a forwarded request from another cluster member.
func (b *Balancer) serveMember(w http.ResponseWriter, r *http.Request) {
	if r.Header[hopClientHeader] == nil && r.URL.Path == healthCheckPath {
		b.serveStatus(w)
		return
	}
	dropHopByHop(r.Header)
	w.Header()[cidHeader] = correlate(r.Header)
	maxWait := parseHopWait(r.Header)
	if err := restoreClient(r); err != nil {
		b.turnAway(w, r, refusedTarget, err.Error())
		return
	}
	w.Header()[hopLoadHeader] = []string{strconv.FormatInt(b.gate.inFlight.Load(), 10)}
	if why := b.admitForwarded(r, maxWait); why != admitted {
		rejectForwarded(w, why)
	} else if why := b.serveLocal(w, r, nil); why != admitted {
		rejectForwarded(w, why)
	}
}

// admitForwarded acquires a concurrency slot for a forwarded request. It returns [admitted] on success, and
// otherwise the rejection reason. It queues the request only if maxWait is positive, which means that no other
// node accepted the request.
func (b *Balancer) admitForwarded(r *http.Request, maxWait time.Duration) refusal {
	limits := b.limits()
	if b.gate.enterNow(limits.MaxInFlight) {
		return admitted
	}
	if maxWait <= 0 {
		return refusedBusy
	}
	var route Route
	if b.route != nil {
		route = b.route(r)
	}
	return b.gate.enter(r.Context(), &Limits{MaxInFlight: limits.MaxInFlight, QueueFor: min(maxWait, limits.QueueFor)}, route.Priority)
}

// rejectForwarded responds to a forwarded request with 503 and a header that marks it as
// unprocessed, so that the sending node may try another node.
func rejectForwarded(w http.ResponseWriter, reason refusal) {
	w.Header()[hopRefusedHeader] = []string{refusalKinds[reason].code}
	w.WriteHeader(http.StatusServiceUnavailable)
}

// serveStatus responds to a health check.
func (b *Balancer) serveStatus(w http.ResponseWriter) {
	s := b.about()
	s.State, s.InFlight, s.Capacity = b.local.State(), b.gate.inFlight.Load(), b.limits().MaxInFlight
	if s.State == Up && b.handover.Load() != nil {
		s.State = Draining
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(s)
}
