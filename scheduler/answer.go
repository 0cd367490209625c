package scheduler

import (
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/scheduler/crew"
)

// answered takes what a node says of itself. Asked is the life of its process that the ask was
// meant for.
func (l *leader) answered(n *node, a crew.Ask, asked string, got crew.Answer) {
	if got.Term > l.lease.Term {
		l.log.InfoContext(l.ctx, "another node is already the scheduler leader", "term", got.Term)
		l.end()
		return
	}
	if !n.greeted || !n.silent.IsZero() {
		n.greeted, n.silent, n.rest = true, time.Time{}, time.Time{}
		l.freed = true
	}
	if n.life != got.Since { // another process, whose reports have numbers of their own
		n.life, n.heard = got.Since, 0
	}
	if a.Heard == 0 || asked == got.Since { // else it has left out what another one had told
		n.heard = max(n.heard, got.Last)
	}
	for _, one := range a.Written {
		delete(n.told, one)
	}
	holds := make(map[crew.Attempt]bool, len(got.Holds))
	for _, one := range got.Holds {
		holds[one] = true
	}
	n.holds = len(holds)
	for _, rep := range got.Ended {
		l.hear(n, a, rep, holds[rep.Attempt])
	}
	for _, r := range n.runs {
		switch {
		case r.ask > a.Number: // it was not there yet
		case holds[crew.Attempt{Run: r.ID, Attempt: r.Attempt}]:
			l.runsOn(r)
		default:
			l.missing(n, r)
		}
	}
	for _, one := range got.Holds {
		if r := l.runs[one.Run]; r != nil && r.given && r.Node != n.name {
			n.cancel = append(n.cancel, r.ID) // it was begun again elsewhere
		}
	}
}

// hear takes a report; kept says that the node has it until it is confirmed.
func (l *leader) hear(n *node, a crew.Ask, rep crew.Report, kept bool) {
	r := n.runs[rep.Run]
	inHand := r != nil && r.Attempt == rep.Attempt.Attempt
	confirm := func() { n.written = append(n.written, rep.Attempt) }
	switch {
	case n.told[rep.Attempt]: // it is being written
	case !kept && inHand && r.ask == a.Number: // the order was refused
		r.renew = true
		l.refused(n, r)
	case !kept:
	case inHand && rep.Refused:
		r.void++
		l.refused(n, r)
		confirm()
	case inHand:
		n.told[rep.Attempt] = true
		l.ended(r, rep, confirm)
	case l.runs[rep.Run] != nil: // it was begun again
		confirm()
	default:
		n.told[rep.Attempt] = true
		l.belated(n, rep, confirm)
	}
}

// refused has another node do a run that was not begun, or this one later.
func (l *leader) refused(n *node, r *run) {
	n.rest = time.Now().Add(rests)
	l.takers = nil
	l.release(r)
	if r.ousted != "" {
		l.leaveOut(r, r.ousted)
		return
	}
	if !l.begin(r) {
		l.enqueue(r, l.held.Now().Add(rests))
	}
}

// missing decides about a run that its node knows nothing of.
func (l *leader) missing(n *node, r *run) {
	if r.ask != 0 && r.life == n.life { // the order never came, and will not be obeyed any more
		r.renew = true
		l.refused(n, r)
		return
	}
	l.release(r)
	l.miss(r, "node "+n.name+" stopped before the run finished", nil)
}

// runsOn notes in the ledger that a run goes on for some time.
func (l *leader) runsOn(r *run) {
	if r.State != odb.RunClaimed || l.held.Now().Sub(r.Claimed) < lookEvery/2 {
		return
	}
	r.State, r.Started = odb.RunStarted, r.sent
	if r.Started.IsZero() {
		r.Started = r.Claimed
	}
	l.save(r, nil)
}

// belated takes the outcome of a run that is over for this leader: its confirmation was lost,
// or nobody knew what became of it.
func (l *leader) belated(n *node, rep crew.Report, confirm func()) {
	l.tasks.Go(func() {
		row, err := l.cfg.Store.RunByID(l.ctx, rep.Run)
		for err != nil && odb.KindOf(err) != odb.NotFound && l.ctx.Err() == nil {
			l.pause()
			row, err = l.cfg.Store.RunByID(l.ctx, rep.Run)
		}
		l.post(func() {
			same := err == nil && row.Attempt == rep.Attempt.Attempt && row.Node == n.name
			if !same || row.State != odb.RunUnknown || rep.State == odb.RunUnknown {
				confirm()
				return
			}
			r := &run{Run: row, stored: true, job: l.jobOf(row)}
			r.take(rep, l.held.Now())
			l.finish(r, confirm)
		})
	})
}
