package file

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
)

// The keys of a ledger are "f_HASH" for a file name, and "j_HASH_N" for segment N of the journal
// of a message ID.
const (
	filePrefix    = "f_"
	journalPrefix = "j_"

	maxDeletes = 200 // per write to the ODB
)

func ledgerKey(prefix, text string) string {
	sum := sha256.Sum256([]byte(text))
	return prefix + hex.EncodeToString(sum[:16])
}

// odbError is a failure to read or write a ledger.
type odbError struct{ error }

func (e odbError) Unwrap() error { return e.error }

func isODBError(err error) bool { return errors.As(err, new(odbError)) }

// outcome is what a ledger stores for a file that was processed or has failed.
type outcome struct {
	ID      string             `json:"id"` // has the file's name, size and time
	Failure *connector.Failure `json:"failure,omitempty"`
	Delete  bool               `json:"delete,omitempty"` // the file must still be deleted
}

// ledger is the cursor of a [tracker], with a copy in memory.
type ledger struct {
	cursor  connector.Cursor
	removes atomic.Bool // the server has removed the last file after its download

	mu           sync.Mutex
	files        map[string]outcome
	journals     map[string][]byte
	retained     map[string]retained
	started      map[string]retained
	savedRemoves bool
}

func loadLedger(ctx context.Context, cursor connector.Cursor) (*ledger, error) {
	entries, err := cursor.Load(ctx)
	if err != nil {
		return nil, fmt.Errorf("load the list of processed files: %w", err)
	}
	l := &ledger{cursor: cursor, files: map[string]outcome{}, journals: map[string][]byte{}, retained: map[string]retained{}, started: map[string]retained{}}
	l.apply(entries)
	l.removes.Store(l.savedRemoves)
	return l, nil
}

func (l *ledger) apply(entries map[string][]byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, value := range entries {
		var o outcome
		var r retained
		switch {
		case key == removesKey:
			l.savedRemoves = len(value) > 0
		case len(value) == 0:
			delete(l.started, key)
			delete(l.files, key)
			delete(l.journals, key)
			delete(l.retained, key)
		case strings.HasPrefix(key, journalPrefix):
			l.journals[key] = value
		case strings.HasPrefix(key, filePrefix) && json.Unmarshal(value, &o) == nil:
			l.files[key] = o
		case strings.HasPrefix(key, retainedPrefix) && json.Unmarshal(value, &r) == nil:
			l.retained[key] = r
		case strings.HasPrefix(key, startedPrefix) && json.Unmarshal(value, &r) == nil:
			l.started[key] = r
		}
	}
}

func (l *ledger) save(ctx context.Context, entries map[string][]byte) error {
	if err := l.cursor.Save(ctx, entries); err != nil {
		return odbError{err}
	}
	l.apply(entries)
	return nil
}

// outcome returns the outcome of a message; false if it has none.
func (l *ledger) outcome(id string) (outcome, bool) {
	if r, ok := l.retainedFile(id); ok {
		return outcome{ID: id, Failure: r.Failure}, !r.waiting()
	}
	o := l.fileOutcome(ledgerKey(filePrefix, originalName(id)))
	return o, o.ID == id && id != ""
}

func (l *ledger) fileOutcome(key string) outcome {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.files[key]
}

// record replaces the outcome of an earlier version of the file.
func (l *ledger) record(ctx context.Context, o outcome) error {
	const maxText = 16 << 10
	value, err := json.Marshal(o)
	if err == nil && len(value) > maxText && o.Failure != nil {
		o.Failure.Details, o.Failure.Error = nil, truncate(o.Failure.Error, maxText)
		value, err = json.Marshal(o)
	}
	if err != nil {
		return err
	}
	entries, key := l.endDownload(o.ID), ledgerKey(filePrefix, originalName(o.ID))
	entries[key] = value
	r, ok := l.retainedFile(o.ID)
	if !ok {
		return l.save(ctx, entries)
	}
	if r.Failure, r.Done = o.Failure, o.Failure == nil; r.Gone || !r.Done {
		delete(entries, key) // a newer file can have the name
	}
	return l.saveRetained(ctx, r, entries)
}

func (l *ledger) failures() (all []connector.Failure) {
	add := func(name string, why *connector.Failure) {
		if why != nil {
			all = append(all, *why)
			all[len(all)-1].ID = name
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.files {
		add(originalName(o.ID), o.Failure)
	}
	for _, r := range l.retained {
		add(r.File.Name, r.Failure)
	}
	return all
}

// prune deletes the outcomes of files that are not in the listing, and the journals that no
// listed file can continue.
func (l *ledger) prune(ctx context.Context, listing []Info) error {
	return l.drop(ctx, l.obsolete(listing))
}

func (l *ledger) drop(ctx context.Context, all []string) error {
	for keys := range slices.Chunk(all, maxDeletes) {
		entries := make(map[string][]byte, len(keys))
		for _, key := range keys {
			entries[key] = nil
		}
		if err := l.save(ctx, entries); err != nil {
			return fmt.Errorf("update the list of processed files: %w", err)
		}
	}
	return nil
}

func (l *ledger) obsolete(listing []Info) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	live := make(map[string]bool, len(listing))
	for _, f := range listing {
		key := ledgerKey(filePrefix, f.Name)
		live[key] = true
		if len(l.journals) == 0 {
			continue
		}
		if o, id := l.files[key], messageID(f); o.ID != id || o.Failure != nil {
			live[ledgerKey(journalPrefix, id)] = true
		}
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(l.files)), maps.Keys(l.journals))
	const hashed = len(filePrefix) + 32
	return slices.DeleteFunc(keys, func(key string) bool { return live[key[:min(len(key), hashed)]] })
}

// ledgerSegments stores the journal of one message in a ledger.
type ledgerSegments struct {
	*ledger
	id string
}

func (s ledgerSegments) key(n int64) string {
	return ledgerKey(journalPrefix, s.id) + "_" + strconv.FormatInt(n, 10)
}

func (s ledgerSegments) load(_ context.Context, n int64) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.journals[s.key(n)], nil
}

func (s ledgerSegments) store(ctx context.Context, n int64, data []byte) error {
	return s.save(ctx, map[string][]byte{s.key(n): data})
}

func (s ledgerSegments) remove(ctx context.Context, n int64) (bool, error) {
	if data, err := s.load(ctx, n); len(data) == 0 {
		return false, err
	}
	return true, s.store(ctx, n, nil)
}
