package jobs

import (
	"context"
	"fmt"
	"net/http/httptrace"
	"slices"
	"sync/atomic"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

const (
	// mostPayload is how many bytes of payloads go in one ask; a larger one goes alone.
	mostPayload = 2 << 20
	// mostQuestion is the longest ask, in bytes: JSON may take six for one of a payload.
	mostQuestion = 64 << 20
	// patience is how long another node has to answer beside what it is asked to wait.
	patience = 5 * time.Second
)

// nodes reaches the workers of the cluster's nodes.
type nodes struct {
	peers    *peer.Nodes
	own      *crew.Worker
	takes    func() error // why this node takes no runs; nil: it does
	revision func() int64 // that this node runs
}

// Nodes returns the names of the nodes that take runs now. One with the weight 0 is only
// among them when no other is.
func (n *nodes) Nodes() []string {
	var names, spare []string
	for _, v := range n.peers.Views() {
		switch {
		case !n.isReady(v):
		case v.Weight == 0:
			spare = append(spare, v.Name)
		default:
			names = append(names, v.Name)
		}
	}
	if len(names) == 0 {
		return spare
	}
	return names
}

// Workers implements scheduler.Roster.
func (n *nodes) Workers() []string {
	var names []string
	for _, v := range n.peers.Views() {
		if (v.Local || v.State == cluster.Up) && v.HasRole("server") {
			names = append(names, v.Name)
		}
	}
	return names
}

// isReady reports whether a node takes runs: it has the role, is in rotation and runs the
// configuration that this one runs.
func (n *nodes) isReady(v member.View) bool {
	if v.Local {
		return n.takes() == nil
	}
	inRotation := v.State == cluster.Up && v.Meta.Ready && v.HasRole("server")
	return inRotation && v.Meta.Jobs && v.Meta.Revision >= n.revision()
}

// Ask implements scheduler.Crew.
func (n *nodes) Ask(ctx context.Context, node string, a crew.Ask) (crew.Answer, error) {
	v, ok := n.peers.View(node)
	if !ok {
		return crew.Answer{}, fmt.Errorf("%w: %s is no longer a member of the cluster", scheduler.ErrNotSent, node)
	}
	var connected atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	answer, err := n.askInParts(ctx, v, a)
	if err != nil && !v.Local && !connected.Load() {
		return answer, fmt.Errorf("%w: %w", scheduler.ErrNotSent, err)
	}
	return answer, err
}

// askInParts sends a request in as many parts as its payloads need.
func (n *nodes) askInParts(ctx context.Context, v member.View, a crew.Ask) (crew.Answer, error) {
	var refused []crew.Report
	for parts := inParts(a.Orders); ; parts = parts[1:] {
		a.Orders = nil
		if len(parts) > 0 {
			a.Orders = parts[0]
		}
		answer, err := n.ask(ctx, v, a)
		if err != nil || len(parts) < 2 || answer.Term > a.Term {
			answer.Ended = append(refused, answer.Ended...)
			return answer, err
		}
		refused = append(refused, slices.DeleteFunc(answer.Ended, func(r crew.Report) bool { return !r.Refused })...)
		a.Cancel, a.Written = nil, nil
	}
}

func (n *nodes) ask(ctx context.Context, v member.View, a crew.Ask) (answer crew.Answer, err error) {
	if ctx.Err() != nil { // a leader that is none any more
		return answer, ctx.Err()
	}
	if v.Local {
		return n.own.Ask(ctx, a), nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience+a.Wait)
	defer cancel()
	err = n.peers.Ask(ctx, v, "/crew", a, &answer)
	return answer, err
}

// inParts splits orders into what fits into one question each.
func inParts(orders []crew.Order) (parts [][]crew.Order) {
	size := 0
	for i, o := range orders {
		if size += len(o.Payload); i == 0 || size > mostPayload {
			parts, size = append(parts, nil), len(o.Payload)
		}
		last := &parts[len(parts)-1]
		*last = append(*last, o)
	}
	return parts
}
