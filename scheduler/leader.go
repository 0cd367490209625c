package scheduler

import (
	"container/heap"
	"context"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const (
	// lookEvery is how often a leader looks for what people want, and for lost nodes.
	lookEvery = time.Second
	// lateAfter is how late a leader may look at the schedule before it says so.
	lateAfter = 2 * time.Second
)

// leader is one leadership. Only the goroutine of its loop touches it; others post functions.
type leader struct {
	*Scheduler
	ctx   context.Context
	end   context.CancelFunc
	held  *lease.Held
	lease odb.Lease
	inbox chan func()
	tasks sync.WaitGroup // all goroutines of this leadership

	known    *book
	revision int64 // whose jobs are known
	jobs     map[string]*job
	due      calendar
	all      odb.JobState // what holds for all jobs of users
	until    time.Time    // every firing up to here is decided
	restored time.Time    // what was planned up to here is unknown
	asked    string       // the last wish of people that is known

	runs   map[string]*run // that are not over
	queue  []*run          // of them, those that wait; who came first is first
	freed  bool            // something of the queue may begin
	wake   time.Time       // when else something of it may
	groups map[string]int  // how many runs of a group nodes have
	madeUp int             // how many runs nodes have that make up for missed ones
	unread bool            // the ledger has waiting runs that there was no room for
	last   time.Time       // when a run was planned that follows another one

	nodes  map[string]*node
	asks   int64   // number of the last one, to whichever node
	turns  int64   // how many runs were given to nodes
	takers []*node // that take runs in this step; nil: not asked yet

	draft   draft
	writing bool
	looks   bool // it is time to look for people's wishes
	figures figures
}

// lead schedules until ctx ends or this node should no longer lead.
func (s *Scheduler) lead(ctx context.Context, held *lease.Held) {
	ctx, end := context.WithCancel(ctx)
	l := s.takeOver(ctx, held)
	if l == nil {
		end()
		return
	}
	l.end = end
	defer l.tasks.Wait()
	defer end()
	s.show(l)
	defer s.show(nil)
	l.event(EventLeads, nil, "this node is now the scheduler leader")
	l.loop() //nolint:contextcheck // it has the context of the leadership
	l.event(EventDeposed, nil, "this node is no longer the scheduler leader")
}

func (l *leader) loop() {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for l.ctx.Err() == nil {
		select {
		case <-l.ctx.Done():
			return
		case f := <-l.inbox:
			f()
			l.drain()
		case <-l.news:
			l.looks = true
		case <-look.C:
			l.looks = true
			l.care()
		case <-timer.C:
		}
		l.step()
		timer.Reset(l.sleep())
	}
}

// drain takes what else has come, so that it is written together.
func (l *leader) drain() {
	for range len(l.inbox) {
		(<-l.inbox)()
	}
}

// step does all that can be done now.
func (l *leader) step() {
	l.takers = nil
	now := l.held.Now()
	if l.looks && !l.writing {
		l.looks = false
		l.look()
	}
	l.tick(now)
	l.promote(now)
	l.flush()
	l.talk()
	l.mu.Lock()
	l.figures.tick, l.figures.until = now, l.until
	l.figures.waiting, l.figures.running = len(l.queue), len(l.runs)-len(l.queue)
	l.mu.Unlock()
}

// sleep returns how long nothing is to be done, if nothing comes.
func (l *leader) sleep() time.Duration {
	next := l.wake
	if len(l.due) > 0 && (next.IsZero() || l.due[0].next.Before(next)) {
		next = l.due[0].next
	}
	if next.IsZero() || len(l.draft.lines) >= mostDrafted { // what was written wakes the loop
		return lookEvery
	}
	return min(lookEvery, max(0, next.Sub(l.held.Now())))
}

// post has the loop call f. It may not come to that when the leadership ends.
func (l *leader) post(f func()) {
	select {
	case l.inbox <- f:
	case <-l.ctx.Done():
	}
}

// put keeps a job at its place in the calendar.
func (l *leader) put(j *job) {
	switch {
	case j.next.IsZero() && j.place >= 0:
		heap.Remove(&l.due, j.place)
	case j.next.IsZero():
	case j.place >= 0:
		heap.Fix(&l.due, j.place)
	default:
		heap.Push(&l.due, j)
	}
}

// care looks after what no message tells of.
func (l *leader) care() {
	l.freed = true // a node may have come
	l.watch()
	off, _ := l.clockOff()
	l.mu.Lock()
	wrong := off.Abs() > mostOff
	leave := wrong && !l.shy
	l.shy = wrong
	l.mu.Unlock()
	if leave {
		l.event(EventClock, nil, "this node's clock is "+off.Abs().Round(time.Second).String()+" off from the ODB's; another node takes over scheduling if one is available")
	}
	if leave || !l.cfg.Candidate() {
		l.end()
	}
}

// event tells of something that happened, to a run or to none.
func (l *leader) event(kind EventKind, r *run, text string) {
	e := Event{Kind: kind, At: l.held.Now(), Text: text}
	if r != nil {
		e.Job, e.Run = r.Name, r.ID
	}
	l.cfg.OnEvent(e)
}
