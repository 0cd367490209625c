package service

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api/base"
)

// workShards spreads concurrent calls over several locks.
const workShards = 16

// Work lists everything that stopping a node would interrupt or repeat. The invoker adds each root
// call. A caller that must still acknowledge or store the result adds a longer [Task] instead.
//
// Whatever starts work adds its task first, and then checks that the node accepts work. An observer
// checks in the opposite order, so it cannot miss work that starts as a drain begins.
//
// The zero value is ready for concurrent use. A nil Work lists nothing.
type Work struct {
	shards [workShards]workShard
}

type workShard struct {
	mu    sync.Mutex
	first *Task
	_     [48]byte // fills the cache line
}

// Task is one entry of a [Work]. Its exported fields must not change while it is listed.
type Task struct {
	Kind    string // one of the Work constants of package base
	Name    string // of the channel, job or workflow
	Service string
	Detail  string // a file name or run ID, which not every role may read
	// Live marks work that the node continues to start while it waits for a handover, because its
	// sender cannot wait.
	Live bool

	since      time.Time
	shard      *workShard // nil unless it is listed
	prev, next *Task
}

// Begin lists t until [Task.End] is called, and returns t.
func (w *Work) Begin(t *Task) *Task {
	if w == nil {
		return t
	}
	s := &w.shards[rand.Uint32()%workShards]
	t.since, t.shard = time.Now(), s
	s.mu.Lock()
	t.prev, t.next = nil, s.first
	if s.first != nil {
		s.first.prev = t
	}
	s.first = t
	s.mu.Unlock()
	return t
}

// End removes t from its list. It does nothing if t is nil or not listed.
func (t *Task) End() {
	if t == nil || t.shard == nil {
		return
	}
	s := t.shard
	s.mu.Lock()
	if t.prev != nil {
		t.prev.next = t.next
	} else {
		s.first = t.next
	}
	if t.next != nil {
		t.next.prev = t.prev
	}
	t.prev, t.next = nil, nil
	s.mu.Unlock()
	t.shard = nil
}

// Describe replaces the service and the detail of a task. It must not run concurrently with [Task.End].
func (t *Task) Describe(service, detail string) {
	if t == nil || t.shard == nil {
		return
	}
	t.shard.mu.Lock()
	defer t.shard.mu.Unlock()
	t.Service, t.Detail = service, detail
}

// Items groups the tasks that include accepts, oldest first. It sees all tasks at one instant.
func (w *Work) Items(include func(t *Task, since time.Time) bool) []base.WorkItem {
	type key struct{ kind, name, service string }
	tasks := w.snapshot()
	slices.SortFunc(tasks, func(a, b Task) int { return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.Name, b.Name)) })
	items, index := []base.WorkItem{}, map[key]int{}
	for i := range tasks {
		t := &tasks[i]
		if !include(t, t.since) {
			continue
		}
		k := key{t.Kind, t.Name, t.Service}
		if _, listed := index[k]; !listed {
			index[k] = len(items)
			items = append(items, base.WorkItem{Kind: t.Kind, Name: t.Name, Service: t.Service, Since: t.since.UTC(), Detail: t.Detail})
		}
		items[index[k]].Count++
	}
	return items
}

// snapshot holds all locks together, or it could miss a task that starts another one and ends.
func (w *Work) snapshot() (tasks []Task) {
	if w == nil {
		return nil
	}
	for i := range w.shards {
		w.shards[i].mu.Lock()
	}
	for i := range w.shards {
		s := &w.shards[i]
		for t := s.first; t != nil; t = t.next {
			tasks = append(tasks, Task{Kind: t.Kind, Name: t.Name, Service: t.Service, Detail: t.Detail, Live: t.Live, since: t.since})
		}
		s.mu.Unlock()
	}
	return tasks
}

// beginTask lists a root call that its caller has not listed. It returns nil otherwise.
func (w *Work) beginTask(c *Call) *Task {
	if w == nil || c.Listed {
		return nil
	}
	c.task = Task{Kind: base.WorkCall, Service: c.Service, Live: true}
	if c.Channel == "http" && c.Message == nil {
		c.task.Kind = base.WorkRequest
	}
	return w.Begin(&c.task)
}
