package odb

import "context"

// Durable is everything that a store keeps for guaranteed delivery. All stores of this module
// implement it in addition to [Store].
type Durable interface {
	Queues
	DeadLetters
	Cursors
	Payloads
	// PruneDurable removes a batch of expired deduplication IDs, and the cursors and empty
	// queues of definitions that were deleted over 30 days ago. It returns how many it removed,
	// and writes nothing if there are none. It never removes messages or dead letters.
	PruneDurable(ctx context.Context) (int, error)
}

// Limits of one write, which keep it from delaying leases and configuration changes.
const (
	MaxBatch      = 4096    // publications, settlements, cursor entries or payloads
	MaxBatchBytes = 8 << 20 // of their bodies or values
)

// EncryptionOverhead is the number of bytes by which a stored body, summary or value may exceed
// its limit, so that the limits apply to the plaintext.
const EncryptionOverhead = 128

// Payloads gives access to all opaque values, in order to re-encrypt them.
type Payloads interface {
	// ReadPayloads returns the next few values after a position, starting from the zero value.
	// The result is empty at the end. A scan visits every value that exists throughout it,
	// including a delayed message that is released meanwhile.
	ReadPayloads(ctx context.Context, after PayloadRef) ([]Payload, error)
	// ReplacePayloads replaces values with others of the same length. It skips those that were
	// changed or removed since they were read.
	ReplacePayloads(ctx context.Context, replacements []PayloadReplacement) error
}

// PayloadKind says what an opaque value belongs to. The numbers are stored in replication logs.
type PayloadKind int

// The kinds of payloads, in the order of a scan.
const (
	PayloadDelayed PayloadKind = iota
	PayloadQueued
	PayloadDeadLetterSummary
	PayloadDeadLetterBody
	PayloadCursor
	PayloadWorkflowRun
	PayloadWorkflowEvent
)

// PayloadRef locates an opaque value.
type PayloadRef struct {
	Kind     PayloadKind
	Name     string // of the queue or cursor, the ID of the dead letter, or the key of the run
	Key      string // of a cursor entry
	Due, Seq int64  // of a message; Seq is also the position of an event
}

// Payload is an opaque value and its location.
type Payload struct {
	Ref  PayloadRef
	Data []byte
}

// PayloadReplacement is a new value for a payload.
type PayloadReplacement struct {
	Payload
	Old [32]byte // SHA-256 of the value that was read
}
