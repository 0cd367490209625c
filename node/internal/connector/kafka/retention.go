package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// skipTo moves a partition's position up to its oldest remaining offset, and reports the gap. The
// library skips it silently. The caller holds the mutex.
func (s *source) skipTo(p *partition, oldest int64) {
	if p.end < 0 || oldest <= p.end {
		return
	}
	s.reportGap(fmt.Sprintf("Kafka deleted offsets %d to %d in %s before the channel read them; "+
		"raise the topic's retention, and republish the records if you need them", p.end, oldest-1, p.id))
	p.end = oldest
}

// moveIntoLog moves the start of an assignment to the oldest record if it is outside the known
// bounds of its log. The caller holds the mutex.
func (s *source) moveIntoLog(p *partition, oldest, ends offsets) {
	if end, known := ends[p.id]; known && p.end > end {
		s.reportGap(fmt.Sprintf("%s ends before the channel's offset %d, because it was recreated or has lost records; "+
			"the channel reads it from its oldest record", p.id, p.end))
		p.end = oldestRecord
	}
	first, known := oldest[p.id]
	if known && p.end == oldestRecord {
		p.end = first
	}
	s.skipTo(p, first)
}

// logBounds returns the start and the end of each partition whose leader responds promptly. For the
// others, the first fetch reveals a gap.
func (s *source) logBounds(ctx context.Context, assigned map[string]map[int32]kgo.Offset) (oldest, ends offsets) {
	partitions := map[string][]int32{}
	for topic, numbers := range assigned {
		partitions[topic] = slices.Collect(maps.Keys(numbers))
	}
	s.mu.Lock()
	c := s.client
	s.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, 2*slowBroker)
	defer cancel()
	var listing sync.WaitGroup
	listing.Go(func() { oldest, _ = c.list(ctx, partitions, logStart) })    //nolint:errcheck // Probe reports unavailable partitions
	listing.Go(func() { ends, _ = c.list(ctx, partitions, highWatermark) }) //nolint:errcheck // as above
	listing.Wait()
	return oldest, ends
}
