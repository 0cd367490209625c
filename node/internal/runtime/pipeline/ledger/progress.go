package ledger

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

const (
	markSize      = 8
	maxTailBytes  = 2 << 10   // of the marks that each commit writes again
	headerStep    = 512       // see [headerEntry]
	maxChunkBytes = 256 << 10 // of the marks in one entry
	maxUnsaved    = 10_000    // beyond it, only runs with unsaved marks or rejections stay in memory
)

func progressCursor(integration string) smallstate.Cursor {
	return smallstate.IntegrationProgress.For(digest(integration))
}

func headerID(key string) string           { return "h" + key }
func chunkID(key string, index int) string { return fmt.Sprintf("m%s%08d", key, index) }

// marks holds concatenated IDs by scope.
type marks map[string][]byte

func (m marks) add(other marks) {
	for scope, ids := range other {
		m[scope] = append(m[scope], ids...)
	}
}

func (m marks) size() (n int) {
	for _, ids := range m {
		n += len(ids)
	}
	return n
}

// cut removes and returns up to limit bytes of IDs.
func (m marks) cut(limit int) marks {
	part := marks{}
	for scope, ids := range m {
		n := min(len(ids), limit)
		part[scope], m[scope], limit = ids[:n], ids[n:], limit-n
	}
	return part
}

// header is the stored state of a run.
type header struct {
	Alias string `json:"alias,omitempty"` // the key of the header that applies instead

	ID        string                `json:"id"`
	Service   string                `json:"service"`
	CID       string                `json:"cid,omitempty"` // of the last attempt
	File      string                `json:"file,omitempty"`
	Time      time.Time             `json:"time"`
	Started   time.Time             `json:"started"`
	Updated   time.Time             `json:"updated"`
	Bulk      bool                  `json:"bulk,omitempty"` // of a file, job or rejected record
	Done      bool                  `json:"done,omitempty"`
	Counts    integrationapi.Counts `json:"counts"`
	Rejected  int                   `json:"rejected,omitempty"`  // stored rejections
	Reached   int                   `json:"reached,omitempty"`   // the most marks that one attempt has passed
	Tail      marks                 `json:"tail,omitempty"`      // the marks that are in no chunk yet
	Chunks    int                   `json:"chunks,omitempty"`    // entries with further marks
	Allocated int                   `json:"allocated,omitempty"` // chunks, including those of an earlier run of the message

	// Only if the integration overwrites by key.
	Age     int64  `json:"age,omitempty"`      // see [ageState]
	LateAge int64  `json:"late_age,omitempty"` // see [attempt.writeAge]
	Version string `json:"version,omitempty"`  // of the package with which the run began

	Restored time.Time `json:"restored,omitzero"`  // the restore despite which an operator has sent the input
	HasHeld  bool      `json:"has_held,omitempty"` // see [attempt.spareNewerValues]

	Request string `json:"request,omitempty"` // the fingerprint, while it has a [requestEntry]

	Intent *commitIntent `json:"intent,omitempty"`

	Arrived []string `json:"arrived,omitempty"` // see [store.Begun.Arrived]

	HasResponses bool `json:"has_responses,omitempty"` // it or an earlier run of the message has stored any

	TruncationReported bool `json:"truncation_reported,omitempty"` // an attempt has failed with that reason

	// Of a file: the IDs of its channel and message.
	FileChannel string `json:"file_channel,omitempty"`
	FileMessage string `json:"file_message,omitempty"`

	Checksum string `json:"checksum,omitempty"` // of a file's content, if it is known

	Targets json.RawMessage `json:"targets,omitempty"` // to which the marks refer; see [decodeTargets]
}

// encodeTargets returns nil for nil.
func encodeTargets(targets []*store.Identity) (json.RawMessage, error) {
	if targets == nil {
		return nil, nil
	}
	return value.Marshal(targets)
}

// decodeTargets returns a copy that the run may change.
func decodeTargets(stored json.RawMessage) (targets []*store.Identity, err error) {
	if len(stored) > 0 {
		err = value.Unmarshal(stored, &targets)
	}
	return targets, err
}

func (h *header) hasMarks() bool { return h.Chunks > 0 || h.Tail.size() > 0 }

// progress is a run's header, and what has yet to be stored.
type progress struct {
	generation
	key     string
	request *request // nil unless it is a synchronous request

	mu sync.Mutex
	header
	stored     bool // the ODB has a header
	unread     bool // the ODB was unavailable when the run began, so it may have another header
	dirty      bool
	newMarks   marks
	newLetters []deadletter.Rejected

	newResponses []odb.CursorEntry
}

func (p *progress) hasUnsavedWork() bool {
	return len(p.newLetters) > 0 || p.newMarks.size() > 0 || p.Intent != nil
}

