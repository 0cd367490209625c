package rehearsal

import "time"

// The limits apply to each node.
const (
	maxRunning  = 4         // rehearsals in progress
	maxRetained = 50        // results; the oldest is dropped
	retention   = time.Hour // of a result, from its start

	timeLimit  = 5 * time.Minute // of a rehearsal
	maxSamples = 20_000          // that a rehearsal compares
	maxOpen    = 8               // sources whose samples are in memory at a time

	// A source is stopped after maxSlowFailures samples that each failed after slowFailure or more, as looping code does.
	maxSlowFailures = 3
	slowFailure     = 4 * time.Second

	// While production is busy, a node pauses after each sample for yieldFactor times its duration, up to maxYield.
	yieldFactor = 3
	maxYield    = time.Second

	maxGroups    = 500  // of differences; also of the merged result
	maxOmissions = 500  // also of the merged result
	maxValue     = 1024 // bytes of an example's value
	maxName      = 200  // bytes of a field, target, sample or detail

	maxOrder    = 128 << 20 // bytes of the request that starts a node's part
	peerTimeout = 10 * time.Second
)
