package accesslog

import (
	"slices"
	"strings"
	"sync"

	"signalbox.internal/lb"
)

// mostKept is how many requests that went wrong are remembered.
const mostKept = 500

// longest is how much is remembered of a text that a client chose.
const longest = 300

// ring remembers the last ones.
type ring struct {
	mu   sync.Mutex
	last []lb.Record
	next int // the oldest, once it is full
}

func (k *ring) add(r *lb.Record) {
	one := *r
	// The texts may be parts of something larger, which would be kept with them.
	for _, s := range []*string{&one.Client, &one.Method, &one.Host, &one.Path, &one.Proto, &one.CID} {
		*s = strings.Clone((*s)[:min(len(*s), longest)])
	}
	one.Failed = slices.Clone(one.Failed)
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.last) < mostKept {
		k.last = append(k.last, one)
		return
	}
	k.last[k.next] = one
	k.next = (k.next + 1) % mostKept
}

// Last returns the last requests that went wrong, the newest first.
func (l *Log) Last() []lb.Record {
	k := &l.last
	k.mu.Lock()
	defer k.mu.Unlock()
	out := make([]lb.Record, 0, len(k.last))
	for i := range k.last {
		out = append(out, k.last[(k.next-1-i+2*len(k.last))%len(k.last)])
	}
	return out
}
