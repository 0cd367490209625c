package ledger

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// MaxWrittenKeys is the number of different keys that the write log of an integration retains.
const MaxWrittenKeys = 1_000_000

const (
	writeSize       = 20     // of an encoded write, in bytes
	writesPerChunk  = 12_000 // about 240 kB
	maxChunks       = 200    // of a log that is not compacted
	chunkPrefix     = "w"    // follows watchID
	reloadWritesGap = 30 * time.Second

	// unknownKey stands for the keys that the log lacks. Its position is that of the latest input that wrote one.
	unknownKey uint64 = 0
)

// position orders the records of an integration: by the age of their input (see [ageState]), and then by line.
type position struct {
	micros int64
	line   uint32
}

func (p position) compare(other position) int {
	return cmp.Or(cmp.Compare(p.micros, other.micros), cmp.Compare(p.line, other.line))
}

// writes holds the latest position that has written each key.
type writes map[uint64]position

func writesCursor(integration string) smallstate.Cursor {
	return smallstate.IntegrationWrites.For(digest(integration))
}

func keyDigest(table, key string) uint64 {
	sum := sha256.Sum256([]byte(table + "\x00" + key))
	return binary.BigEndian.Uint64(sum[:])
}

func (w writes) add(key uint64, at position) {
	if at.compare(w[key]) > 0 {
		w[key] = at
	}
}

// trim retains the latest keys.
func (w writes) trim(limit int) {
	if len(w) <= limit {
		return
	}
	all := slices.SortedFunc(maps.Values(w), position.compare)
	dropped := all[len(all)-limit-1]
	maps.DeleteFunc(w, func(key uint64, at position) bool { return key != unknownKey && at.compare(dropped) <= 0 })
	w.add(unknownKey, dropped)
}

// chunks returns entries whose keys follow those of earlier writes.
func (w writes) chunks(now time.Time) (entries []odb.CursorEntry) {
	data := make([]byte, 0, len(w)*writeSize)
	for key, at := range w {
		data = binary.BigEndian.AppendUint64(data, key)
		data = binary.BigEndian.AppendUint64(data, uint64(at.micros)) //nolint:gosec // it is after 1970
		data = binary.BigEndian.AppendUint32(data, at.line)
	}
	id := digest(odb.NewID())
	for chunk := range slices.Chunk(data, writesPerChunk*writeSize) {
		entries = append(entries, odb.CursorEntry{Key: fmt.Sprintf("%s%016x%s%04x", chunkPrefix, now.UnixMicro(), id, len(entries)), Value: chunk})
	}
	return entries
}

// loadedWrites is the part of a write log that has been read.
type loadedWrites struct {
	writes
	chunks []string // their keys
	latest int64    // the time of the latest position
	at     time.Time
}

func (log *loadedWrites) note(key uint64, at position) {
	log.add(key, at)
	log.latest = max(log.latest, at.micros)
}

// load reads the chunks that follow those that it has.
func (l *Ledger) load(ctx context.Context, cursor smallstate.Cursor, log *loadedWrites) error {
	for {
		after := chunkPrefix
		if len(log.chunks) > 0 {
			after = log.chunks[len(log.chunks)-1]
		}
		page, err := l.readPage(ctx, cursor, after, pageSize)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, e := range page {
			log.chunks = append(log.chunks, e.Key)
			for data := e.Value; len(data) >= writeSize; data = data[writeSize:] {
				at := position{int64(binary.BigEndian.Uint64(data[8:])), binary.BigEndian.Uint32(data[16:])} //nolint:gosec // see chunks
				log.note(binary.BigEndian.Uint64(data), at)
			}
			if len(log.writes) > MaxWrittenKeys*3/2 {
				log.trim(MaxWrittenKeys)
			}
		}
	}
}

// writeLogs is what a node holds of the write logs, by integration.
type writeLogs struct {
	mu      sync.Mutex
	unsaved map[string]writes

	busy   sync.Mutex // held during I/O; guards loaded
	loaded map[string]*loadedWrites
}

