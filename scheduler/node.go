package scheduler

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/scheduler/crew"
)

const (
	// listenFor is how long a node may wait for a report before it answers without one.
	listenFor = 2 * time.Second
	// patience is how long a node has to answer beside that.
	patience = 3 * time.Second
	// lostAfter is how long a node may be silent before its runs are lost.
	lostAfter = 10 * time.Second
	// rests is how long a node gets nothing after it refused a run or did not answer.
	rests = time.Second
)

// node is a leader's conversation with a worker: one ask at a time gives orders, and another
// one waits for reports.
type node struct {
	name string
	runs map[string]*run // that it was given
	turn int64           // when it got the last one, in order of runs

	heard int64  // number of the last report that it told
	life  string // of its process
	holds int    // attempts that it had in hand, or not confirmed, when it last answered

	orders  []*run
	cancel  []string
	written []crew.Attempt        // that are to be confirmed
	told    map[crew.Attempt]bool // that were heard, and are not confirmed yet

	ordering, listening bool
	greeted             bool      // it has answered this leader
	silent              time.Time // since when it does not answer; zero: it does
	rest                time.Time // until when it gets nothing
}

// node returns the conversation with a node, a new one if there is none.
func (l *leader) node(name string) *node {
	n := l.nodes[name]
	if n == nil {
		n = &node{name: name, runs: map[string]*run{}, told: map[crew.Attempt]bool{}}
		l.nodes[name] = n
	}
	return n
}

// takes reports whether a node gets new runs.
func (n *node) takes() bool { return n.greeted && n.silent.IsZero() && !time.Now().Before(n.rest) }

// talk tells the nodes what there is to tell, and listens to those that have something to do.
func (l *leader) talk() {
	for _, n := range l.nodes {
		if !n.silent.IsZero() && time.Now().Before(n.rest) {
			continue
		}
		if (!n.greeted || !n.silent.IsZero()) && !n.ordering {
			l.ask(n, &n.ordering, crew.Ask{}, nil)
			continue
		}
		if !n.listening && !n.ordering && len(n.runs)+n.holds+len(n.written) > 0 {
			l.ask(n, &n.listening, crew.Ask{Wait: listenFor}, nil)
		}
		if !n.ordering && len(n.orders)+len(n.cancel) > 0 {
			l.order(n)
		}
	}
}

// order gives a node the runs that are for it.
func (l *leader) order(n *node) {
	var a crew.Ask
	var given []*run
	for _, r := range n.orders {
		switch {
		case n.runs[r.ID] != r: // it came otherwise meanwhile
		case r.ousted != "":
			l.leaveOut(r, r.ousted)
		default:
			a.Orders, given = append(a.Orders, r.order()), append(given, r)
		}
	}
	n.orders = nil
	l.ask(n, &n.ordering, a, given)
}

// ask puts an ask to a node, and has the loop take the answer. Busy is set meanwhile.
func (l *leader) ask(n *node, busy *bool, a crew.Ask, given []*run) {
	l.asks++
	a.Term, a.Number, a.Heard, a.Cancel, a.Written = l.lease.Term, l.asks, n.heard, n.cancel, n.written
	n.cancel, n.written, *busy = nil, nil, true
	now, asked, life := l.held.Now(), time.Now(), n.life
	for _, r := range given {
		r.sent, r.ask, r.life = now, a.Number, n.life
	}
	l.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(l.ctx, a.Wait+patience)
		defer cancel()
		answer, err := l.cfg.Crew.Ask(ctx, n.name, a)
		l.post(func() {
			*busy = false
			if err != nil {
				if n.silent.IsZero() {
					n.silent = asked
					l.log.DebugContext(l.ctx, "node is not responding to the scheduler", "node", n.name, "error", err)
				}
				l.unanswered(n, a)
				return
			}
			l.answered(n, a, life, answer)
		})
	})
}

// unanswered keeps what a node has not heard. What became of orders shows in its next answer.
func (l *leader) unanswered(n *node, a crew.Ask) {
	n.cancel, n.written = append(a.Cancel, n.cancel...), append(a.Written, n.written...)
	n.rest = time.Now().Add(rests)
}

// watch looks for nodes that came, and for those that are lost.
func (l *leader) watch() {
	here := map[string]bool{}
	names := l.cfg.Crew.Nodes()
	if roster, ok := l.cfg.Crew.(Roster); ok {
		names = slices.Concat(names, roster.Workers())
	}
	for _, name := range names {
		l.node(name)
		here[name] = true
	}
	for name, n := range l.nodes {
		if n.silent.IsZero() || time.Since(n.silent) < lostAfter {
			continue
		}
		for _, r := range n.runs {
			l.release(r)
			l.miss(r, "node "+name+" stopped responding", nil)
		}
		if !here[name] {
			delete(l.nodes, name)
		}
	}
}
