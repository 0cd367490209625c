package scheduler

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/scheduler/crew"
)

const (
	// longPollWait is how long a worker may wait for a report before it responds without one.
	longPollWait = 2 * time.Second
	// responseTimeout is how long a worker has to respond, in addition to the request's long-poll time.
	responseTimeout = 3 * time.Second
	// nodeLostTimeout is how long a node may be unresponsive before its runs count as lost.
	nodeLostTimeout = 10 * time.Second
	// nodeBackoff is how long a node gets no runs after it rejects one or fails to respond.
	nodeBackoff = time.Second
)

// node is the leader's state for one node's worker. At most two requests to the worker are in
// flight: one carries orders to start runs, and the other long-polls for reports.
type node struct {
	name         string
	runs         map[string]*run // assigned runs
	lastAssigned int64           // leader.assignSeq at its last assignment

	lastReport   int64  // number of the last report received
	incarnation  string // identifies the worker process
	heldAttempts int    // running or unconfirmed attempts in its last response

	orders    []*run                // runs whose order to start is not sent yet
	cancel    []string              // IDs of runs whose cancellation is not sent yet
	toConfirm []crew.Attempt        // in the ledger; confirmed with the next request
	received  map[crew.Attempt]bool // reported but not yet confirmed

	ordering, polling bool      // whether each of the two requests is in flight
	responded         bool      // it has responded to this leader
	silentSince       time.Time // zero while it responds
	backoffUntil      time.Time // it gets no runs until then
}

// node returns the state for the named node, creating it if necessary.
func (l *leader) node(name string) *node {
	n := l.nodes[name]
	if n == nil {
		n = &node{name: name, runs: map[string]*run{}, received: map[crew.Attempt]bool{}}
		l.nodes[name] = n
	}
	return n
}

// acceptsRuns reports whether n may be assigned new runs.
func (n *node) acceptsRuns() bool {
	return n.responded && n.silentSince.IsZero() && !time.Now().Before(n.backoffUntil)
}

// contactNodes probes new and unresponsive nodes, sends pending orders, and long-polls the nodes
// that have work.
func (l *leader) contactNodes() {
	for _, n := range l.nodes {
		if !n.silentSince.IsZero() && time.Now().Before(n.backoffUntil) {
			continue
		}
		if (!n.responded || !n.silentSince.IsZero()) && !n.ordering {
			l.sendRequest(n, &n.ordering, crew.Ask{}, nil)
			continue
		}
		if !n.polling && !n.ordering && len(n.runs)+n.heldAttempts+len(n.toConfirm) > 0 {
			l.sendRequest(n, &n.polling, crew.Ask{Wait: longPollWait}, nil)
		}
		if !n.ordering && len(n.orders)+len(n.cancel) > 0 {
			l.sendOrders(n)
		}
	}
}

// sendOrders sends node n its pending orders to start runs, and its pending cancellations.
func (l *leader) sendOrders(n *node) {
	var a crew.Ask
	var runs []*run
	for _, r := range n.orders {
		switch {
		case n.runs[r.ID] != r: // superseded in the meantime
		case r.abortReason != "":
			l.skip(r, r.abortReason)
		default:
			a.Orders, runs = append(a.Orders, r.buildOrder()), append(runs, r)
		}
	}
	n.orders = nil
	l.sendRequest(n, &n.ordering, a, runs)
}

// sendRequest sends req to node n in the background and posts the response to the event loop.
// orderedRuns are the runs that req starts. *inFlight is true until the request completes.
func (l *leader) sendRequest(n *node, inFlight *bool, req crew.Ask, orderedRuns []*run) {
	l.requestSeq++
	req.Term, req.Number, req.Heard, req.Cancel, req.Written = l.lease.Term, l.requestSeq, n.lastReport, n.cancel, n.toConfirm
	n.cancel, n.toConfirm, *inFlight = nil, nil, true
	now, sentAt, incarnation := l.leaseHandle.Now(), time.Now(), n.incarnation
	for _, r := range orderedRuns {
		r.sentAt, r.requestSeq, r.incarnation = now, req.Number, n.incarnation
	}
	l.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(l.ctx, req.Wait+responseTimeout)
		defer cancel()
		answer, err := l.cfg.Crew.Ask(ctx, n.name, req)
		l.post(func() {
			*inFlight = false
			if err != nil {
				if n.silentSince.IsZero() {
					n.silentSince = sentAt
					l.log.DebugContext(l.ctx, "node is not responding to the scheduler", "node", n.name, "error", err)
				}
				l.handleRequestFailure(n, req)
				return
			}
			l.handleResponse(n, req, incarnation, answer)
		})
	})
}

// handleRequestFailure requeues the cancellations and confirmations of the failed request req. The
// node's next response shows which orders arrived.
func (l *leader) handleRequestFailure(n *node, req crew.Ask) {
	n.cancel, n.toConfirm = append(req.Cancel, n.cancel...), append(req.Written, n.toConfirm...)
	n.backoffUntil = time.Now().Add(nodeBackoff)
}

// checkNodes registers new nodes. It treats the runs of a node as lost once the node has been
// unresponsive for nodeLostTimeout.
func (l *leader) checkNodes() {
	live := map[string]bool{}
	names := l.cfg.Crew.Nodes()
	if roster, ok := l.cfg.Crew.(Roster); ok {
		names = slices.Concat(names, roster.Workers())
	}
	for _, name := range names {
		l.node(name)
		live[name] = true
	}
	for name, n := range l.nodes {
		if n.silentSince.IsZero() || time.Since(n.silentSince) < nodeLostTimeout {
			continue
		}
		for _, r := range n.runs {
			l.unassign(r)
			l.handleLost(r, "node "+name+" stopped responding", nil)
		}
		if !live[name] {
			delete(l.nodes, name)
		}
	}
}
