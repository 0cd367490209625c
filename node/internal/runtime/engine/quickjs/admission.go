package quickjs

import (
	"cmp"
	"context"
	"slices"
	"sync"
)

const (
	// maxComputing is how many calls of one service may be running script, as opposed to
	// waiting for a host operation, before further calls queue.
	maxComputing = 64
	// reserveShare is the fraction of the memory budget that only lightly used services may use.
	reserveShare = 8
)

// admission decides when root calls start. It accounts for the memory of each call tree, so
// the number of calls that can wait for remote systems follows from the budget.
type admission struct {
	budget     int64 // bytes
	maxPackage int   // root calls; 0 means no limit
	maxNode    int

	mu      sync.Mutex
	used    int64
	calls   int
	waiting []*lane // those with a queue
}

// lane is the admission state of one service. admission.mu guards it.
type lane struct {
	held      int64 // bytes charged to its call trees
	computing int   // calls in those trees that are running script
	extra     int64 // moving average of the bytes that a tree used beyond its estimate
	queue     []*tree
}

// tree is a root call with its nested calls. admission.mu guards it.
type tree struct {
	lane     *lane
	siblings *int  // root calls of the package; nil if the root is not a script
	estimate int64 // bytes, from the package's size and the input
	reserved int64 // the least that is charged while the root runs
	actual   int64 // sum over its calls
	peak     int64
	admitted chan struct{} // closed when a queued tree may start
}

// ticket is the share of one call in its tree.
type ticket struct {
	tree *tree
	size int64
	root bool
}

// enter waits until a root call may start. It fails with the error of ctx, but admits a call
// whose ctx has ended if there is capacity.
func (a *admission) enter(ctx context.Context, l *lane, siblings *int, size int64) (*ticket, error) {
	t := &tree{lane: l, siblings: siblings, estimate: size}
	a.mu.Lock()
	if len(a.waiting) == 0 && a.hasSlot(t) && a.hasMemory(t) {
		a.admit(t)
		a.mu.Unlock()
		return &ticket{tree: t, size: size, root: true}, nil
	}
	t.admitted = make(chan struct{})
	if l.queue = append(l.queue, t); len(l.queue) == 1 {
		a.waiting = append(a.waiting, l)
	}
	a.dispatch()
	a.mu.Unlock()
	select {
	case <-t.admitted:
	case <-ctx.Done():
		if a.withdraw(t) {
			return nil, ctx.Err()
		}
	}
	return &ticket{tree: t, size: size, root: true}, nil
}

// withdraw removes a tree from its queue; false if it has been admitted.
func (a *admission) withdraw(t *tree) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	i := slices.Index(t.lane.queue, t)
	if i < 0 {
		return false
	}
	a.dequeue(t.lane, i)
	a.dispatch()
	return true
}

// join charges a nested call to a tree without waiting: its caller holds memory already, so
// waiting could deadlock.
func (a *admission) join(t *tree, size int64) *ticket {
	a.mu.Lock()
	defer a.mu.Unlock()
	t.lane.computing++
	a.charge(t, t.reserved, t.actual+size)
	return &ticket{tree: t, size: size}
}

// pause records that a call waits for a host operation, and that its VM occupies size bytes.
func (a *admission) pause(k *ticket, size int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	k.tree.lane.computing--
	if size > k.size {
		a.charge(k.tree, k.tree.reserved, k.tree.actual+size-k.size)
		k.size = size
	}
	a.dispatch()
}

// resume records that a paused call runs script again.
func (a *admission) resume(k *ticket) {
	a.mu.Lock()
	defer a.mu.Unlock()
	k.tree.lane.computing++
}

// leave releases the share of a call that has ended.
func (a *admission) leave(k *ticket) {
	a.mu.Lock()
	defer a.mu.Unlock()
	t, reserved := k.tree, k.tree.reserved
	t.lane.computing--
	if k.root {
		a.calls--
		*t.siblings--
		t.lane.extra += (t.peak - t.estimate - t.lane.extra) / 4
		reserved = 0
	}
	a.charge(t, reserved, t.actual-k.size)
	a.dispatch()
}

func (a *admission) charge(t *tree, reserved, actual int64) {
	change := max(reserved, actual) - max(t.reserved, t.actual)
	a.used += change
	t.lane.held += change
	t.reserved, t.actual, t.peak = reserved, actual, max(t.peak, actual)
}

func (a *admission) admit(t *tree) {
	a.calls++
	*t.siblings++
	t.lane.computing++
	a.charge(t, a.need(t), t.estimate)
}

// need is capped, so that any call fits once the others have ended.
func (a *admission) need(t *tree) int64 { return min(t.estimate+t.lane.extra, a.budget/4*3) }

func (a *admission) hasSlot(t *tree) bool {
	return t.lane.computing < maxComputing && (a.maxNode == 0 || a.calls < a.maxNode) && (a.maxPackage == 0 || *t.siblings < a.maxPackage)
}

// light reports whether a call may use the reserve: it is the only call of its service and fits
// in the reserve, or the service stays within a quarter of it.
func (a *admission) light(t *tree) bool {
	reserve := a.budget / reserveShare
	return t.lane.held+a.need(t) <= reserve/4 || t.lane.held == 0 && a.need(t) <= reserve
}

// hasMemory leaves the last half of the reserve to services without a running call, so that
// several slow services cannot exhaust it together.
func (a *admission) hasMemory(t *tree) bool {
	free, reserve := a.budget-a.used-a.need(t), a.budget/reserveShare
	switch {
	case !a.light(t):
		return free >= reserve
	case t.lane.held > 0:
		return free >= reserve/2
	}
	return free >= 0
}

// dispatch admits queued calls while there is capacity.
func (a *admission) dispatch() {
	for l := a.next(); l != nil; l = a.next() {
		t := l.queue[0]
		a.dequeue(l, 0)
		a.admit(t)
		close(t.admitted)
	}
}

// next returns the lane that holds the least memory among those whose first call can start.
// Only light calls overtake one that waits for memory, so a large call is not starved.
func (a *admission) next() *lane {
	slices.SortStableFunc(a.waiting, func(x, y *lane) int { return cmp.Compare(x.held, y.held) })
	blocked := false
	for _, l := range a.waiting {
		t := l.queue[0]
		if !a.hasSlot(t) {
			continue
		}
		if a.hasMemory(t) && (!blocked || a.light(t)) {
			return l
		}
		blocked = true
	}
	return nil
}

// dequeue removes a call from a lane. After the first call, the lane loses its turn among equals.
func (a *admission) dequeue(l *lane, i int) {
	if i > 0 {
		l.queue = slices.Delete(l.queue, i, i+1)
		return
	}
	l.queue[0], l.queue = nil, l.queue[1:]
	a.waiting = slices.DeleteFunc(a.waiting, func(other *lane) bool { return other == l })
	if len(l.queue) > 0 {
		a.waiting = append(a.waiting, l)
	}
}
