package odb

import (
	"context"
	"time"
)

// DeadLetters stores messages that have no attempts left, until they are resent or discarded.
// Retention never removes them.
type DeadLetters interface {
	// PutDeadLetter stores a dead letter, replacing one with the same ID. The error is Conflict
	// if a new one would exceed the capacity of its channel, which limit names.
	PutDeadLetter(ctx context.Context, letter DeadLetter, limit QueueLimit) error
	// PutDeadLetters is like PutDeadLetter for several of one channel, with distinct IDs. [MaxBatch] and [MaxBatchBytes]
	// apply. After an error, any of them may be stored.
	PutDeadLetters(ctx context.Context, letters []DeadLetter, limit QueueLimit) error
	// DeadLetter returns a dead letter with its body, or NotFound.
	DeadLetter(ctx context.Context, id string) (DeadLetter, error)
	// ListDeadLetters returns dead letters without their bodies, by descending At and ID unless
	// the query asks for the oldest first.
	ListDeadLetters(ctx context.Context, q DeadLetterQuery) ([]DeadLetter, error)
	// DeleteDeadLetter removes a dead letter and reports whether it existed.
	DeleteDeadLetter(ctx context.Context, id string) (bool, error)
	// CountDeadLetters returns the number of dead letters by channel ID, omitting zeros. Its
	// cost does not depend on their number.
	CountDeadLetters(ctx context.Context) (map[string]int64, error)
}

// DeadLetter is a failed message of a topic, broker or other source.
type DeadLetter struct {
	ID      string    // at most 64 bytes
	Channel string    // ID of the channel
	At      time.Time // set by the caller; stored in microseconds
	Summary []byte    // opaque to the store; at most [MaxDeadLetterSummary] bytes
	Body    []byte    // opaque to the store; at most [MaxQueuedBody] bytes
}

// MaxDeadLetterSummary is the size limit of [DeadLetter.Summary], in bytes.
const MaxDeadLetterSummary = 32 << 10

// DeadLetterQuery selects dead letters; zero fields do not restrict.
type DeadLetterQuery struct {
	Channel string
	Since   time.Time // only those with this At or a later one
	// BeforeAt and BeforeID select those that follow this position in the list.
	BeforeAt time.Time
	BeforeID string
	Oldest   bool // ascending order; BeforeAt and BeforeID then refer to the ascending list
	Limit    int  // at most 1,000; 0 means 100
}
