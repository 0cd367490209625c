// Package outcomes records operations that must not be repeated, so that an operator can settle those whose
// outcome is unknown. Package state claims the keys of ctx.once, and package failures resends messages.
package outcomes

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Database is the part of the ODB that a store uses.
type Database interface {
	odb.OnceRecords
	odb.Marks
	// RenewOnce extends a claim; see [odb.Onces].
	RenewOnce(ctx context.Context, o odb.Once, ttl time.Duration) error
}

// Steps recognizes the calls that are steps of workflows. A decision does not resend them.
type Steps interface {
	// RunOf returns WORKFLOW/ID if root is a step, and otherwise "".
	RunOf(root *service.Call) string
	// RetryAdvice says how to continue a run after a decision about one of its operations.
	RetryAdvice(run string) error
}

// Config holds the dependencies of a [Store]. Secrets is optional, and so are the rules of a feature that is not used.
type Config struct {
	Node string
	Dir  string // holds records that the ODB does not have yet; created on demand
	ODB  Database
	Now  func() time.Time
	Log  *slog.Logger

	Cipher      Cipher
	ContentRule func(channel string) api.ContentRule // also for a job, or for "" if there is neither

	// RequireUpgraded returns an Invalid error until every member runs this release. Results of ctx.once are then
	// encrypted, and [Tracker.ReadGroup] finds all effects.
	RequireUpgraded func(ctx context.Context, usedBy string) error

	Question func(Progress) Question // describes an [Effect] that has stored none
	Claims   ClaimRules
	Steps    Steps

	Secrets *redact.Values // masked in the records that operators see
}

// Store stores the outcomes of a cluster's operations. It is safe for concurrent use.
type Store struct {
	cfg        Config
	outbox     outbox
	changes    groupCommit
	snapshot   atomic.Pointer[odb.Snapshot]
	hasDevices atomic.Bool
	bypassODB  atomic.Bool // a request has failed, so calls do not wait for the ODB until Run reaches it
	active     sync.Map    // the keys and origins of the device writes of running calls
	upgraded   atomic.Bool // [Config.RequireUpgraded] has succeeded
}

// New returns a store.
func New(cfg Config) *Store {
	cfg.Log = cfg.Log.With("component", "outcomes")
	s := &Store{cfg: cfg, outbox: outbox{dir: cfg.Dir, log: cfg.Log}}
	s.changes.store, s.changes.turn = s.change, make(chan struct{}, 1)
	return s
}

// Apply follows the configuration.
func (s *Store) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	s.snapshot.Store(snap)
	found := false
	for _, d := range odb.Each[*odb.OutgoingSpec](snap) {
		found = found || isDeviceType(d.S)
	}
	s.hasDevices.Store(found)
	return nil
}

// odbWait is the longest time that a call waits for one request about its records.
const odbWait = 2 * time.Second

// Run moves local records to the ODB until ctx ends.
func (s *Store) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if s.bypassODB.Load() {
			_, err := s.get(ctx, ReservedPrefix)
			s.bypassODB.Store(err != nil)
		}
		_, _ = s.isUpgraded(ctx) // the outbox needs the result when the ODB is unavailable
		s.outbox.flush(func(c odb.OnceChange) error { return s.change(ctx, c) })
		backoff.Sleep(ctx, time.Second)
	}
	return nil
}

// isUpgraded reports whether the upgrade is complete, and remembers that. The error means that this is unknown.
func (s *Store) isUpgraded(ctx context.Context) (bool, error) {
	if s.upgraded.Load() {
		return true, nil
	}
	err := s.cfg.RequireUpgraded(ctx, "the record")
	if odb.KindOf(err) == odb.Invalid {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	s.upgraded.Store(true)
	return true, nil
}

func (s *Store) change(ctx context.Context, changes ...odb.OnceChange) error {
	stored := slices.Clone(changes)
	for i, c := range changes {
		var err error
		if stored[i].To, err = s.Encrypted(ctx, c.To); err != nil {
			return err
		}
	}
	return s.cfg.ODB.ChangeOnces(ctx, stored)
}

// get returns a record of the ODB; its State is empty if there is none.
func (s *Store) get(ctx context.Context, key string) (odb.Once, error) {
	found, err := s.cfg.ODB.ListOnces(ctx, odb.OnceQuery{Key: key})
	if err != nil || len(found) == 0 {
		return odb.Once{}, err
	}
	return found[0], nil
}

// read is like [Store.get], but prefers a change that the ODB does not have yet.
func (s *Store) read(ctx context.Context, key string) (odb.Once, error) {
	if o, local := s.outbox.get(key); local {
		return o, nil
	}
	return s.get(ctx, key)
}

// briefly runs a request for a call that must continue without the ODB, even if the call was canceled.
func (s *Store) briefly(ctx context.Context, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), odbWait)
	defer cancel()
	err := request(ctx)
	if err != nil && !isRejection(err) {
		s.bypassODB.Store(true)
	}
	return err
}

// lookUp returns a record as far as this node can know it.
func (s *Store) lookUp(ctx context.Context, key string) odb.Once {
	o, local := s.outbox.get(key)
	if !local && !s.bypassODB.Load() {
		_ = s.briefly(ctx, func(ctx context.Context) (err error) { // the call continues without it
			o, err = s.get(ctx, key)
			return err
		})
	}
	return o
}

// put applies a change to the ODB or else stores it locally, and returns false after a conflict. isNew
// means that the ODB does not have the record.
func (s *Store) put(ctx context.Context, c odb.OnceChange, isNew bool) bool {
	if _, local := s.outbox.get(c.To.Key); !local && !s.bypassODB.Load() {
		err := s.briefly(ctx, func(ctx context.Context) error { return s.changes.commit(ctx, c) })
		if err == nil || odb.KindOf(err) == odb.Conflict {
			return err == nil
		}
		isNew = false // the change may have been applied
	}
	c.To = s.encryptedLocally(c.To)
	s.outbox.put(c, isNew)
	return true
}

const (
	pageSize      = 50 // a record can have 1 MiB
	firstPageSize = 2  // most prefixes have no records, and the page then holds those of others
)

// scan visits the ODB's records that follow after and have a prefix, until visit returns false.
func (s *Store) scan(ctx context.Context, prefix, after string, visit func(odb.Once) bool) error {
	after = max(prefix, after)
	for limit := firstPageSize; ; limit = pageSize {
		page, err := s.cfg.ODB.ListOnces(ctx, odb.OnceQuery{After: after, Limit: limit})
		for _, o := range page {
			after = o.Key
			if !strings.HasPrefix(o.Key, prefix) || !visit(o) {
				return err
			}
		}
		if err != nil || len(page) < limit {
			return err
		}
	}
}
