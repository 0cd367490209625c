package durable

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// ODB gives access to the node's current database, which can change at run time. *link.Link implements
// it.
type ODB interface {
	// Durable passes the current database's message storage to call. op names the operation in errors.
	Durable(op string, call func(odb.Durable) error) error
}

// FixedODB is an [ODB] that always uses the same database.
type FixedODB struct{ Store odb.Durable }

// Durable implements [ODB].
func (f FixedODB) Durable(_ string, call func(odb.Durable) error) error { return call(f.Store) }

// Config holds the dependencies of a [Store].
type Config struct {
	ODB  ODB
	Ring *security.Keyring
	// BeforePruningRuns precedes the deletion of the runs that finished more than age ago. Its error prevents
	// that. It may be nil.
	BeforePruningRuns func(ctx context.Context, age time.Duration) error
	// External returns the encrypted values that are stored elsewhere. It may be nil.
	External func() External
	// FetchKey asks other nodes for an encryption key that Ring lacks. It may be nil.
	FetchKey func(ctx context.Context, id string)
	// Metadata gives access to the ODB's metadata entries. They store the key history, from which a node
	// learns that it missed a key rotation, and the retention periods. It may be nil.
	Metadata odb.Marks
	// Leases fences the writes of [Store.Prune], which requires it.
	Leases odb.Leases
	// Now is the clock. It defaults to [time.Now].
	Now func() time.Time
}

// Store implements [odb.Queues], [odb.DeadLetters], [odb.Cursors] and [odb.Workflows]. Callers pass and receive
// plaintext; the contents are encrypted in the ODB. It is safe for concurrent use.
type Store struct {
	cfg Config

	fetchMu         sync.Mutex
	lastFailedFetch time.Time

	keyChecked atomic.Pointer[time.Time] // when the key was last verified to be current

	corruptMu sync.Mutex
	corrupt   map[string][]int64 // sequence numbers of skipped messages, by queue

	reencryptMu  sync.Mutex
	reencryption Reencryption
}

var (
	_ odb.Queues      = (*Store)(nil)
	_ odb.DeadLetters = (*Store)(nil)
	_ odb.Cursors     = (*Store)(nil)
)

// New returns a store. It does not access the ODB.
func New(cfg Config) *Store {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	return &Store{cfg: cfg, corrupt: map[string][]int64{}}
}

// callODB runs do on the current database. op names the operation in errors.
func callODB[R any](s *Store, op string, do func(odb.Durable) (R, error)) (result R, err error) {
	err = s.cfg.ODB.Durable(op, func(d odb.Durable) error {
		result, err = do(d)
		return err
	})
	return result, err
}

// exec is like [callODB], for an operation that returns only an error.
func (s *Store) exec(op string, do func(odb.Durable) error) error {
	_, err := callODB(s, op, func(d odb.Durable) (struct{}, error) { return struct{}{}, do(d) })
	return err
}

// Enqueue implements [odb.Queues].
func (s *Store) Enqueue(ctx context.Context, publications []odb.Publication) ([]odb.Enqueued, error) {
	if err := s.useCurrentKey(ctx, "publish messages"); err != nil {
		return nil, err
	}
	if err := s.CheckSpace(ctx, storedSize(publications)); err != nil {
		return nil, err
	}
	encrypted := make([]odb.Publication, len(publications))
	for i, p := range publications {
		var err error
		if p.Body, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadQueued}, p.Body); err != nil {
			return nil, err
		}
		encrypted[i] = p
	}
	return callODB(s, "publish messages", func(d odb.Durable) ([]odb.Enqueued, error) { return d.Enqueue(ctx, encrypted) })
}

// SettleQueued implements [odb.Queues]: it removes messages or records their delivery attempts.
func (s *Store) SettleQueued(ctx context.Context, settlements []odb.Settlement) error {
	return s.exec("settle messages", func(d odb.Durable) error { return d.SettleQueued(ctx, settlements) })
}

// ReleaseDelayed implements [odb.Queues]: it makes a queue's delayed messages deliverable once their delay
// has elapsed. It releases at most limit messages and returns their number.
func (s *Store) ReleaseDelayed(ctx context.Context, queue string, limit int) (int, error) {
	return callODB(s, "release delayed messages", func(d odb.Durable) (int, error) { return d.ReleaseDelayed(ctx, queue, limit) })
}

// PurgeQueue implements [odb.Queues].
func (s *Store) PurgeQueue(ctx context.Context, queue string, limit int) (int, error) {
	return callODB(s, "purge queue", func(d odb.Durable) (int, error) { return d.PurgeQueue(ctx, queue, limit) })
}

// MoveQueue implements [odb.QueueMover]. A message's encryption is not bound to its queue.
func (s *Store) MoveQueue(ctx context.Context, from, to string, limit int) (int, error) {
	const op = "move messages"
	return callODB(s, op, func(d odb.Durable) (int, error) {
		mover, ok := d.(odb.QueueMover)
		if !ok {
			return 0, odb.Errorf(odb.Internal, op, from, "this store cannot move messages")
		}
		return mover.MoveQueue(ctx, from, to, limit)
	})
}

// PutDeadLetter implements [odb.DeadLetters].
func (s *Store) PutDeadLetter(ctx context.Context, letter odb.DeadLetter, limit odb.QueueLimit) error {
	return s.PutDeadLetters(ctx, []odb.DeadLetter{letter}, limit)
}

