package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"signalbox.internal/odb"
	"signalbox.internal/odb/replica/comparison"
	"signalbox.internal/odb/sqldb"
)

var (
	_ odb.Durable    = (*Store)(nil)
	_ odb.QueueMover = (*Store)(nil)
)

// moveMessagesCommand is the name of the command that moves messages between queues, the only
// command of format 3.
const moveMessagesCommand = "move messages"

// publishDigestsCommand is the name under which publications with a digest are logged. Format 8 introduced it,
// because an older replica would ignore the digests and store other rows.
const publishDigestsCommand = "publish messages with digests"

// The arguments and results of the replicated commands for stored messages ([odb.Durable]). The type and
// field names are stored in the Raft log.
type (
	// affected is the result of a command that reports how many items it changed.
	affected struct{ N int }
	// queueStep holds the arguments of a command that processes up to Limit messages of a queue.
	queueStep struct {
		Queue string
		Limit int
	}
	// queueMove holds the arguments of the command that moves messages between queues ([Store.MoveQueue]).
	queueMove struct {
		From, To string
		Limit    int
	}
	// deadLetter holds the arguments of the command that stores a dead letter ([Store.PutDeadLetter]).
	deadLetter struct {
		Letter odb.DeadLetter
		Limit  odb.QueueLimit
	}
	// cursorWrite holds the arguments of the command that stores a source's read position
	// ([Store.WriteCursor]).
	cursorWrite struct {
		Name    string
		Fence   odb.Lease
		Entries []odb.CursorEntry
	}
)

// messageCommands returns the replicated commands for message queues, dead letters, cursors and stored
// payloads, by name.
func messageCommands() map[string]commandFunc {
	counted := func(n int, err error) (affected, error) { return affected{n}, err }
	publish := commandWithResult(func(ctx context.Context, db *sqldb.DB, a list[odb.Publication]) (list[odb.Enqueued], error) {
		all, err := db.Enqueue(ctx, a.All)
		return list[odb.Enqueued]{all}, err
	})
	return map[string]commandFunc{
		"publish messages":    publish,
		publishDigestsCommand: publish,
		"settle messages": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a list[odb.Settlement]) error {
			return db.SettleQueued(ctx, a.All)
		}),
		"release delayed messages": commandWithResult(func(ctx context.Context, db *sqldb.DB, a queueStep) (affected, error) {
			return counted(db.ReleaseDelayed(ctx, a.Queue, a.Limit))
		}),
		"purge queue": commandWithResult(func(ctx context.Context, db *sqldb.DB, a queueStep) (affected, error) {
			return counted(db.PurgeQueue(ctx, a.Queue, a.Limit))
		}),
		moveMessagesCommand: commandWithResult(func(ctx context.Context, db *sqldb.DB, a queueMove) (affected, error) {
			return counted(db.MoveQueue(ctx, a.From, a.To, a.Limit))
		}),
		"store dead letter": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a deadLetter) error {
			return db.PutDeadLetter(ctx, a.Letter, a.Limit)
		}),
		"delete dead letter": commandWithResult(func(ctx context.Context, db *sqldb.DB, a text) (done, error) {
			found, err := db.DeleteDeadLetter(ctx, a.Text)
			return done{found}, err
		}),
		"write cursor": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a cursorWrite) error {
			return db.WriteCursor(ctx, a.Name, a.Fence, a.Entries)
		}),
		"delete cursor": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a text) error { return db.DeleteCursor(ctx, a.Text) }),
		"replace payloads": commandWithoutResult(func(ctx context.Context, db *sqldb.DB, a list[odb.PayloadReplacement]) error {
			return db.ReplacePayloads(ctx, a.All)
		}),
		"prune durable": commandWithResult(func(ctx context.Context, db *sqldb.DB, _ text) (affected, error) {
			return counted(db.PruneDurable(ctx))
		}),
	}
}

// maxMessageCommands is how many commands for stored messages ([odb.Durable]) a member may have in flight.
// Their log entries are large, and the limit keeps them from delaying lease operations and configuration
// changes.
const maxMessageCommands = 2

