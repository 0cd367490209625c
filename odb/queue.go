package odb

import (
	"context"
	"time"
)

// Queues stores the undelivered messages of durable topics. A queue belongs to one subscription,
// is identified by the ID of its channel, and is created by its first message. Each write is
// one transaction, within the limits [MaxBatch] and [MaxBatchBytes].
type Queues interface {
	// Enqueue appends each publication to all its queues or to none, in the order given, and
	// returns one outcome per publication. Within a queue, messages become visible in the order
	// of their sequence numbers, so a reader that continues after the last one misses nothing.
	Enqueue(ctx context.Context, publications []Publication) ([]Enqueued, error)
	// ReadQueue returns messages that are not delayed, by ascending sequence number. Its cost
	// does not depend on the length of the queue.
	ReadQueue(ctx context.Context, q QueueQuery) ([]Queued, error)
	// SettleQueued removes messages or records their attempts. Unknown messages are ignored.
	SettleQueued(ctx context.Context, settlements []Settlement) error
	// ReleaseDelayed appends at most limit delayed messages that are due to the end of their
	// queue, the earliest first, and returns how many. It may do fewer, but at least one.
	ReleaseDelayed(ctx context.Context, queue string, limit int) (int, error)
	// QueueStates describes all queues. Its cost does not depend on their lengths.
	QueueStates(ctx context.Context) ([]QueueState, error)
	// PurgeQueue deletes at most limit messages of a queue, delayed ones included, and returns
	// how many. It may do fewer, but at least one. Sequence numbers are not reused.
	PurgeQueue(ctx context.Context, queue string, limit int) (int, error)
}

// Publication is a message to be stored for the subscriptions of a topic.
type Publication struct {
	Topic  string
	Queues []QueueLimit
	// ID is the deduplication key within the topic, at most [MaxMessageID] bytes. It is
	// remembered for Remember; with 0 it is neither checked nor stored.
	ID       string
	Remember time.Duration
	Delay    time.Duration
	Body     []byte // opaque to the store; at most [MaxQueuedBody] bytes

	// Digest optionally identifies the content, and is remembered with the ID. See [Enqueued.Conflict].
	Digest string `json:",omitempty"`
}

// Limits of stored messages, in bytes.
const (
	MaxMessageID  = 200
	MaxQueuedBody = 5 << 20
)

// QueueLimit names a queue and its capacity, which includes delayed messages. Bytes are counted
// as stored, and a limit of 0 does not restrict.
type QueueLimit struct {
	Queue       string
	MaxMessages int64
	MaxBytes    int64
}

// Enqueued is the outcome of a publication. The zero value means that it was stored.
type Enqueued struct {
	Duplicate bool   // its ID is remembered; nothing was stored
	Full      string // this queue has no capacity for it; nothing was stored or remembered

	// Conflict replaces Duplicate if the ID is remembered with another digest. Both must have one.
	Conflict bool `json:",omitempty"`
}

// QueueQuery selects the next messages of a queue.
type QueueQuery struct {
	Queue    string
	After    int64 // only sequence numbers above it
	Limit    int
	MaxBytes int64 // bounds the total size of the bodies; one message is returned regardless
}

// Queued is a stored message.
type Queued struct {
	Seq      int64
	At       time.Time // when it became deliverable, by the database's clock
	Attempts int       // failed so far
	Body     []byte
}

// Settlement removes a message, or records its failed attempts if Attempts is positive.
type Settlement struct {
	Queue    string
	Seq      int64
	Attempts int
}

// QueueState describes a queue. Durations are measured by the database's clock.
type QueueState struct {
	Queue     string
	Topic     string        // of its latest message
	Messages  int64         // deliverable now
	Delayed   int64         // not yet released
	Bytes     int64         // of both
	LastSeq   int64         // of the newest deliverable message that was ever stored
	Published int64         // messages that were ever stored
	Oldest    time.Duration // age of the first deliverable message
	NextDue   time.Duration // until the next delayed message is due; not positive if one is

	// Unreadable is how many messages this process has skipped because they are on damaged pages.
	// They remain part of Messages.
	Unreadable int64
}

// QueueMover is implemented by all stores of this module in addition to [Queues].
type QueueMover interface {
	// MoveQueue moves at most limit messages to the end of another queue in one transaction, and
	// returns how many. It may do fewer, but at least one. Messages retain their order and delayed
	// ones their due time; their attempts and ages start again. The target's capacity is ignored.
	MoveQueue(ctx context.Context, from, to string, limit int) (int, error)
}