// buffer adds writes to those that the next flush stores.
func (w *writeLogs) buffer(integration string, more writes) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all := w.unsaved[integration]
	if all == nil {
		w.unsaved[integration] = more
		return
	}
	for key, at := range more {
		all.add(key, at)
	}
	if len(all) > MaxWrittenKeys { // the ODB has been unavailable
		all.trim(MaxWrittenKeys / 2)
	}
}

func (l *Ledger) appendWrites(ctx context.Context, cursor smallstate.Cursor, w writes) error {
	if l.cfg.ODBDown() {
		return errODBDown
	}
	for batch := range slices.Chunk(w.chunks(l.cfg.Now()), odb.MaxBatchBytes/odb.MaxCursorValue) {
		if err := l.write(ctx, cursor, batch); err != nil {
			return err
		}
	}
	return nil
}

// saveWrites stores the buffered writes of an integration. The caller holds l.writes.busy.
func (l *Ledger) saveWrites(ctx context.Context, integration string) error {
	l.writes.mu.Lock()
	taken := l.writes.unsaved[integration]
	delete(l.writes.unsaved, integration)
	l.writes.mu.Unlock()
	if len(taken) == 0 {
		return nil
	}
	err := l.appendWrites(ctx, writesCursor(integration), taken)
	if err != nil {
		l.writes.buffer(integration, taken)
		return err
	}
	// The chunks of a node whose clock is behind precede those that were loaded.
	if log := l.writes.loaded[integration]; log != nil {
		for key, at := range taken {
			log.note(key, at)
		}
	}
	return nil
}

func (l *Ledger) flushWritesOf(ctx context.Context, integration string) error {
	l.writes.busy.Lock()
	defer l.writes.busy.Unlock()
	return l.saveWrites(ctx, integration)
}

// unloadWrites makes the next comparison read the whole log.
func (l *Ledger) unloadWrites(integration string) {
	l.writes.busy.Lock()
	defer l.writes.busy.Unlock()
	delete(l.writes.loaded, integration)
}

// flushWrites stores all buffered writes, and frees the logs that resends have loaded.
func (l *Ledger) flushWrites(ctx context.Context) (err error) {
	l.writes.busy.Lock()
	defer l.writes.busy.Unlock()
	maps.DeleteFunc(l.writes.loaded, func(_ string, log *loadedWrites) bool { return l.cfg.Now().Sub(log.at) > reloadWritesGap })
	l.writes.mu.Lock()
	names := slices.Collect(maps.Keys(l.writes.unsaved))
	l.writes.mu.Unlock()
	for _, name := range names {
		err = errors.Join(err, l.saveWrites(ctx, name))
	}
	return err
}

// withWrites calls use with the current write log of an integration.
func (l *Ledger) withWrites(ctx context.Context, integration string, use func(*loadedWrites)) error {
	l.writes.busy.Lock()
	defer l.writes.busy.Unlock()
	if err := l.saveWrites(ctx, integration); err != nil {
		return err
	}
	log := l.writes.loaded[integration]
	if log == nil {
		log = &loadedWrites{writes: writes{}, at: l.cfg.Now()}
		l.writes.loaded[integration] = log
	}
	if err := l.load(ctx, writesCursor(integration), log); err != nil {
		return err
	}
	use(log)
	return nil
}

// compactWrites replaces the chunks of a long log with the latest write of each key, up to limit keys.
func (l *Ledger) compactWrites(ctx context.Context, cursor smallstate.Cursor, limit int) error {
	log := &loadedWrites{writes: writes{}}
	if err := l.load(ctx, cursor, log); err != nil || len(log.chunks) <= maxChunks && len(log.writes) <= limit+1 {
		return err
	}
	log.trim(limit)
	if err := l.appendWrites(ctx, cursor, log.writes); err != nil {
		return err
	}
	for keys := range slices.Chunk(log.chunks, odb.MaxBatch) {
		var deletions []odb.CursorEntry
		for _, key := range keys {
			deletions = append(deletions, odb.CursorEntry{Key: key})
		}
		if err := l.write(ctx, cursor, deletions); err != nil {
			return err
		}
	}
	return nil
}
