package lb

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

// A node counts as slow if its median latency exceeds that of the other nodes both by the factor slowFactor
// and by the duration slowMargin.
const (
	slowFactor     = 5
	slowMargin     = 250 * time.Millisecond
	slowMinSamples = 20 // recent requests needed for a meaningful median
)

// reportFailure records that a node failed a request sent at start, and ejects the node after too
// many failures.
func (b *Balancer) reportFailure(w http.ResponseWriter, be *Backend, start int64, err error) {
	be.figures.errors.Add(1)
	if rec, ok := w.(*recorder); ok {
		rec.record.Failed = append(rec.record.Failed, Failure{be.Name(), err.Error()})
	}
	now := b.clock()
	if be.recordRequestFailure(start, now, err) && b.mayEject(be) {
		b.eject(be, now, fmt.Sprintf("%d consecutive requests failed; last error: %v", maxConsecutiveErrors, err))
	}
}

// eject temporarily takes a node out of rotation and logs the reason. now is on the balancer's clock.
func (b *Balancer) eject(be *Backend, now int64, reason string) {
	duration := be.eject(now, reason)
	b.log.Warn("node ejected", "node", be.Name(), "for", duration, "why", reason)
}

// mayEject reports whether be may be ejected without exceeding the limit on ejected nodes: half of
// the remote nodes, but at least one.
func (b *Balancer) mayEject(be *Backend) bool {
	others, numEjected := b.remoteBackends(), 0
	for _, o := range others {
		if o != be && o.standing.Load().use == ejected {
			numEjected++
		}
	}
	return 2*(numEjected+1) <= max(2, len(others))
}

// ejectSlow ejects at most one remote node whose median latency is far above that of the other
// nodes, including this node. It does nothing under the Hash and Sticky policies, where workloads
// differ and latencies are not comparable.
func (b *Balancer) ejectSlow(now int64) {
	if b.limits().Policy.hasAffinity() {
		return
	}
	for _, be := range b.remoteBackends() {
		latency, n := be.figures.latency.quantiles(now, 0.5)
		if n < slowMinSamples || be.standing.Load().use != regular {
			continue
		}
		var medians []time.Duration
		for _, o := range b.allBackends() {
			if q, n := o.figures.latency.quantiles(now, 0.5); o != be && n >= slowMinSamples {
				medians = append(medians, q[0])
			}
		}
		if len(medians) == 0 {
			continue
		}
		slices.Sort(medians)
		median := medians[len(medians)/2]
		if latency[0] > slowFactor*median && latency[0] > median+slowMargin && b.mayEject(be) {
			b.eject(be, now, fmt.Sprintf("its median latency is %s, compared with %s on other nodes", latency[0], median))
			return
		}
	}
}

// updatePanicMode turns panic mode on while fewer than half of the nodes are healthy, and off
// otherwise. In panic mode, ejected nodes receive traffic again, because the healthy nodes would be
// overloaded and the ejected nodes may not be the cause of the errors. Nodes that an operator took
// out of rotation are not counted.
func (b *Balancer) updatePanicMode() {
	good, bad, numEjected := 0, 0, 0
	for _, be := range b.allBackends() {
		switch s := be.standing.Load(); {
		case s.use == regular:
			good++
		case s.use == ejected:
			numEjected++
		case s.state == Up || s.state == Down:
			bad++
		}
	}
	panics := numEjected > 0 && numEjected+bad > good
	if b.panics.Swap(panics) != panics && panics {
		b.log.Warn(panicModeWarning, "good", good, "ejected", numEjected, "down", bad)
	}
}

// panicModeWarning is logged and shown to operators when ejected nodes are put back into rotation
// because too few nodes are healthy.
const panicModeWarning = "more than half of the cluster's nodes are unhealthy; nodes ejected for errors are receiving requests again"

// Warning describes a problem with other nodes that needs an operator's attention.
type Warning struct {
	Node string // node name; empty if it concerns the whole cluster
	Text string
}

// Warnings returns the current warnings: ejected nodes, and too few healthy nodes.
func (b *Balancer) Warnings() []Warning {
	var all []Warning
	if b.panics.Load() {
		all = append(all, Warning{Text: panicModeWarning})
	}
	for _, be := range b.remoteBackends() {
		if s := be.standing.Load(); s.use == ejected {
			all = append(all, Warning{be.Name(), s.why})
		}
	}
	return all
}
