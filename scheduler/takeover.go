package scheduler

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

// takeOver goes on where the leader before stopped; nil when ctx ended meanwhile.
func (s *Scheduler) takeOver(ctx context.Context, held *lease.Held) *leader {
	for ctx.Err() == nil {
		l := &leader{
			Scheduler: s, ctx: ctx, held: held, lease: held.Lease(), inbox: make(chan func(), 1000),
			jobs: map[string]*job{}, runs: map[string]*run{}, groups: map[string]int{}, nodes: map[string]*node{},
			draft: draft{byID: map[string]*line{}, states: map[string]*job{}},
		}
		err := l.load()
		if err == nil {
			return l
		}
		s.log.DebugContext(ctx, "cannot take over schedule yet", "error", err)
		l.pause()
	}
	return nil
}

func (l *leader) load() error {
	p, err := l.cfg.Store.Progress(l.ctx)
	if err != nil {
		return err
	}
	known := l.bookNow()
	if known.revision() < p.Revision {
		return odb.Errorf(odb.Unavailable, "take over schedule", "", "this node is at revision %d, but the schedule has already used revision %d", known.revision(), p.Revision)
	}
	l.until, l.revision, l.asked, l.restored, l.draft.marked = p.Until, p.Revision, p.Asked, p.Restored, p.Until
	if p.Until.IsZero() { // nothing was ever scheduled
		l.until, l.revision, l.draft.fired = l.held.Now(), known.revision(), true
	}
	if err := l.adopt(known, l.until); err != nil {
		return err
	}
	if err := l.readStates(); err != nil {
		return err
	}
	for _, state := range []odb.RunState{odb.RunStarted, odb.RunClaimed, odb.RunPlanned} {
		if err := l.readRuns(state); err != nil {
			return err
		}
	}
	l.watch()
	return nil
}

// bookNow returns the newest jobs that this node knows.
func (l *leader) bookNow() *book {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.book
}

// look finds new versions of jobs, and what people want.
func (l *leader) look() {
	if next := l.bookNow(); next != l.known {
		if err := l.adopt(next, l.until); err != nil {
			l.log.DebugContext(l.ctx, "cannot read job changes yet", "error", err)
			return
		}
	}
	p, err := l.cfg.Store.Progress(l.ctx)
	if err == nil && (p.Asked != l.asked || l.unread) {
		err = errors.Join(l.readStates(), l.readRuns(odb.RunPlanned))
	}
	if err != nil {
		l.log.DebugContext(l.ctx, "cannot read pending job requests yet", "error", err)
		return
	}
	l.asked = p.Asked
}

// readStates takes over who paused what. The counters of a job that this leader knows are its
// own.
func (l *leader) readStates() error {
	states, err := l.cfg.Store.JobStates(l.ctx)
	if err != nil {
		return err
	}
	for _, s := range states {
		if s.Job == odb.AllJobs {
			l.all = s
			continue
		}
		j := l.jobs[s.Job]
		if j == nil || l.draft.states[s.Job] != nil {
			continue
		}
		over := j.over()
		if j.state = s; j.over() != over {
			j.plan(l.until)
			l.put(j)
		}
	}
	return nil
}

// readRuns takes over the runs in a state that this leader does not know, the oldest first.
// Nothing is being written meanwhile, and what is to be written is newer.
func (l *leader) readRuns(state odb.RunState) error {
	q := odb.RunQuery{States: []odb.RunState{state}, Oldest: true, Limit: 1000}
	l.unread = l.unread && len(l.draft.lines) > 0 // of which some may have to be read, too
	for {
		if state == odb.RunPlanned && len(l.queue) >= mostWaiting {
			l.unread = true
			return nil
		}
		page, err := l.cfg.Store.ListRuns(l.ctx, q)
		if err != nil {
			return err
		}
		for _, row := range page {
			if l.runs[row.ID] == nil && l.draft.byID[row.ID] == nil {
				l.take(row)
			}
		}
		if len(page) < q.Limit {
			return nil
		}
		q.Before = page[len(page)-1].ID
	}
}

// take takes over a run that is not over.
func (l *leader) take(row odb.Run) {
	r := &run{Run: row, stored: true, job: l.jobOf(row)}
	r.late = r.Origin == odb.BySchedule && l.held.Now().Sub(r.Planned) > missedAfter
	l.runs[r.ID] = r
	if r.State == odb.RunPlanned {
		l.await(r)
		return
	}
	if r.job.own != nil { // it ended with its leader
		r.placed = true
		r.job.running++
		l.miss(r, "node "+r.Node+" stopped scheduling before the run finished", nil)
		return
	}
	l.node(r.Node).runs[r.ID] = r
	l.give(r)
}

// await puts a run into the queue that waits in the ledger.
func (l *leader) await(r *run) {
	if r.Attempt == 0 {
		r.job.waiting++
	} else { // for another attempt
		r.placed = true
		r.job.running++
		pause, _ := retryAfter(r.job.spec, r.Attempt)
		r.after = r.Finished.Add(pause)
	}
	l.queue = append(l.queue, r)
	l.freed = true
}

// jobOf returns the job of a row. One that was deleted is gone.
func (l *leader) jobOf(row odb.Run) *job {
	if j := l.jobs[row.Job]; j != nil {
		return j
	}
	return &job{place: -1, gone: true, page: &page{id: row.Job, name: row.Name, spec: &odb.JobSpec{Lost: "leave", MaxOfGroup: 1}}}
}

// figures are what a leader shows of itself. The scheduler's mu guards them.
type figures struct {
	tick, until      time.Time
	waiting, running int
	delays           delays
}