// submitMessageCommand is [submit] for a command for stored messages ([odb.Durable]). It first waits until
// fewer than maxMessageCommands such commands are in flight.
func submitMessageCommand[R any](ctx context.Context, s *Store, name, key string, args any) (zero R, err error) {
	select {
	case s.messageSlots <- struct{}{}:
		defer func() { <-s.messageSlots }()
		return submit[R](ctx, s, name, key, args)
	case <-ctx.Done():
		return zero, odb.Errorf(odb.Unavailable, name, key, "%w", ctx.Err())
	}
}

// execMessageCommand is [submitMessageCommand] for a command without a result.
func (s *Store) execMessageCommand(ctx context.Context, name, key string, args any) error {
	_, err := submitMessageCommand[done](ctx, s, name, key, args)
	return err
}

// Enqueue appends each publication to all its queues or to none.
func (s *Store) Enqueue(ctx context.Context, publications []odb.Publication) ([]odb.Enqueued, error) {
	if err := sqldb.CheckPublications(publications); err != nil || len(publications) == 0 {
		return nil, err
	}
	name := "publish messages"
	if slices.ContainsFunc(publications, func(p odb.Publication) bool { return p.Digest != "" }) {
		name = publishDigestsCommand
	}
	out, err := submitMessageCommand[list[odb.Enqueued]](ctx, s, name, "", list[odb.Publication]{publications})
	return out.All, err
}

// ReadQueue returns a queue's messages that are not delayed, in order.
func (s *Store) ReadQueue(ctx context.Context, q odb.QueueQuery) ([]odb.Queued, error) {
	return linearizableRead(ctx, s, "read queue", q.Queue, func(db *sqldb.DB) ([]odb.Queued, error) { return db.ReadQueue(ctx, q) })
}

// SettleQueued removes queued messages or records their delivery attempts.
func (s *Store) SettleQueued(ctx context.Context, settlements []odb.Settlement) error {
	if len(settlements) == 0 {
		return nil
	}
	return s.execMessageCommand(ctx, "settle messages", "", list[odb.Settlement]{settlements})
}

// ReleaseDelayed makes a queue's delayed messages deliverable once their delay has elapsed. It releases at
// most limit messages and returns their number.
func (s *Store) ReleaseDelayed(ctx context.Context, queue string, limit int) (int, error) {
	out, err := submitMessageCommand[affected](ctx, s, "release delayed messages", queue, queueStep{queue, limit})
	return out.N, err
}

// QueueStates returns the state of every queue.
func (s *Store) QueueStates(ctx context.Context) ([]odb.QueueState, error) {
	return linearizableRead(ctx, s, "read queue states", "", func(db *sqldb.DB) ([]odb.QueueState, error) { return db.QueueStates(ctx) })
}

// PurgeQueue deletes up to limit messages of a queue and returns how many.
func (s *Store) PurgeQueue(ctx context.Context, queue string, limit int) (int, error) {
	if err := s.rejectIfDamaged("purge queue", queue); err != nil {
		return 0, err
	}
	out, err := submitMessageCommand[affected](ctx, s, "purge queue", queue, queueStep{queue, limit})
	return out.N, err
}

// MoveQueue moves up to limit messages to the end of another queue and returns how many.
func (s *Store) MoveQueue(ctx context.Context, from, to string, limit int) (int, error) {
	if err := s.rejectIfDamaged(moveMessagesCommand, from); err != nil {
		return 0, err
	}
	out, err := submitMessageCommand[affected](ctx, s, moveMessagesCommand, from, queueMove{from, to, limit})
	return out.N, err
}

// PutDeadLetter stores or replaces a dead letter, unless a new one would exceed its channel's limit.
func (s *Store) PutDeadLetter(ctx context.Context, letter odb.DeadLetter, limit odb.QueueLimit) error {
	if err := sqldb.CheckDeadLetter(letter); err != nil {
		return err
	}
	return s.execMessageCommand(ctx, "store dead letter", letter.ID, deadLetter{letter, limit})
}

// PutDeadLetters stores each dead letter with its own command, which every release can apply.
func (s *Store) PutDeadLetters(ctx context.Context, letters []odb.DeadLetter, limit odb.QueueLimit) error {
	if err := sqldb.CheckDeadLetters(letters); err != nil {
		return err
	}
	var failures [maxMessageCommands]error
	var workers sync.WaitGroup
	for first := range failures {
		workers.Go(func() {
			for i := first; i < len(letters) && failures[first] == nil; i += maxMessageCommands {
				failures[first] = s.PutDeadLetter(ctx, letters[i], limit)
			}
		})
	}
	workers.Wait()
	return cmp.Or(failures[:]...)
}

