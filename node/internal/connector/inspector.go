package connector

import "context"

// Inspector is a [Source] that skips the messages it cannot take or settle, or misses some, and reports that.
type Inspector interface {
	// Inspect lists the messages that make no progress. It may run concurrently with Next.
	Inspect(ctx context.Context) []Stuck
}

// Stuck describes messages that make no progress.
type Stuck struct {
	Reason string // what is wrong and what to do
	// Node, if set, is another node that has claimed the messages. They are only stuck
	// while that node is not up.
	Node string
	// NeedsODB is set if the messages cannot make progress while the ODB is unavailable.
	NeedsODB bool
}
