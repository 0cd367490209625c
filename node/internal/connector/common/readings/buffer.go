package readings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

const (
	maxInMemory    = 10_000
	maxMemoryBytes = 16 << 20
	maxBatch       = 1000 // readings in one message
	// reportFull is how long a dropped reading remains a problem of the channel.
	reportFull = 5 * time.Minute
)

// record is one reading.
type record struct {
	id, key string
	batch   string // shared by the readings of one period; empty without readings.batch
	channel string // its name at the time; empty if that is unknown
	body    []byte
	receipt string    // of a message that is being stored; see [Buffer.Receipts]
	at      time.Time // by the cluster's clock
	added   time.Time // by the monotonic clock; zero if it was read from the file
	row     int64     // in the file; 0 while it is in memory
	taken   bool      // a reader has delivered it
}

// Buffer holds the waiting readings of one channel on one node. It outlives leases and versions of
// the channel. All readings in its file precede those in memory.
type Buffer struct {
	store     *Store
	id        string        // of the channel
	prefix    string        // of the readings' IDs
	arrived   chan struct{} // signals that a message may be ready
	progress  chan struct{} // signals a settled message or a stopped producer
	removed   chan struct{} // signals that rows have left the file
	published atomic.Pointer[Status]

	mu        sync.Mutex
	spec      *odb.ChannelSpec
	history   history
	producers int
	awake     time.Time // when the process last ran with a producer, by the monotonic clock
	added     int

	memory      []*record
	memoryBytes int
	diskState
	intakeState
	flowState

	batch      string // the one that is still being filled, if any
	batchSize  int
	batchTimer *time.Timer

	overflow   map[string]*record // the latest dropped change of each variable
	dropping   bool               // the last reading was dropped
	droppedAt  time.Time
	acceptedAt time.Time // of the last reading that had space
	ongoing    *Gap      // see [Queue.StartGap]
}

// Status describes a buffer.
type Status struct {
	ID, Name string    // of the channel
	Waiting  int64     // readings that are not settled
	Oldest   time.Time // of those
	Problems []string
	Full     bool // messages stay at the broker for lack of space
	Gaps     []Gap

	history history
}

// lock locks the buffer. Unlocking publishes its status, so that health checks never wait for the disk.
func (b *Buffer) lock() (unlock func()) {
	b.mu.Lock()
	return func() {
		defer b.mu.Unlock()
		h := b.history
		s := &Status{ID: b.id, Name: h.Name, Waiting: b.waiting(), Gaps: h.Gaps}
		if len(b.memory) > 0 {
			h.Unsaved, s.Oldest = b.memory[0].at, b.memory[0].at
		}
		if b.file != nil {
			h.Stored = b.file.oldest
			s.Oldest = cmp.Or(b.file.oldest, s.Oldest)
		}
		if b.dropping || time.Since(b.droppedAt) < reportFull {
			remedy := "set readings.buffer=disk"
			if usesDisk(b.spec) {
				remedy = "raise readings.max_size"
			}
			s.Problems = append(s.Problems, "readings were dropped because the channel's buffer was full; restore their delivery, or "+remedy)
		}
		if b.rejecting() {
			s.Full = errors.Is(b.rejection, errFull) || errors.Is(b.rejection, errReserve)
			s.Problems = append(s.Problems, fmt.Sprintf("messages stay at the broker, which drops them when its queue is full, because %v", b.rejection))
		} else if b.diskErr != nil && b.fromBroker() {
			s.Problems = append(s.Problems, fmt.Sprintf("the disk buffer is unavailable: %v", b.diskErr))
		} else if b.diskErr != nil {
			s.Problems = append(s.Problems, fmt.Sprintf("readings wait in memory, because the disk buffer is unavailable: %v", b.diskErr))
		}
		if !h.Deleted.IsZero() && s.Waiting > 0 { // not in the history, because a rollback delivers them
			s.Gaps = append(slices.Clone(h.Gaps), Gap{From: s.Oldest, To: h.Deleted, Readings: s.Waiting, Cause: causeDeleted, Reported: h.Deleted})
		}
		s.history = h
		b.published.Store(s)
	}
}

func (b *Buffer) log() *slog.Logger { return b.store.log.With("channel", b.history.Name) }

// usesDisk includes a broker's channel whose buffer was turned off, which uses it until it is empty.
func usesDisk(spec *odb.ChannelSpec) bool {
	return spec != nil && (spec.Readings.OnDisk() || FromBroker(spec.Transport))
}

func (b *Buffer) waiting() int64 {
	if b.file == nil {
		return int64(len(b.memory))
	}
	return int64(len(b.memory)) + max(b.file.rows-int64(len(b.settled)), 0)
}

func (b *Buffer) full() bool {
	if usesDisk(b.spec) && b.file != nil && b.file.bytes+int64(b.memoryBytes) >= int64(b.spec.Readings.MaxSize) {
		return true
	}
	return len(b.memory) >= maxInMemory || b.memoryBytes >= maxMemoryBytes
}