// save stores the rejections, and then the responses, the marks and the header. After an error, it can be called again.
// The caller holds p.mu.
func (l *Ledger) save(ctx context.Context, p *progress) error { return l.saveWith(ctx, p, l.write) }

func (l *Ledger) saveWith(ctx context.Context, p *progress, write func(context.Context, smallstate.Cursor, []odb.CursorEntry) error) error {
	if l.cfg.ODBDown() {
		return errODBDown
	}
	cursor := progressCursor(p.integration)
	if p.unread {
		var earlier header
		if _, err := l.read(ctx, cursor, headerID(p.key), &earlier); err != nil {
			return err
		}
		p.unread, p.Allocated = false, earlier.Allocated
		p.HasResponses = p.HasResponses || earlier.HasResponses
		if earlier.ID == p.ID {
			p.Tail, p.Chunks = earlier.Tail, earlier.Chunks
		}
	}
	if err := l.storeLetters(ctx, p); err != nil {
		return err
	}
	p.Updated = l.cfg.Now() // a write that fails may still be applied, and must not seem to be that of a later attempt
	next := p.header
	next.Tail = marks{}
	next.Tail.add(p.Tail)
	next.Tail.add(p.newMarks)
	entries := slices.Clone(p.newResponses)
	for next.Tail.size() > maxTailBytes {
		entries = append(entries, entryOf(chunkID(p.key, next.Chunks), next.Tail.cut(maxChunkBytes)))
		next.Chunks++
	}
	next.Allocated = max(next.Allocated, next.Chunks)
	entries = append(entries, p.requestEntries(&next)...)
	for batch := range slices.Chunk(append(entries, headerEntry(p.key, &next)), odb.MaxBatchBytes/odb.MaxCursorValue) {
		if err := write(ctx, cursor, batch); err != nil {
			return err
		}
	}
	p.header, p.newMarks, p.stored, p.dirty = next, marks{}, true, false
	p.newResponses = nil
	if p.request != nil {
		p.request.wasMissed()
	}
	return nil
}

// headerEntry pads the header of a run that is adding marks, so that its size rarely changes. SQLite then overwrites
// its pages in place, instead of freeing and allocating them, which writes three times as many.
func headerEntry(key string, h *header) odb.CursorEntry {
	entry := entryOf(headerID(key), h)
	if !h.Done && h.hasMarks() {
		entry.Value = append(entry.Value, bytes.Repeat([]byte(" "), headerStep-len(entry.Value)%headerStep)...)
	}
	return entry
}

// loadMarks returns the sorted IDs of each scope.
func (l *Ledger) loadMarks(ctx context.Context, p *progress) (map[string][]uint64, error) {
	all := map[string][]uint64{}
	add := func(m marks) {
		for scope, ids := range m {
			list := all[scope]
			for ; len(ids) >= markSize; ids = ids[markSize:] {
				list = append(list, binary.BigEndian.Uint64(ids))
			}
			all[scope] = list
		}
	}
	add(p.Tail)
	for first := 0; first < p.Chunks; first += pageSize {
		n := min(pageSize, p.Chunks-first)
		page, err := l.readPage(ctx, progressCursor(p.integration), chunkID(p.key, first), n)
		if err != nil {
			return nil, err
		}
		for _, e := range page {
			var chunk marks
			if e.Key >= chunkID(p.key, first+n) {
				break
			}
			if err := json.Unmarshal(e.Value, &chunk); err != nil {
				return nil, err
			}
			add(chunk)
		}
	}
	for _, ids := range all {
		slices.Sort(ids)
	}
	return all, nil
}

// saveUnsaved stores the progress of attempts that have ended.
func (l *Ledger) saveUnsaved(ctx context.Context) (failure error) {
	l.mu.Lock()
	all := slices.Collect(maps.Values(l.unsaved))
	l.mu.Unlock()
	for _, p := range all {
		if err := l.saveEnded(ctx, p); err != nil {
			failure = err
		}
	}
	return failure
}

// isSupersededBy reports whether a later attempt has stored a header. One that began without the ODB adds its marks
// to any unfinished run.
func (p *progress) isSupersededBy(stored header) bool {
	if p.unread {
		return stored.Done && stored.ID == p.ID
	}
	return stored.Updated.After(p.Updated)
}

// saveEnded stores the progress of an attempt that has ended, unless a later one has stored its own.
func (l *Ledger) saveEnded(ctx context.Context, p *progress) error {
	if l.cfg.ODBDown() {
		return errODBDown
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dirty {
		var current header
		_, err := l.read(ctx, progressCursor(p.integration), headerID(p.key), &current)
		if err == nil && !p.isSupersededBy(current) {
			err = l.save(ctx, p)
		}
		if err != nil {
			return err
		}
		p.dirty = false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.unsaved[p.key] == p {
		delete(l.unsaved, p.key)
	}
	return nil
}
