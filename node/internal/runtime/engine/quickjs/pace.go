package quickjs

import (
	"context"
	"slices"
	"sync"
	"time"
)

// pacePeriod is half of how long a script may keep others from beginning.
const pacePeriod = 5 * time.Millisecond

// pace has calls wait to begin while every processor has a script that computes. More of
// them would only hold each other up: all machines take memory through one lock, and each
// wants the processor's caches for itself. Who waits for a host operation does not compute,
// and nobody waits for the script of a call that began before the last period.
type pace struct {
	processors func() int

	mu      sync.Mutex
	most    int       // scripts that compute at a time
	period  int       // a new one begins while calls wait
	young   [2]int    // scripts that compute, by whether their call began in an even or an odd period
	waiting []*stride // calls, in the order in which they came
	timer   *time.Timer
}

// stride is a call as its pace sees it.
type stride struct {
	began     int // period; 0: not yet
	computing bool
	ready     chan struct{} // closed when a call that waited may begin
}

func newPace(processors func() int) *pace {
	p := &pace{processors: processors, most: processors(), period: 1}
	p.timer = time.AfterFunc(pacePeriod, p.next)
	return p
}

// begin waits until the call may begin. The error is that of ctx.
func (p *pace) begin(ctx context.Context, s *stride) error {
	p.mu.Lock()
	if len(p.waiting) == 0 && !p.full() {
		p.compute(s)
		p.mu.Unlock()
		return nil
	}
	s.ready = make(chan struct{})
	if p.waiting = append(p.waiting, s); len(p.waiting) == 1 {
		p.timer.Reset(pacePeriod)
	}
	p.mu.Unlock()
	select {
	case <-s.ready:
		return nil
	case <-ctx.Done():
	}
	p.mu.Lock()
	p.waiting = slices.DeleteFunc(p.waiting, func(other *stride) bool { return other == s })
	p.mu.Unlock()
	p.rest(s) // it may have been let in meanwhile
	return ctx.Err()
}

// resume says that the call's script goes on, or begins without having waited.
func (p *pace) resume(s *stride) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.compute(s)
}

// rest says that the call's script waits for something, or has ended.
func (p *pace) rest(s *stride) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s.computing {
		s.computing = false
		p.count(s, -1)
		p.letIn()
	}
}

func (p *pace) full() bool { return p.young[0]+p.young[1] >= p.most }

func (p *pace) compute(s *stride) {
	if s.computing {
		return
	}
	if s.began == 0 {
		s.began = p.period
	}
	s.computing = true
	p.count(s, 1)
}

func (p *pace) count(s *stride, n int) {
	if s.began >= p.period-1 {
		p.young[s.began%2] += n
	}
}

// letIn has calls begin that waited.
func (p *pace) letIn() {
	for len(p.waiting) > 0 && !p.full() {
		s := p.waiting[0]
		p.waiting = p.waiting[1:]
		p.compute(s)
		close(s.ready)
	}
}

// next begins a period if calls wait: those before the last one are forgotten.
func (p *pace) next() {
	processors := p.processors() // a container may have got more
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiting) == 0 {
		return
	}
	p.most = processors
	p.period++
	p.young[p.period%2] = 0
	p.letIn()
	p.timer.Reset(pacePeriod)
}
