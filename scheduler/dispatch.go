package scheduler

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/scheduler/crew"
)

// begin claims a run for a node, which gets it once that is in the ledger. It reports false
// when no node takes runs now.
func (l *leader) begin(r *run) bool {
	var n *node
	if r.job.own == nil {
		if n = l.pick(); n == nil {
			return false
		}
	}
	if !r.renew {
		r.Attempt++
	}
	r.renew = false
	r.ask = notAsked
	now := l.held.Now()
	r.State, r.Reason, r.Node, r.Claimed, r.CID = odb.RunClaimed, "", l.cfg.Node, now, odb.NewIDAt(now) // by which it is found, see odb.RunsWithCID
	r.Service, r.Started, r.Finished = r.job.spec.Service, time.Time{}, time.Time{}
	if n != nil {
		l.turns++
		r.Node, n.turn = n.name, l.turns
		n.runs[r.ID] = r
	}
	l.runs[r.ID] = r
	l.give(r)
	attempt := r.Attempt
	l.save(r, func() {
		switch {
		case r.State != odb.RunClaimed || r.Attempt != attempt: // it came otherwise meanwhile
		case n == nil:
			l.doOwn(r)
		default:
			n.orders = append(n.orders, r)
		}
	})
	return true
}

// give notes that a node has a run.
func (l *leader) give(r *run) {
	r.given, r.group = true, r.job.spec.Group
	if r.group != "" {
		l.groups[r.group]++
	}
	if r.late {
		l.madeUp++
	}
	if !r.placed {
		r.placed = true
		r.job.running++
	}
}

// pick returns the node that has the fewest runs in hand, of several the one that got one
// the longest ago; nil when none takes any.
func (l *leader) pick() *node {
	if l.takers == nil {
		l.takers = []*node{}
		for _, name := range l.cfg.Crew.Nodes() {
			if n := l.node(name); n.takes() {
				l.takers = append(l.takers, n)
			}
		}
	}
	var best *node
	for _, n := range l.takers {
		if best == nil || cmp.Or(cmp.Compare(len(n.runs), len(best.runs)), cmp.Compare(n.turn, best.turn)) < 0 {
			best = n
		}
	}
	return best
}

// order returns what the node of a run is told.
func (r *run) order() crew.Order {
	payload := r.Payload
	if payload == nil && r.job.spec.Payload != "" {
		payload = []byte(r.job.spec.Payload)
	}
	return crew.Order{
		Attempt: crew.Attempt{Run: r.ID, Attempt: r.Attempt}, Job: r.Name, Service: r.Service, Payload: payload,
		Planned: r.Planned, Origin: r.Origin, CID: r.CID, Timeout: r.job.spec.Timeout.Std(),
	}
}

// cancel has the node of a run end it.
func (l *leader) cancel(r *run) {
	if n := l.nodes[r.Node]; n != nil && r.job.own == nil {
		n.cancel = append(n.cancel, r.ID)
	}
}

// doOwn does one of the product's own jobs here.
func (l *leader) doOwn(r *run) {
	own, timeout := r.job.own, r.job.spec.Timeout.Std()
	rep := crew.Report{Attempt: crew.Attempt{Run: r.ID, Attempt: r.Attempt}}
	r.sent = l.held.Now()
	l.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(l.ctx, timeout)
		defer cancel()
		began := time.Now()
		said, err := own.call(ctx)
		rep.Took, rep.Size, rep.Output, rep.State = time.Since(began), int64(len(said)), clip(said), odb.RunDone
		switch {
		case err == nil:
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			rep.State, rep.Reason = odb.RunTimedOut, "the run exceeded its timeout"
		default:
			rep.State, rep.Reason = odb.RunFailed, err.Error()
		}
		l.post(func() { l.ended(r, rep, nil) })
	})
}

// call does the job, and makes an error of a panic.
func (o *Own) call(ctx context.Context) (said string, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	return o.Do(ctx)
}

// clip cuts a text to what the ledger takes.
func clip(s string) string {
	if len(s) <= odb.MaxRunOutput {
		return s
	}
	return string([]rune(s[:odb.MaxRunOutput-3])) // a rune that was cut becomes one of three bytes
}
