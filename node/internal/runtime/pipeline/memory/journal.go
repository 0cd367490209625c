package memory

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

const (
	headKey = "z" // sorts after the keys of segments

	// A segment's key is a sequence number and a random part, in hexadecimal digits. The random part distinguishes
	// it from a segment of a journal that was deleted or restored.
	sequenceDigits = 12
	keySize        = sequenceDigits + 8

	maxSegment  = 256 << 10
	segmentCost = 1 << 10 // reading a segment takes as long as reading this many bytes
	pageSize    = 32
)

// head is the last entry of a journal. Every write replaces it.
type head struct {
	owner
	basis
	First string `json:"first"` // the keys of the oldest and the newest segment
	Last  string `json:"last"`
	Keys  int    `json:"keys"`

	Undecided int `json:"undecided,omitempty"` // the keys with that flag
	Due       int `json:"due,omitempty"`       // likewise
}

// segment describes a stored entry, which has the key of its predecessor and then operations.
type segment struct {
	key  string
	size int
}

// journal is a node's copy of one memory. Its methods require mu.
type journal struct {
	cursor  smallstate.Cursor
	cursors odb.Cursors
	turn    chan struct{} // held by the writer on this node
	used    time.Time     // guarded by Store.mu

	mu       sync.Mutex
	table    table
	basis    basis
	segments []segment
	weight   int   // the cost of reading all segments, in bytes
	visit    visit // of the latest writer
}

func (j *journal) last() string {
	if len(j.segments) == 0 {
		return ""
	}
	return j.segments[len(j.segments)-1].key
}

func (j *journal) reset() { j.table, j.basis, j.segments, j.weight = table{}, basis{}, nil, 0 }

func (j *journal) addSegment(key string, size int) {
	j.segments = append(j.segments, segment{key, size})
	j.weight += size + segmentCost
}

func (j *journal) dropBefore(first string) {
	for len(j.segments) > 0 && j.segments[0].key < first {
		j.weight -= j.segments[0].size + segmentCost
		j.segments = j.segments[1:]
	}
}

var errDiverged = errors.New("another node keeps replacing the journal")

// catchUp applies what other nodes have written. If there is nothing, it costs one small read.
func (j *journal) catchUp(ctx context.Context) (err error) {
	for range 3 {
		if err = j.readTail(ctx); !errors.Is(err, errDiverged) {
			return err
		}
		j.reset()
	}
	return err
}

// readTail returns errDiverged if the stored journal does not continue this copy.
func (j *journal) readTail(ctx context.Context) error {
	start := j.last()
	for {
		page, err := j.readPage(ctx)
		switch {
		case err != nil:
			return err
		case len(page) == 0 && j.last() == "":
			return nil
		case len(page) == 0:
			return errDiverged
		}
		for _, e := range page {
			if e.Key == headKey {
				return j.checkHead(e.Value, start)
			}
			if err := j.applySegment(e); err != nil {
				return err
			}
		}
	}
}

func (j *journal) readPage(ctx context.Context) ([]odb.CursorEntry, error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return j.cursor.Page(ctx, j.cursors, j.last(), pageSize)
}

// checkHead ends a read that started after the segment start. Without new segments, the copy's basis is the newer one.
func (j *journal) checkHead(value []byte, start string) error {
	var h head
	if json.Unmarshal(value, &h) != nil {
		return errDamaged
	}
	if h.Last != j.last() {
		return errDiverged
	}
	if h.Last != start {
		j.basis = h.basis
	}
	j.dropBefore(h.First)
	return nil
}

func (j *journal) applySegment(e odb.CursorEntry) error {
	if len(e.Key) != keySize || len(e.Value) < keySize {
		return errDamaged
	}
	if last := j.last(); last != "" && string(e.Value[:keySize]) != last {
		return errDiverged
	}
	if err := j.table.apply(e.Value[keySize:]); err != nil {
		j.reset()
		return err
	}
	j.addSegment(e.Key, len(e.Value))
	return nil
}

// append stores operations that the table already reflects. After an error, the copy is loaded again.
func (j *journal) append(ctx context.Context, w *writer, o operations) error {
	for len(o) > 0 {
		var part operations
		part, o = o.cut(maxSegment)
		previous := fmt.Sprintf("%0*s", keySize, j.last())
		sequence, _ := strconv.ParseUint(previous[:sequenceDigits], 16, 64)
		key := fmt.Sprintf("%0*x%08x", sequenceDigits, sequence+1, rand.Uint32())
		j.addSegment(key, keySize+len(part))
		if err := j.write(ctx, w, odb.CursorEntry{Key: key, Value: append([]byte(previous), part...)}); err != nil {
			return err
		}
	}
	return nil
}

// write stores entries together with the head.
func (j *journal) write(ctx context.Context, w *writer, entries ...odb.CursorEntry) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	value, err := json.Marshal(head{
		owner: w.owner, basis: j.basis, First: j.segments[0].key, Last: j.last(),
		Keys: j.table.size(), Undecided: j.table.flags.count(undecided), Due: j.table.flags.count(due),
	})
	if err == nil {
		err = j.cursor.Write(ctx, j.cursors, w.fence, append(entries, odb.CursorEntry{Key: headKey, Value: value})...)
	}
	if err != nil {
		j.reset()
	}
	return err
}

// appendTable stores every entry of the table.
func (j *journal) appendTable(ctx context.Context, w *writer) error {
	var o operations
	for key, e := range j.table.entries.All() {
		if len(o)+putSize+keyOpSize > maxSegment {
			if err := j.append(ctx, w, o); err != nil {
				return err
			}
			o = o[:0]
		}
		o.put(key, *e, j.table.before[key])
		if f := j.table.flags.of(key); f != 0 {
			o.add(opFlags+byte(f), key)
		}
	}
	for row, writer := range j.table.writers.All() {
		o.putRow(row, *writer)
	}
	return j.append(ctx, w, o)
}

// compact restates the table and deletes the earlier segments, once they cost three times as much as it. It deletes the
// oldest first, so that the remaining ones give the same table after any interruption.
func (j *journal) compact(ctx context.Context, w *writer) error {
	const slack = 1000 * segmentCost
	if j.weight < 3*putSize*(j.table.size()+j.table.writers.Len())+slack {
		return nil
	}
	obsolete := len(j.segments)
	if err := j.appendTable(ctx, w); err != nil {
		return err
	}
	obsolete = min(obsolete, len(j.segments)-1) // an empty table adds no segment
	for batch := range slices.Chunk(j.segments[:obsolete], odb.MaxBatch-1) {
		deletions := make([]odb.CursorEntry, len(batch))
		for i, s := range batch {
			deletions[i].Key = s.key
		}
		j.dropBefore(j.segments[len(batch)].key)
		if err := j.write(ctx, w, deletions...); err != nil {
			return err
		}
	}
	return nil
}
