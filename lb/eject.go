package lb

import (
	"fmt"
	"net/http"
	"slices"
	"time"
)

// When a node is slow: it takes so many times as long as the others, and so much longer.
const (
	slowTimes    = 5
	slowAtLeast  = 250 * time.Millisecond
	slowRequests = 20 // lately, before its times mean anything
)

// blame counts a request that a node was given at began and failed.
func (b *Balancer) blame(w http.ResponseWriter, one *Backend, began int64, err error) {
	one.figures.errors.Add(1)
	if t, ok := w.(*witness); ok {
		t.record.Failed = append(t.record.Failed, Failure{one.Name(), err.Error()})
	}
	now := b.clock()
	if one.doubted(began, now, err) && b.mayEject(one) {
		b.eject(one, now, fmt.Sprintf("%d consecutive requests failed; last error: %v", errorsInRow, err))
	}
}

func (b *Balancer) eject(one *Backend, now int64, why string) {
	out := one.eject(now, why)
	b.log.Warn("node ejected", "node", one.Name(), "for", out, "why", why)
}

// mayEject reports whether one more node may be ejected: never more than half of the others,
// but one always.
func (b *Balancer) mayEject(one *Backend) bool {
	others, out := b.others(), 0
	for _, o := range others {
		if o != one && o.standing.Load().use == ejected {
			out++
		}
	}
	return 2*(out+1) <= max(2, len(others))
}

// ejectSlow ejects the node that takes much longer than the others, this process included.
// Where each client has its own node, the work of nodes differs, and their times say nothing.
func (b *Balancer) ejectSlow(now int64) {
	if b.limits().Policy.isFaithful() {
		return
	}
	for _, one := range b.others() {
		mine, n := one.figures.times.quantiles(now, 0.5)
		if n < slowRequests || one.standing.Load().use != regular {
			continue
		}
		var usual []time.Duration
		for _, o := range b.all() {
			if q, n := o.figures.times.quantiles(now, 0.5); o != one && n >= slowRequests {
				usual = append(usual, q[0])
			}
		}
		if len(usual) == 0 {
			continue
		}
		slices.Sort(usual)
		middle := usual[len(usual)/2]
		if mine[0] > slowTimes*middle && mine[0] > middle+slowAtLeast && b.mayEject(one) {
			b.eject(one, now, fmt.Sprintf("its median latency is %s, compared with %s on other nodes", mine[0], middle))
			return
		}
	}
}

// lookForPanic has ejected nodes get their part again when less than half of the nodes are
// left: too much work breaks those that are, and the fault may be none of the nodes'. Nodes
// that people took out do not count.
func (b *Balancer) lookForPanic() {
	good, bad, out := 0, 0, 0
	for _, one := range b.all() {
		switch s := one.standing.Load(); {
		case s.use == regular:
			good++
		case s.use == ejected:
			out++
		case s.state == Up || s.state == Down:
			bad++
		}
	}
	panics := out > 0 && out+bad > good
	if b.panics.Swap(panics) != panics && panics {
		b.log.Warn(tooFew, "good", good, "ejected", out, "down", bad)
	}
}

const tooFew = "more than half of the cluster's nodes are unhealthy; nodes ejected for errors are receiving requests again"

// Warning is something about the other nodes that people should see to.
type Warning struct {
	Node string // its name; empty: it concerns all of them
	Text string
}

// Warnings returns those of this moment: nodes that are ejected, and too few that work.
func (b *Balancer) Warnings() []Warning {
	var all []Warning
	if b.panics.Load() {
		all = append(all, Warning{Text: tooFew})
	}
	for _, one := range b.others() {
		if s := one.standing.Load(); s.use == ejected {
			all = append(all, Warning{one.Name(), s.why})
		}
	}
	return all
}
