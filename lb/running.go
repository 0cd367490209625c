package lb

import (
	"slices"
	"sync"
	"time"
)

// running are the requests that somebody listens to and that have not ended. They are kept
// in several lists, so that requests rarely wait for each other.
type running [16]struct {
	mu    sync.Mutex
	first *witness
}

func (k *running) of(t *witness) (mu *sync.Mutex, first **witness) {
	list := &k[uint64(t.began)>>8%uint64(len(k))] //nolint:gosec // any number will do
	return &list.mu, &list.first
}

// add shows a request from now on, whose client and correlation id are known.
func (k *running) add(t *witness) {
	t.identify()
	mu, first := k.of(t)
	mu.Lock()
	defer mu.Unlock()
	t.next = *first
	if *first != nil {
		(*first).prev = t
	}
	*first, t.shown = t, true
}

// remove shows a request no more.
func (k *running) remove(t *witness) {
	if !t.shown {
		return
	}
	mu, first := k.of(t)
	mu.Lock()
	defer mu.Unlock()
	if t.prev == nil {
		*first = t.next
	} else {
		t.prev.next = t.next
	}
	if t.next != nil {
		t.next.prev = t.prev
	}
}

// Running returns the requests that have not ended, the oldest first: what they are, where
// they are, and how long they have taken. There are none while nobody listens.
func (b *Balancer) Running() []Record {
	var out []Record
	for i := range b.running {
		list := &b.running[i]
		list.mu.Lock()
		for t := list.first; t != nil; t = t.next {
			r := &t.record // of which the request's goroutine goes on to write the rest
			out = append(out, Record{
				Began: r.Began, Client: r.Client, Method: r.Method, Host: r.Host, Path: r.Path, Proto: r.Proto, CID: r.CID,
				Backend: r.Backend, Local: r.Local, Total: time.Duration(t.of.clock() - t.began),
			})
		}
		list.mu.Unlock()
	}
	slices.SortFunc(out, func(a, b Record) int { return a.Began.Compare(b.Began) })
	return out
}
