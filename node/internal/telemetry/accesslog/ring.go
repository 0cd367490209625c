package accesslog

import (
	"slices"
	"strings"
	"sync"

	"signalbox.internal/lb"
)

// ringSize is the maximum number of requests that [Log.RecentProblems] returns.
const ringSize = 500

// maxFieldLen is how many bytes of a client-supplied string are retained.
const maxFieldLen = 300

// ring is a ring buffer of the latest requests that satisfy [isProblem].
type ring struct {
	mu      sync.Mutex
	records []lb.Record
	next    int // index of the oldest record once the buffer is full
}

func (buf *ring) add(r *lb.Record) {
	rec := *r
	// Clone the strings so that they do not pin larger buffers.
	for _, s := range []*string{&rec.Client, &rec.Method, &rec.Host, &rec.Path, &rec.Proto, &rec.CID} {
		*s = strings.Clone((*s)[:min(len(*s), maxFieldLen)])
	}
	rec.Failed = slices.Clone(rec.Failed)
	buf.mu.Lock()
	defer buf.mu.Unlock()
	if len(buf.records) < ringSize {
		buf.records = append(buf.records, rec)
		return
	}
	buf.records[buf.next] = rec
	buf.next = (buf.next + 1) % ringSize
}

// RecentProblems returns the latest requests that were rejected, aborted, failed, retried or slow,
// newest first.
func (l *Log) RecentProblems() []lb.Record {
	k := &l.recent
	k.mu.Lock()
	defer k.mu.Unlock()
	out := make([]lb.Record, 0, len(k.records))
	for i := range k.records {
		out = append(out, k.records[(k.next-1-i+2*len(k.records))%len(k.records)])
	}
	return out
}
