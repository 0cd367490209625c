package rehearsal

import (
	"cmp"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/trial"
	"signalbox.internal/node/internal/traffic/samples"
)

// backlog is the samples of one source that a node has yet to compare. A job has one.
type backlog struct {
	index        int // of the source in the scope
	samples      []samples.Sample
	spent        time.Duration
	slowFailures int
}

// queue divides a node's time evenly among the sources.
type queue []*backlog

// next returns the source with samples that has used the least time, or nil.
func (q *queue) next() *backlog {
	*q = slices.DeleteFunc(*q, func(b *backlog) bool { return len(b.samples) == 0 })
	if len(*q) == 0 {
		return nil
	}
	return slices.MinFunc(*q, func(a, b *backlog) int { return cmp.Compare(a.spent, b.spent) })
}

// allowance returns how much of the remaining time the next sample may use.
func (q *queue) allowance(remaining time.Duration) time.Duration {
	if len(*q) > 1 {
		return remaining / 2
	}
	return remaining
}

// advance removes the sample that was compared. It reports whether the source's other samples were dropped,
// because too many have failed slowly.
func (b *backlog) advance(outcome trial.Outcome, took time.Duration) (dropped bool) {
	b.samples = b.samples[1:]
	b.spent += took
	if took >= slowFailure && (outcome == trial.Rejected || outcome == trial.NotRehearsed) {
		b.slowFailures++
	}
	dropped = b.slowFailures >= maxSlowFailures && len(b.samples) > 0
	if dropped {
		b.samples = nil
	}
	return dropped
}
