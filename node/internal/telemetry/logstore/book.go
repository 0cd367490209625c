package logstore

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// How much of the log is in memory, in bytes: blocks of one size, and longer ones for longer
// lines.
const (
	blockSize = 64 << 10
	inMemory  = 1 << 20
)

// saveEvery is how long a line is in memory alone at most, while the disk keeps up.
const saveEvery = time.Second

// Book keeps the newest lines of one node, in memory and on its disk. Any number of
// goroutines may use it.
type Book struct {
	levels sync.Map // *atomic.Int64 by component
	shelf  shelf
	saving sync.Mutex    // held by who writes to the disk
	full   chan struct{} // a block is full
	lost   prometheus.Counter

	mu     sync.Mutex
	last   uint64 // number of the newest line
	blocks []block
	size   int
	news   chan struct{} // closed at the next line; nil: nobody waits
}

// block is a piece of the log: lines of JSON, each with its number first. Its text only
// grows, within its room, so that who has taken it reads on without a lock.
type block struct {
	first uint64
	text  []byte
	saved int // so much of the text is on the disk
}

// Open returns the book that is in dir, a folder that is made with the first line; the one
// above it must be there. Nothing is written before [Book.Run] or [Book.Close], and a disk
// that fails is no error: the newest lines are in memory then. Numbers of lines go on above
// those of earlier lives of the node, also where their last second was lost, so that who
// follows the log misses nothing.
func Open(dir string) *Book {
	b := &Book{
		shelf: shelf{dir: dir}, full: make(chan struct{}, 1),
		lost: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "signalbox_log_unkept_lines_total",
			Help: "Log lines missing from signalbox logs because the disk could not keep up.",
		}),
	}
	b.shelf.room.Store(defaultRoom)
	b.last = max(uint64(time.Now().UnixMicro()), b.shelf.last()+inMemory) //nolint:gosec // not before 1970
	return b
}

// Describe implements prometheus.Collector.
func (b *Book) Describe(to chan<- *prometheus.Desc) { b.lost.Describe(to) }

// Collect implements prometheus.Collector.
func (b *Book) Collect(to chan<- prometheus.Metric) { b.lost.Collect(to) }

// Write takes a line of the log as JSON, with its line end. It never waits and never fails.
func (b *Book) Write(line []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.last++
	at := b.room(len(line) + len(`{"seq":18446744073709551615,`))
	text := append(at.text, `{"seq":`...)
	text = strconv.AppendUint(text, b.last, 10)
	text = append(text, ',')
	text = append(text, line[1:]...)
	b.size += len(text) - len(at.text)
	at.text = text
	if b.news != nil {
		close(b.news)
		b.news = nil
	}
	return len(line), nil
}

// room returns the block for a line of at most so many bytes. b.mu is held.
func (b *Book) room(n int) *block {
	if len(b.blocks) > 0 {
		if at := &b.blocks[len(b.blocks)-1]; cap(at.text)-len(at.text) >= n {
			return at
		}
		select {
		case b.full <- struct{}{}:
		default: // it is known
		}
	}
	for len(b.blocks) > 0 && b.size+blockSize > inMemory {
		b.forget()
	}
	b.blocks = append(b.blocks, block{first: b.last, text: make([]byte, 0, max(n, blockSize))})
	return &b.blocks[len(b.blocks)-1]
}

// forget lets go of the oldest block. b.mu is held.
func (b *Book) forget() {
	old, next := b.blocks[0], b.last
	if len(b.blocks) > 1 {
		next = b.blocks[1].first
	}
	if n, ok := numberOf(old.text[old.saved:]); ok {
		b.lost.Add(float64(next - n))
	}
	b.size -= len(old.text)
	b.blocks = append(b.blocks[:0:0], b.blocks[1:]...)
}

// Run writes to the disk what is new, until ctx ends. While nothing is logged, nothing is
// written.
func (b *Book) Run(ctx context.Context) error {
	tick := time.NewTicker(saveEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-b.full:
		case <-ctx.Done():
			return nil
		}
		b.save()
	}
}

// Close writes the last lines to the disk.
func (b *Book) Close() error {
	b.save()
	return nil
}

// save writes what is not on the disk yet. What the disk does not take stays in memory, for
// another time.
func (b *Book) save() {
	b.saving.Lock()
	defer b.saving.Unlock()
	for {
		of, text := b.unsaved()
		first, ok := numberOf(text)
		if !ok || b.shelf.write(first, text) != nil {
			return
		}
		b.mu.Lock()
		for i := range b.blocks {
			if b.blocks[i].first == of {
				b.blocks[i].saved += len(text)
			}
		}
		b.mu.Unlock()
	}
}

// unsaved returns the oldest lines that are not on the disk, and the number of their block.
func (b *Book) unsaved() (of uint64, text []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, at := range b.blocks {
		if at.saved < len(at.text) {
			return at.first, at.text[at.saved:]
		}
	}
	return 0, nil
}

// page is a piece of the log, in memory or on the disk.
type page struct {
	first uint64
	text  []byte
	file  *file // what has the text, if it is not in memory
}

// pages returns what there is, the oldest first, the number of the first line in memory, and
// that of the newest one. A line that is in memory may be on the disk as well.
func (b *Book) pages() (all []page, inMemory, last uint64) {
	b.mu.Lock()
	blocks := append([]block(nil), b.blocks...)
	last = b.last
	b.mu.Unlock()
	inMemory = last + 1
	if len(blocks) > 0 {
		inMemory = blocks[0].first
	}
	for _, f := range b.shelf.list() {
		if f.first < inMemory {
			all = append(all, page{first: f.first, file: &f})
		}
	}
	for _, at := range blocks {
		all = append(all, page{first: at.first, text: at.text})
	}
	return all, inMemory, last
}

// changed returns a channel that is closed when there is a line above after.
func (b *Book) changed(after uint64) <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.last > after {
		now := make(chan struct{})
		close(now)
		return now
	}
	if b.news == nil {
		b.news = make(chan struct{})
	}
	return b.news
}