// PutDeadLetters implements [odb.DeadLetters].
func (s *Store) PutDeadLetters(ctx context.Context, letters []odb.DeadLetter, limit odb.QueueLimit) (err error) {
	if err := s.useCurrentKey(ctx, "store dead letter"); err != nil || len(letters) == 0 {
		return err
	}
	if err := s.checkDeadLetterSpace(ctx, letters); err != nil {
		return err
	}
	encrypted := make([]odb.DeadLetter, len(letters))
	for i, letter := range letters {
		if letter.Summary, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadDeadLetterSummary, Name: letter.ID}, letter.Summary); err != nil {
			return err
		}
		if letter.Body, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadDeadLetterBody, Name: letter.ID}, letter.Body); err != nil {
			return err
		}
		encrypted[i] = letter
	}
	return s.exec("store dead letter", func(d odb.Durable) error { return d.PutDeadLetters(ctx, encrypted, limit) })
}

// DeadLetter implements [odb.DeadLetters].
func (s *Store) DeadLetter(ctx context.Context, id string) (odb.DeadLetter, error) {
	const op = "read dead letter"
	l, err := callODB(s, op, func(d odb.Durable) (odb.DeadLetter, error) { return d.DeadLetter(ctx, id) })
	if err != nil {
		return odb.DeadLetter{}, err
	}
	if l.Summary, err = s.decrypt(ctx, odb.PayloadRef{Kind: odb.PayloadDeadLetterSummary, Name: id}, l.Summary); err == nil {
		l.Body, err = s.decrypt(ctx, odb.PayloadRef{Kind: odb.PayloadDeadLetterBody, Name: id}, l.Body)
	}
	if err != nil {
		return odb.DeadLetter{}, odb.Errorf(odb.Unavailable, op, id, "it %w and can only be discarded: %w", ErrUnreadable, err)
	}
	return l, nil
}

// ListDeadLetters implements [odb.DeadLetters]. A summary that cannot be decrypted is nil, so
// that one such dead letter does not hide the others.
func (s *Store) ListDeadLetters(ctx context.Context, q odb.DeadLetterQuery) ([]odb.DeadLetter, error) {
	letters, err := callODB(s, "list dead letters", func(d odb.Durable) ([]odb.DeadLetter, error) { return d.ListDeadLetters(ctx, q) })
	for i, l := range letters {
		letters[i].Summary, _ = s.decrypt(ctx, odb.PayloadRef{Kind: odb.PayloadDeadLetterSummary, Name: l.ID}, l.Summary) //nolint:errcheck // DeadLetter reports it
	}
	return letters, err
}

// DeleteDeadLetter implements [odb.DeadLetters].
func (s *Store) DeleteDeadLetter(ctx context.Context, id string) (bool, error) {
	return callODB(s, "delete dead letter", func(d odb.Durable) (bool, error) { return d.DeleteDeadLetter(ctx, id) })
}

// CountDeadLetters implements [odb.DeadLetters].
func (s *Store) CountDeadLetters(ctx context.Context) (map[string]int64, error) {
	return callODB(s, "count dead letters", func(d odb.Durable) (map[string]int64, error) { return d.CountDeadLetters(ctx) })
}

// ReadCursor implements [odb.Cursors].
func (s *Store) ReadCursor(ctx context.Context, name, after string, limit int) ([]odb.CursorEntry, error) {
	const op = "read cursor"
	entries, err := callODB(s, op, func(d odb.Durable) ([]odb.CursorEntry, error) { return d.ReadCursor(ctx, name, after, limit) })
	if err != nil {
		return nil, err
	}
	for i, e := range entries {
		if entries[i].Value, err = s.decrypt(ctx, odb.PayloadRef{Kind: odb.PayloadCursor, Name: name, Key: e.Key}, e.Value); err != nil {
			return nil, odb.Errorf(odb.Unavailable, op, name,
				"entry %s %w: %w; to start over, delete the definition and create it again", e.Key, ErrUnreadable, err)
		}
	}
	return entries, nil
}

// WriteCursor implements [odb.Cursors]: it stores entries atomically. fence is the writer's lease. The error is
// Conflict if that lease has since moved to a later term.
func (s *Store) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	if err := s.useCurrentKey(ctx, "write cursor"); err != nil {
		return err
	}
	encrypted := make([]odb.CursorEntry, len(entries))
	for i, e := range entries {
		var err error
		if e.Value, err = s.encrypt(odb.PayloadRef{Kind: odb.PayloadCursor, Name: name, Key: e.Key}, e.Value); err != nil {
			return err
		}
		encrypted[i] = e
	}
	return s.exec("write cursor", func(d odb.Durable) error { return d.WriteCursor(ctx, name, fence, encrypted) })
}

// CursorNames implements [odb.Cursors].
func (s *Store) CursorNames(ctx context.Context) ([]string, error) {
	return callODB(s, "list cursors", func(d odb.Durable) ([]string, error) { return d.CursorNames(ctx) })
}

// DeleteCursor implements [odb.Cursors].
func (s *Store) DeleteCursor(ctx context.Context, name string) error {
	return s.exec("delete cursor", func(d odb.Durable) error { return d.DeleteCursor(ctx, name) })
}

// Prune removes expired message data and workflow runs, and returns the number of records.
func (s *Store) Prune(ctx context.Context) (int, error) {
	records, err := s.pruneMessageData(ctx)
	runs, runsErr := s.pruneWorkflows(ctx)
	return records + runs, cmp.Or(err, runsErr)
}

// pruneMessageData calls [odb.Durable.PruneDurable] until few expired records remain.
func (s *Store) pruneMessageData(ctx context.Context) (total int, err error) {
	const fewLeft = 100 // IDs expire continuously, so a busy topic never reaches 0
	if err := s.renewPartitions(ctx, s.cfg.Now()); err != nil {
		return 0, err
	}
	for {
		n, err := callODB(s, "remove expired message data", func(d odb.Durable) (int, error) { return d.PruneDurable(ctx) })
		total += n
		if err != nil || n < fewLeft {
			return total, err
		}
	}
}
