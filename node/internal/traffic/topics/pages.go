package topics

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"signalbox.internal/odb"
)

// cachedPages is how many pages a source retains for its other partitions.
const cachedPages = 8

// partitionOfKey must give the same result in every release, because nodes of two releases can share a queue.
func partitionOfKey(key string, count int) int {
	sum := sha256.Sum256([]byte(key))
	return int(binary.BigEndian.Uint16(sum[:])) % count
}

// partitionOf distributes messages by key. Those without one, including damaged ones, go round-robin.
func partitionOf(m odb.Queued, count int) int {
	if h, _, err := decode(m.Body); err == nil && h.Key != "" {
		return partitionOfKey(h.Key, count)
	}
	return int(m.Seq % int64(count))
}

// page is the result of one read of a shared queue. It is immutable.
type page struct {
	started     time.Time
	after, last int64          // sequence numbers; equal if the read found nothing
	messages    [][]odb.Queued // by partition
	bytes       int64
}

// pageCache lets the partitions on one node share their reads of a queue.
type pageCache struct {
	reading sync.Mutex // held during a read, so that other partitions wait for its result

	mu    sync.Mutex
	pages []*page // oldest first
}

// find returns a page that continues after a sequence number, or nil. A page from before the term can contain
// messages that another node has since delivered, and an empty one from before the last wake-up is outdated.
func (c *pageCache) find(after int64, termStarted, woken time.Time) *page {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.pages {
		atEnd := p.after == after && p.started.After(woken)
		if p.started.After(termStarted) && p.after <= after && (after < p.last || atEnd) {
			return p
		}
	}
	return nil
}

// add stores p, and drops older pages until they fit into maxBytes.
func (c *pageCache) add(p *page, maxBytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	pages := []*page{p}
	for _, older := range slices.Backward(c.pages) {
		if maxBytes -= older.bytes; maxBytes >= 0 && older.last > older.after && len(pages) < cachedPages {
			pages = append(pages, older)
		}
	}
	slices.Reverse(pages)
	c.pages = pages
}

// clear drops all pages. c may be nil.
func (c *pageCache) clear() {
	if c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.pages = nil
	}
}

// readOwn returns the partition's next messages, and the sequence number after which to continue. From a
// shared queue, it returns those of one page, which can be none or exceed the limits of q.
func (t *leaseTerm) readOwn(ctx context.Context, q odb.QueueQuery) (messages []odb.Queued, last int64, err error) {
	if t.pages == nil {
		if messages, err = t.m.cfg.Store.ReadQueue(ctx, q); len(messages) == 0 {
			return nil, q.After, err
		}
		return messages, messages[len(messages)-1].Seq, err
	}
	p, err := t.readPage(ctx, q.After)
	if err != nil {
		return nil, q.After, err
	}
	for messages = p.messages[t.index]; len(messages) > 0 && messages[0].Seq <= q.After; {
		messages = messages[1:]
	}
	return messages, p.last, nil
}

// readPage returns the page that continues after a sequence number, from the cache if possible.
func (t *leaseTerm) readPage(ctx context.Context, after int64) (*page, error) {
	woken := t.lastWake()
	t.pages.reading.Lock()
	defer t.pages.reading.Unlock()
	if p := t.pages.find(after, t.started, woken); p != nil {
		return p, nil
	}
	p := &page{started: time.Now(), after: after, last: after, messages: make([][]odb.Queued, len(t.partitions))}
	messages, err := t.m.cfg.Store.ReadQueue(ctx, odb.QueueQuery{Queue: t.queue, After: after, Limit: batchRows, MaxBytes: t.readAheadBytes() / 4})
	if err != nil {
		return nil, err
	}
	for _, m := range messages {
		i := partitionOf(m, len(t.partitions))
		p.messages[i], p.last, p.bytes = append(p.messages[i], m), m.Seq, p.bytes+int64(len(m.Body))
	}
	t.pages.add(p, t.readAheadBytes())
	return p, nil
}