func (b *Buffer) add(key string, body []byte) bool {
	defer b.lock()()
	b.addOverflow(false)
	r := &record{key: key, channel: b.history.Name, body: body, at: b.store.now(), added: time.Now()}
	if !b.full() {
		b.dropping, b.acceptedAt = false, r.at
		b.push(r)
		return true
	}
	gap := Gap{From: r.at, To: r.at, Readings: 1, Cause: causeFull}
	if key != "" {
		gap.From = cmp.Or(b.acceptedAt, r.at) // a change is older than its arrival
		if earlier := b.overflow[key]; earlier != nil {
			r.added = earlier.added // its place in line, so that a busy variable is not starved
		} else {
			gap.Readings = 0
		}
		b.overflow[key] = r
	}
	b.addGap(gap, b.dropping || time.Since(b.droppedAt) < time.Minute)
	b.dropping, b.droppedAt = true, time.Now()
	b.closeBatch() // it may be all that fills the buffer
	return false
}

// addOverflow appends the retained changes for which there is space, or all of them.
func (b *Buffer) addOverflow(all bool) {
	if len(b.overflow) == 0 || b.full() && !all {
		return
	}
	for _, r := range slices.SortedFunc(maps.Values(b.overflow), func(x, y *record) int { return x.added.Compare(y.added) }) {
		if b.full() && !all {
			return
		}
		var change struct{ Overflow bool }
		if json.Unmarshal(r.body, &change) == nil && !change.Overflow {
			r.body = withField(r.body, `"overflow":true`)
		}
		delete(b.overflow, r.key)
		b.push(r)
	}
}

// withField returns a JSON object with a further field.
func withField(object []byte, field string) []byte {
	rest, ok := bytes.CutPrefix(object, []byte("{"))
	if !ok {
		return object
	}
	if len(rest) > 1 {
		field += ","
	}
	return append([]byte("{"+field), rest...)
}

func (b *Buffer) push(r *record) {
	b.added++
	r.id = b.prefix + strconv.Itoa(b.added)
	if period := b.spec.Readings.Batch.Std(); period > 0 && b.batch == "" && b.producers > 0 {
		b.batch, b.batchSize = r.id, 0
		b.batchTimer = time.AfterFunc(period, func() {
			defer b.lock()()
			if b.batch == r.id {
				b.closeBatch()
			}
		})
	}
	r.batch = b.batch
	b.memory, b.memoryBytes = append(b.memory, r), b.memoryBytes+len(r.body)
	if usesDisk(b.spec) && b.diskErr == nil {
		b.flush()
	}
	if b.batchSize++; b.batch == "" || b.batchSize >= maxBatch {
		b.closeBatch()
	}
}

// closeBatch makes all readings available to readers.
func (b *Buffer) closeBatch() {
	if b.batch != "" {
		b.batchTimer.Stop()
	}
	b.batch = ""
	signal(b.arrived)
}

// formerName returns the field that names r's channel, with a comma, or "" if the name has not changed since.
func (b *Buffer) formerName(r *record) string {
	if r.channel == "" || r.channel == b.history.Name {
		return ""
	}
	return channelField(r.channel) + ","
}

func channelField(name string) string {
	quoted, _ := json.Marshal(name) // a string cannot fail
	return `"channel":` + string(quoted)
}

// WithFormerName adds the name under which a message's readings were read, unless it has one.
func WithFormerName(body []byte, name string) []byte {
	var fields struct{ Channel *string }
	if json.Unmarshal(body, &fields) != nil || fields.Channel != nil {
		return body
	}
	return withField(bytes.TrimSpace(body), channelField(name))
}

// take returns the readings of the oldest message that is complete and not yet delivered.
func (b *Buffer) take() (records []*record) {
	size := len(`{"readings":[]}`)
	collect := func(r *record) (more bool) {
		size += b.sizeInBatch(r)
		if b.batch != "" && r.batch == b.batch {
			return false
		}
		if len(records) == 0 {
			size += len(b.formerName(r))
		} else if r.batch != records[0].batch || r.channel != records[0].channel || int64(size) > int64(b.spec.MaxBody) {
			return false
		}
		records = append(records, r)
		return r.batch != "" && b.spec.Readings.Batch > 0
	}
	more := b.scanFile(collect)
	for i := 0; more && i < len(b.memory); i++ {
		more = b.memory[i].taken || collect(b.memory[i])
	}
	for _, r := range records {
		r.taken = true
		if r.row != 0 {
			b.takenRows[r.row], b.cursor = true, r.row
		}
	}
	return records
}

// release makes delivered readings available again, in their original order.
func (b *Buffer) release(records []*record) {
	for _, r := range records {
		r.taken = false
		delete(b.takenRows, r.row)
	}
	b.cursor = 0
	signal(b.arrived)
}

// remove deletes processed readings.
func (b *Buffer) remove(records []*record) {
	for _, r := range records {
		if r.row != 0 {
			b.settled = append(b.settled, r.row)
		} else if i := slices.Index(b.memory, r); i >= 0 {
			copy(b.memory[1:], b.memory[:i]) // i is small
			b.memory[0], b.memory, b.memoryBytes = nil, b.memory[1:], b.memoryBytes-len(r.body)
		}
	}
	b.deleteSettled()
	b.addOverflow(false)
	b.dropping = b.dropping && b.full()
	if b.waiting() == 0 {
		b.closeGaps(func(g Gap) bool { return g.Cause == causeFull })
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
