// Package memory remembers a digest for each key that an integration has delivered, for its step changed. It neither
// reads records nor computes their digests.
package memory

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// MaxKeys is the number of keys that one integration can remember.
const MaxKeys = 2_000_000

const (
	storeTimeout = 10 * time.Second // of one request to the ODB
	keepCopy     = 48 * time.Hour   // after its last use
)

// Config holds the dependencies of a [Store].
type Config struct {
	Node     string
	Cursors  odb.Cursors // must encrypt
	Leases   odb.Leases
	Snapshot func() *odb.Snapshot // the latest configuration that the node knows
	Now      func() time.Time
	MaxKeys  int // default: [MaxKeys]

	// Targets describes the targets in a version of a package, or returns nil. If it is nil, no key becomes unconfirmed.
	Targets func(ctx context.Context, hash string) ([]Target, error)
	// RestoredAt returns when the ODB last returned to an earlier state, or the zero time. Targets requires it.
	RestoredAt func(context.Context) (time.Time, error)
}

// Store has the memories of all integrations, each identified by the definition of its service. It is safe for
// concurrent use.
type Store struct {
	cfg     Config
	restore restoreCache
	adopted bool // see [Store.Adopt]

	mu       sync.Mutex
	journals map[string]*journal // by the ID of the service
}

// New returns a store. It does not access the ODB.
func New(cfg Config) *Store {
	cfg.MaxKeys = cmp.Or(cfg.MaxKeys, MaxKeys)
	return &Store{cfg: cfg, journals: map[string]*journal{}}
}

func (s *Store) newJournal(id string) *journal {
	return &journal{cursor: smallstate.IntegrationMemory.For(id), cursors: s.cfg.Cursors, turn: make(chan struct{}, 1)}
}

func (s *Store) journalOf(id string) *journal {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.journals[id] == nil {
		s.journals[id] = s.newJournal(id)
	}
	s.journals[id].used = s.cfg.Now()
	return s.journals[id]
}

// Count returns the number of remembered keys, without loading them.
func (s *Store) Count(ctx context.Context, service odb.Definition) (int, error) {
	h, err := s.readHead(ctx, service.ID)
	if err == nil && h.Last == "" {
		h, err = s.predecessor(ctx, ownerOf(s.cfg.Snapshot(), service))
	}
	return h.Keys, err
}

// Counts returns the number of remembered keys of each service that has a readable memory, by its name.
func (s *Store) Counts(ctx context.Context) (map[string]int, error) {
	ids, err := smallstate.IntegrationMemory.Suffixes(ctx, s.cfg.Cursors)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	counts := map[string]int{}
	for _, d := range s.cfg.Snapshot().List("service") {
		if !slices.Contains(ids, d.ID) {
			continue
		}
		h, err := s.readHead(ctx, d.ID)
		if err != nil && !errors.Is(err, errDamaged) { // the runs report damage
			return nil, err
		}
		counts[d.Name] = h.Keys
	}
	return counts, nil
}

// exclusively calls change between two runs. The error is [ErrBusy] if a run takes too long.
func (s *Store) exclusively(ctx context.Context, service odb.Definition, change func(*journal, *writer) error) error {
	j := s.journalOf(service.ID)
	w, err := s.lock(ctx, j, ownerOf(s.cfg.Snapshot(), service))
	if err != nil {
		return err
	}
	defer w.release()
	j.mu.Lock()
	defer j.mu.Unlock()
	return change(j, w)
}

// Forget removes the key with a digest, and reports whether it was remembered. It waits for a run like [Store.ForgetAll].
func (s *Store) Forget(ctx context.Context, service odb.Definition, key uint64) (found bool, err error) {
	err = s.exclusively(ctx, service, func(j *journal, w *writer) error {
		if err := s.load(ctx, j, w); err != nil || j.table.find(key) == nil {
			return err
		}
		found = true
		j.table.remove(key)
		var o operations
		o.add(opForget, key)
		return j.append(ctx, w, o)
	})
	return found, err
}

// ForgetAll removes all keys, even if they are unreadable, and returns their number. The error is [ErrBusy] if a run
// does not end within 15 seconds.
func (s *Store) ForgetAll(ctx context.Context, service odb.Definition) (keys int, err error) {
	err = s.exclusively(ctx, service, func(j *journal, w *writer) error {
		keys, _ = s.Count(ctx, service) //nolint:errcheck // the number is only reported
		former, err := s.predecessor(ctx, w.owner)
		if err == nil && former.Service != "" {
			err = s.Delete(ctx, former.Service)
		}
		if err != nil {
			return err
		}
		j.reset()
		return j.cursor.Delete(ctx, s.cfg.Cursors)
	})
	return keys, err
}

// Delete removes the memory of a deleted service, by its ID. [Store.Prune] removes what a remaining run adds.
func (s *Store) Delete(ctx context.Context, id string) error {
	s.mu.Lock()
	delete(s.journals, id)
	s.mu.Unlock()
	return smallstate.IntegrationMemory.For(id).Delete(ctx, s.cfg.Cursors)
}

// Prune releases this node's unused copies, and deletes each memory whose service, channels and jobs are gone.
func (s *Store) Prune(ctx context.Context) error {
	s.mu.Lock()
	maps.DeleteFunc(s.journals, func(_ string, j *journal) bool { return s.cfg.Now().Sub(j.used) > keepCopy })
	s.mu.Unlock()
	ids, failure := smallstate.IntegrationMemory.Suffixes(ctx, s.cfg.Cursors)
	snap := s.cfg.Snapshot()
	for _, id := range ids {
		h, err := s.readHead(ctx, id)
		if err == nil && h.Last != "" && h.areGone(snap, append(h.Triggers, id)...) {
			err = s.Delete(ctx, id)
		}
		failure = errors.Join(failure, err)
	}
	return failure
}
