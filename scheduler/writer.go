package scheduler

import (
	"time"

	"signalbox.internal/odb"
)

const (
	// mostDrafted is how many rows wait to be written before more firings are looked at.
	mostDrafted = 5000
	retryAgain  = 100 * time.Millisecond
	// untilEvery is how often it is written how far the schedule is when nothing is due.
	untilEvery = 24 * time.Hour
)

// draft is what the ledger does not have yet. All that comes while one part is written goes
// with the next.
type draft struct {
	lines  []*line
	byID   map[string]*line
	states map[string]*job // whose counters changed
	fired  bool            // firings were decided: the ledger has to know how far they go
	marked time.Time       // until when the ledger knows
	size   batchSize
}

// line is a row that is to be written.
type line struct {
	run  *run
	row  odb.Run
	new  bool
	then []func() // called once it is written
}

// save has a run written as it is now. Then is called when that is done, and may be nil.
func (l *leader) save(r *run, then func()) {
	x := l.draft.byID[r.ID]
	if x == nil {
		x = &line{run: r, new: !r.stored}
		r.stored = true
		l.draft.byID[r.ID] = x
		l.draft.lines = append(l.draft.lines, x)
	}
	r.Term = l.lease.Term
	x.row = r.Run
	if then != nil {
		x.then = append(x.then, then)
	}
}

// flush writes what there is, unless something is being written.
func (l *leader) flush() {
	d := &l.draft
	due := d.fired || l.until.Sub(d.marked) >= untilEvery
	if l.writing || (len(d.lines) == 0 && len(d.states) == 0 && !due) {
		return
	}
	lines, set := d.take(d.size.next())
	if due && len(d.lines) == 0 && len(d.states) == 0 {
		set.Progress = &odb.Progress{Until: l.until, Revision: l.revision}
		d.fired, d.marked = false, l.until
	}
	l.writing = true
	l.tasks.Go(func() {
		refused := map[string]bool{}
		began := time.Now()
		l.write(set, refused)
		took := time.Since(began)
		if l.ctx.Err() == nil { // else it is not written, or nobody knows: nothing may follow from it
			l.post(func() {
				d.size.observe(rowsOf(set), took)
				l.written(lines, refused)
			})
		}
	})
}

// written does what had to wait for the ledger.
func (l *leader) written(lines []*line, refused map[string]bool) {
	l.writing = false
	for _, x := range lines {
		if refused[x.row.ID] {
			l.withdraw(x.run)
			continue
		}
		for _, f := range x.then {
			f()
		}
	}
}

// withdraw forgets a run whose firing has a row already: it was decided by another version of
// its job, or before a clock was set back.
func (l *leader) withdraw(r *run) {
	if r.State == odb.RunPlanned && l.runs[r.ID] == r {
		l.unwait(r)
	}
	r.State = odb.RunSkipped // takes it out of the queue
	l.forget(r)
	if r.Origin == odb.BySchedule {
		r.job.count(-1)
	}
}

// write writes a set while this node leads, and notes which of its rows the ledger refuses.
func (l *leader) write(set odb.RunSet, refused map[string]bool) {
	for l.ctx.Err() == nil {
		err := l.cfg.Store.WriteRuns(l.ctx, l.lease, set)
		if err == nil {
			return
		}
		if odb.KindOf(err) == odb.Unavailable {
			l.pause() // it may be written all the same, which shows next time
			continue
		}
		if now, err := l.cfg.Store.ReadLease(l.ctx, LeaseName); err == nil && (now.Term != l.lease.Term || now.Left == 0) {
			l.end()
			return
		}
		l.split(set, refused, err)
		return
	}
}

// split writes a set that was refused in parts, so that one bad row holds up no other.
func (l *leader) split(set odb.RunSet, refused map[string]bool, why error) {
	added, changed := set.New, set.Changed
	switch rest := set.Progress != nil || len(set.States) > 0; {
	case rest && len(added)+len(changed) == 0:
		l.log.ErrorContext(l.ctx, "cannot write schedule progress", "error", why)
	case rest:
		l.write(odb.RunSet{New: added, Changed: changed}, refused)
		l.write(odb.RunSet{Progress: set.Progress, States: set.States}, refused)
	case len(added) > 0 && len(changed) > 0:
		l.write(odb.RunSet{New: added}, refused)
		l.write(odb.RunSet{Changed: changed}, refused)
	case len(added) > 1:
		l.write(odb.RunSet{New: added[:len(added)/2]}, refused)
		l.write(odb.RunSet{New: added[len(added)/2:]}, refused)
	case len(changed) > 1:
		l.write(odb.RunSet{Changed: changed[:len(changed)/2]}, refused)
		l.write(odb.RunSet{Changed: changed[len(changed)/2:]}, refused)
	case len(changed) == 1:
		refused[changed[0].ID] = true
		l.log.ErrorContext(l.ctx, "cannot write run to the ledger", "run", changed[0].ID, "error", why)
	case len(added) == 1 && !l.inLedger(added[0].ID): // else an earlier try wrote it that nobody confirmed
		refused[added[0].ID] = true
		l.log.DebugContext(l.ctx, "scheduled run is already in the ledger", "job", added[0].Name, "planned", added[0].Planned, "error", why)
	}
}

// inLedger reports whether a run has a row.
func (l *leader) inLedger(id string) bool {
	for {
		_, err := l.cfg.Store.RunByID(l.ctx, id)
		if odb.KindOf(err) != odb.Unavailable || l.ctx.Err() != nil {
			return err == nil
		}
		l.pause()
	}
}

// pause waits before something is tried again, until the leadership ends at most.
func (l *leader) pause() {
	t := time.NewTimer(retryAgain)
	defer t.Stop()
	select {
	case <-t.C:
	case <-l.ctx.Done():
	}
}
