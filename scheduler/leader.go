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
	// pollInterval is how often the leader checks for user requests and lost nodes.
	pollInterval = time.Second
	// lateThreshold is how far the leader may fall behind before it emits EventLate.
	lateThreshold = 2 * time.Second
)

// leader is the scheduler's state during one leadership term. Only the event loop goroutine
// accesses it; other goroutines submit functions through post.
type leader struct {
	*Scheduler
	ctx         context.Context
	stepDown    context.CancelFunc
	leaseHandle *lease.Held // its Now is the ODB's clock
	lease       odb.Lease
	inbox       chan func()
	tasks       sync.WaitGroup // all goroutines of this term

	scheduled      *jobSet
	revision       int64 // configuration revision of scheduled
	jobs           map[string]*job
	due            jobHeap      // jobs ordered by their next firing
	globalState    odb.JobState // applies to all user jobs
	processedUntil time.Time    // each firing up to this time has been given a run or skipped
	restoredAt     time.Time    // when the ODB was restored; earlier outcomes are unknown
	lastRequest    string       // marker of the last user request that was read

	skippedEarly map[firing]string // IDs of the rows that were skipped while the clock was ahead

	runs            map[string]*run // unfinished runs
	queue           []*run          // waiting runs, first in, first out
	queueDirty      bool            // a queued run may be able to start
	wakeAt          time.Time       // earliest notBefore in the queue
	groupRunning    map[string]int  // assigned runs per group
	catchUpRunning  int             // assigned catch-up runs
	spilled         bool            // the run table has waiting runs that did not fit in queue
	deferred        bool            // the run table may have waiting runs whose job is newer than scheduled
	lastSuccessorAt time.Time       // planned time of the last successor run

	nodes      map[string]*node
	requestSeq int64   // number of the last request to a worker, across all nodes
	assignSeq  int64   // number of assignments so far
	available  []*node // nodes that accept runs, cached per step; nil if not computed

	buffer  writeBuffer
	writing bool // a write to the ODB is in flight
	pollDue bool // the next step should poll
	stats   leaderStats

	decisions []pendingDecision // they wait until no write is in flight
}

// runAsLeader schedules jobs until ctx is canceled or this node steps down.
func (s *Scheduler) runAsLeader(ctx context.Context, leaseHandle *lease.Held) {
	ctx, end := context.WithCancel(ctx)
	l := s.takeOver(ctx, leaseHandle)
	if l == nil {
		end()
		return
	}
	l.stepDown = end
	defer l.tasks.Wait()
	defer end()
	s.setLeader(l)
	defer s.setLeader(nil)
	l.emit(EventLeads, nil, "this node is now the scheduler leader")
	l.loop() //nolint:contextcheck // uses l.ctx
	l.emit(EventDeposed, nil, "this node is no longer the scheduler leader")
}

// loop is the leader's event loop. It runs until the term ends.
func (l *leader) loop() {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for l.ctx.Err() == nil {
		select {
		case <-l.ctx.Done():
			return
		case f := <-l.inbox:
			f()
			l.drainInbox()
		case <-l.wake:
			l.pollDue = true
		case <-ticker.C:
			l.pollDue = true
			l.checkHealth()
		case <-timer.C:
		}
		l.step()
		timer.Reset(l.idleTime())
	}
}

// drainInbox runs the functions that are already in the inbox, so that their ODB writes share a batch.
func (l *leader) drainInbox() {
	for range len(l.inbox) {
		(<-l.inbox)()
	}
}

// step runs one iteration of the event loop: it polls for changes if a poll is due, processes due
// firings, starts queued runs, flushes the write buffer and contacts the nodes.
func (l *leader) step() {
	l.available = nil
	now := l.leaseHandle.Now()
	if l.pollDue && !l.writing {
		l.pollDue = false
		l.pollChanges()
	}
	l.applyDecisions()
	l.fireDue(now)
	l.startQueued(now)
	l.flush()
	l.contactNodes()
	l.mu.Lock()
	l.stats.lastTick, l.stats.processedUntil = now, l.processedUntil
	l.stats.waiting, l.stats.running = len(l.queue), len(l.runs)-len(l.queue)
	l.mu.Unlock()
}

// idleTime returns how long the event loop may sleep if nothing is posted to its inbox.
func (l *leader) idleTime() time.Duration {
	next := l.wakeAt
	if len(l.due) > 0 && (next.IsZero() || l.due[0].next.Before(next)) {
		next = l.due[0].next
	}
	if next.IsZero() || len(l.buffer.rows) >= maxBufferedRows { // the completed write wakes the loop
		return pollInterval
	}
	return min(pollInterval, max(0, next.Sub(l.leaseHandle.Now())))
}

// post queues f for the loop goroutine. f may never run if the term ends.
func (l *leader) post(f func()) {
	select {
	case l.inbox <- f:
	case <-l.ctx.Done():
	}
}

// reschedule updates j's position in the heap after j.next has changed.
func (l *leader) reschedule(j *job) {
	switch {
	case j.next.IsZero() && j.heapIndex >= 0:
		heap.Remove(&l.due, j.heapIndex)
	case j.next.IsZero():
	case j.heapIndex >= 0:
		heap.Fix(&l.due, j.heapIndex)
	default:
		heap.Push(&l.due, j)
	}
}

// checkHealth checks for new and lost nodes. It steps down if this node's clock has become skewed
// or the node may no longer be the leader.
func (l *leader) checkHealth() {
	l.queueDirty = true // a node may have joined
	l.checkNodes()
	skew, _ := l.clockSkew()
	l.mu.Lock()
	skewed := skew.Abs() > maxClockSkew
	stepDown := skewed && !l.clockSkewed
	l.clockSkewed = skewed
	l.mu.Unlock()
	if stepDown {
		l.emit(EventClock, nil, "this node's clock is "+skew.Abs().Round(time.Second).String()+" off from the ODB's; another node takes over scheduling if one is available")
	}
	if stepDown || !l.cfg.Candidate() {
		l.stepDown()
	}
}

// emit sends an event to OnEvent. r may be nil.
func (l *leader) emit(kind EventKind, r *run, text string) {
	e := Event{Kind: kind, At: l.leaseHandle.Now(), Text: text}
	if r != nil {
		e.Job, e.Run = r.Name, r.ID
	}
	l.cfg.OnEvent(e)
}
