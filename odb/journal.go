package odb

import "context"

// Journals appends to a cursor in the transaction of a change set, for state that must agree with
// the configuration. All stores of this module implement it in addition to [Durable].
type Journals interface {
	// ApplyJournaled is [Definitions].Apply with a write to a journal; both happen or neither does.
	// An empty change set is allowed. It creates no revision, and the result has the current number.
	// The error is Conflict if the configuration or the journal has changed since it was read.
	ApplyJournaled(ctx context.Context, set ChangeSet, write JournalWrite) (Revision, error)
}

// JournalWrite adds entries to a cursor whose keys only grow. Writers that read the same last key
// must choose the same next key, so that only one of them succeeds.
type JournalWrite struct {
	Cursor   string
	Revision int64    // the newest revision that the writer read
	Last     string   // the last key that the writer read; empty if there was none
	Delete   []string // keys that are deleted first
	Insert   []CursorEntry
}
