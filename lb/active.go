package lb

import (
	"slices"
	"sync"
	"time"
)

// activeRequests tracks the requests in progress while a callback is set with [Balancer.Listen]. It
// consists of several linked lists (shards) to reduce lock contention.
type activeRequests [16]struct {
	mu    sync.Mutex
	first *recorder
}

// shard returns the lock and the head of the linked list to which the request belongs.
func (a *activeRequests) shard(rec *recorder) (mu *sync.Mutex, first **recorder) {
	list := &a[uint64(rec.startedAt)>>8%uint64(len(a))]
	return &list.mu, &list.first
}

// add inserts a request into the list. Its client address and correlation ID must already be set.
func (a *activeRequests) add(rec *recorder) {
	rec.recordClient()
	mu, first := a.shard(rec)
	mu.Lock()
	defer mu.Unlock()
	rec.next = *first
	if *first != nil {
		(*first).prev = rec
	}
	*first, rec.listed = rec, true
}

// remove deletes a request from the list, if it was added.
func (a *activeRequests) remove(rec *recorder) {
	if !rec.listed {
		return
	}
	mu, first := a.shard(rec)
	mu.Lock()
	defer mu.Unlock()
	if rec.prev == nil {
		*first = rec.next
	} else {
		rec.prev.next = rec.next
	}
	if rec.next != nil {
		rec.next.prev = rec.prev
	}
}

// Running returns the requests in progress, oldest first, with their current backend and elapsed
// time. Requests are tracked only while a callback is set with [Balancer.Listen].
func (b *Balancer) Running() []Record {
	var out []Record
	for i := range b.running {
		list := &b.running[i]
		list.mu.Lock()
		for rec := list.first; rec != nil; rec = rec.next {
			r := &rec.record // the request's goroutine is still writing the other fields
			out = append(out, Record{
				Began: r.Began, Client: r.Client, Method: r.Method, Host: r.Host, Path: r.Path, Proto: r.Proto, CID: r.CID,
				Backend: r.Backend, Local: r.Local, Total: time.Duration(rec.balancer.clock() - rec.startedAt),
			})
		}
		list.mu.Unlock()
	}
	slices.SortFunc(out, func(a, b Record) int { return a.Began.Compare(b.Began) })
	return out
}