// DeadLetter returns a dead letter with its body.
func (s *Store) DeadLetter(ctx context.Context, id string) (odb.DeadLetter, error) {
	return linearizableRead(ctx, s, "read dead letter", id, func(db *sqldb.DB) (odb.DeadLetter, error) { return db.DeadLetter(ctx, id) })
}

// ListDeadLetters returns the dead letters that match q, without their bodies.
func (s *Store) ListDeadLetters(ctx context.Context, q odb.DeadLetterQuery) ([]odb.DeadLetter, error) {
	return linearizableRead(ctx, s, "list dead letters", q.Channel, func(db *sqldb.DB) ([]odb.DeadLetter, error) { return db.ListDeadLetters(ctx, q) })
}

// DeleteDeadLetter removes a dead letter and reports whether it existed.
func (s *Store) DeleteDeadLetter(ctx context.Context, id string) (bool, error) {
	out, err := submitMessageCommand[done](ctx, s, "delete dead letter", id, text{id})
	return out.Done, err
}

// CountDeadLetters returns the number of dead letters by channel ID.
func (s *Store) CountDeadLetters(ctx context.Context) (map[string]int64, error) {
	return linearizableRead(ctx, s, "count dead letters", "", func(db *sqldb.DB) (map[string]int64, error) { return db.CountDeadLetters(ctx) })
}

// ReadCursor reads the named cursor, a set of key-value entries that records how far a message source has been
// read. It returns up to limit entries whose key is greater than after.
func (s *Store) ReadCursor(ctx context.Context, name, after string, limit int) ([]odb.CursorEntry, error) {
	if comparison.IsForCredentials(ctx) {
		c, err := s.readCredentials(ctx, credentialQuery{Op: readCursor, Key: name, After: after, Limit: limit})
		return c.Entries, err
	}
	return linearizableRead(ctx, s, readCursor, name, func(db *sqldb.DB) ([]odb.CursorEntry, error) { return db.ReadCursor(ctx, name, after, limit) })
}

// WriteCursor atomically stores key-value entries of the named cursor, provided that the lease passed as fence
// is still in the same term. Each replica can check that locally, because every change of a lease's holder is
// in the Raft log.
func (s *Store) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	if err := sqldb.CheckCursor(name, entries); err != nil {
		return err
	}
	return s.execMessageCommand(ctx, "write cursor", name, cursorWrite{name, fence, entries})
}

// CursorNames lists the cursors that have entries.
func (s *Store) CursorNames(ctx context.Context) ([]string, error) {
	return linearizableRead(ctx, s, "list cursors", "", func(db *sqldb.DB) ([]string, error) { return db.CursorNames(ctx) })
}

// DeleteCursor removes all entries of a cursor.
func (s *Store) DeleteCursor(ctx context.Context, name string) error {
	return s.execMessageCommand(ctx, "delete cursor", name, text{name})
}

// ReadPayloads returns the next page of stored payloads after a position, or none at the end.
func (s *Store) ReadPayloads(ctx context.Context, after odb.PayloadRef) ([]odb.Payload, error) {
	return linearizableRead(ctx, s, "read stored messages", "", func(db *sqldb.DB) ([]odb.Payload, error) { return db.ReadPayloads(ctx, after) })
}

// ReplacePayloads overwrites stored payloads, except those that changed since they were read.
func (s *Store) ReplacePayloads(ctx context.Context, replacements []odb.PayloadReplacement) error {
	if len(replacements) == 0 {
		return nil
	}
	return s.execMessageCommand(ctx, "replace payloads", "", list[odb.PayloadReplacement]{replacements})
}

// PruneDurable removes one batch of obsolete records and returns their number. Obsolete records are expired
// deduplication IDs, and the cursors and empty queues of definitions that were deleted over 30 days ago.
func (s *Store) PruneDurable(ctx context.Context) (int, error) {
	n, err := linearizableRead(ctx, s, "find expired message data", "", func(db *sqldb.DB) (int, error) { return db.Prunable(ctx) })
	if err != nil || n == 0 {
		return 0, err
	}
	out, err := submitMessageCommand[affected](ctx, s, "prune durable", "", text{})
	return out.N, err
}
