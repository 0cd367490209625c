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

// Store is the part of the ODB that a ledger uses.
type Store interface {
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

// Config holds the dependencies of a [Ledger]. Secrets and AdmitGroups are optional, and so are the rules
// of a feature that is not used.
type Config struct {
	Node  string
	Dir   string // holds records that the ODB does not have yet; created on demand
	Store Store
	Admit func(context.Context) error // fails unless every member supports [odb.OnceRecords]
	Now   func() time.Time
	Log   *slog.Logger

	Cipher          Cipher
	AdmitEncryption func(context.Context) error          // the error is Invalid while a member cannot read encrypted records
	AdmitResults    func(context.Context) error          // likewise for encrypted results of ctx.once
	ContentRule     func(channel string) api.ContentRule // also for a job, or for "" if there is neither

	AdmitGroups func(context.Context) error // likewise for [Tracker.ReadGroup]

	Question func(Progress) Question // describes an [Effect] that has stored none
	Claims   ClaimRules
	Steps    Steps

	Secrets *redact.Values // masked in the records that operators see
}

// Ledger stores the outcomes of a cluster's operations. It is safe for concurrent use.
type Ledger struct {
	cfg        Config
	outbox     outbox
	changes    groupCommit
	snapshot   atomic.Pointer[odb.Snapshot]
	hasDevices atomic.Bool
	admitted   atomic.Bool
	encrypts   atomic.Bool // every member can read encrypted records
	bypassODB  atomic.Bool // a request has failed, so calls do not wait for the ODB until Run reaches it
	active     sync.Map    // the keys and origins of the device writes of running calls

	readsGroups     atomic.Bool // every member finds effects by the prefix of their keys
	encryptsResults atomic.Bool // every member can read encrypted results
}

// New returns a ledger.
func New(cfg Config) *Ledger {
	cfg.Log = cfg.Log.With("component", "outcomes")
	l := &Ledger{cfg: cfg, outbox: outbox{dir: cfg.Dir, log: cfg.Log}}
	l.changes.store, l.changes.turn = l.change, make(chan struct{}, 1)
	return l
}

// Apply follows the configuration.
func (l *Ledger) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	l.snapshot.Store(snap)
	found := false
	for _, d := range odb.Each[*odb.OutgoingSpec](snap) {
		found = found || isDeviceType(d.S)
	}
	l.hasDevices.Store(found)
	return nil
}

// odbWait is the longest time that a call waits for one request about its records.
const odbWait = 2 * time.Second

// Run moves local records to the ODB until ctx ends.
func (l *Ledger) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if l.bypassODB.Load() {
			_, err := l.get(ctx, ReservedPrefix)
			l.bypassODB.Store(err != nil)
		}
		_, _ = l.admitEncryption(ctx)                                 // the outbox needs the result when the ODB is unavailable
		_, _ = admitOnce(ctx, &l.encryptsResults, l.cfg.AdmitResults) // likewise
		_ = l.admitGroups(ctx)                                        // likewise
		l.outbox.flush(func(c odb.OnceChange) error { return l.change(ctx, c) })
		backoff.Sleep(ctx, time.Second)
	}
	return nil
}

func (l *Ledger) admit(ctx context.Context) error {
	if l.admitted.Load() {
		return nil
	}
	err := l.cfg.Admit(ctx)
	l.admitted.Store(err == nil)
	return err
}

func (l *Ledger) change(ctx context.Context, changes ...odb.OnceChange) error {
	if err := l.admit(ctx); err != nil {
		return err
	}
	stored := slices.Clone(changes)
	for i, c := range changes {
		var err error
		if stored[i].To, err = l.Encrypted(ctx, c.To); err != nil {
			return err
		}
	}
	return l.cfg.Store.ChangeOnces(ctx, stored)
}

// get returns a record of the ODB; its State is empty if there is none.
func (l *Ledger) get(ctx context.Context, key string) (odb.Once, error) {
	found, err := l.cfg.Store.ListOnces(ctx, odb.OnceQuery{Key: key})
	if err != nil || len(found) == 0 {
		return odb.Once{}, err
	}
	return found[0], nil
}

// read is like [Ledger.get], but prefers a change that the ODB does not have yet.
func (l *Ledger) read(ctx context.Context, key string) (odb.Once, error) {
	if o, local := l.outbox.get(key); local {
		return o, nil
	}
	return l.get(ctx, key)
}

// briefly runs a request for a call that must continue without the ODB, even if the call was canceled.
func (l *Ledger) briefly(ctx context.Context, request func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), odbWait)
	defer cancel()
	err := request(ctx)
	if err != nil && !isRejection(err) {
		l.bypassODB.Store(true)
	}
	return err
}

// lookUp returns a record as far as this node can know it.
func (l *Ledger) lookUp(ctx context.Context, key string) odb.Once {
	o, local := l.outbox.get(key)
	if !local && !l.bypassODB.Load() {
		_ = l.briefly(ctx, func(ctx context.Context) (err error) { // the call continues without it
			o, err = l.get(ctx, key)
			return err
		})
	}
	return o
}

// put applies a change to the ODB or else stores it locally, and returns false after a conflict. isNew
// means that the ODB does not have the record.
func (l *Ledger) put(ctx context.Context, c odb.OnceChange, isNew bool) bool {
	if _, local := l.outbox.get(c.To.Key); !local && !l.bypassODB.Load() {
		err := l.briefly(ctx, func(ctx context.Context) error { return l.changes.commit(ctx, c) })
		if err == nil || odb.KindOf(err) == odb.Conflict {
			return err == nil
		}
		isNew = isNew && !l.admitted.Load() // otherwise the change may have been applied
	}
	c.To = l.encryptedLocally(c.To)
	l.outbox.put(c, isNew)
	return true
}

const (
	pageSize      = 50 // a record can have 1 MiB
	firstPageSize = 2  // most prefixes have no records, and the page then holds those of others
)

// scan visits the ODB's records that follow after and have a prefix, until visit returns false.
func (l *Ledger) scan(ctx context.Context, prefix, after string, visit func(odb.Once) bool) error {
	after = max(prefix, after)
	for limit := firstPageSize; ; limit = pageSize {
		page, err := l.cfg.Store.ListOnces(ctx, odb.OnceQuery{After: after, Limit: limit})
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
