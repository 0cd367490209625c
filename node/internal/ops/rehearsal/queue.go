package rehearsal

import (
	"cmp"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/internal/traffic/samples"
)

// backlog is the samples of one source that a node has yet to compare. A job has one.
type backlog struct {
	index        int // of the source in the scope
	samples      []samples.Sample
	spent        time.Duration
	slowFailures int
}

// queue divides a node's time evenly among the sources. It lists their samples as they are needed.
type queue struct {
	sources int
	listed  int
	open    []*backlog
}

// next returns the open source that has used the least time, or nil if no sample remains.
func (q *queue) next(list func(index int) []samples.Sample) *backlog {
	q.open = slices.DeleteFunc(q.open, func(b *backlog) bool { return len(b.samples) == 0 })
	for ; q.listed < q.sources && len(q.open) < maxOpen; q.listed++ {
		if found := list(q.listed); len(found) > 0 {
			q.open = append(q.open, &backlog{index: q.listed, samples: found})
		}
	}
	if len(q.open) == 0 {
		return nil
	}
	return slices.MinFunc(q.open, func(a, b *backlog) int { return cmp.Compare(a.spent, b.spent) })
}

// allowance returns how much of the remaining time the next sample may use.
func (q *queue) allowance(remaining time.Duration) time.Duration {
	if len(q.open) > 1 {
		return remaining / 2
	}
	return remaining
}

// advance removes the sample that was compared. It reports whether the source's other samples were dropped,
// because too many have failed slowly.
func (b *backlog) advance(outcome rehearse.Outcome, took time.Duration) (dropped bool) {
	b.samples = b.samples[1:]
	b.spent += took
	if took >= slowFailure && (outcome == rehearse.Rejected || outcome == rehearse.NotRehearsed) {
		b.slowFailures++
	}
	dropped = b.slowFailures >= maxSlowFailures && len(b.samples) > 0
	if dropped {
		b.samples = nil
	}
	return dropped
}
