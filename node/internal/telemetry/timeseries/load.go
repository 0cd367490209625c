package timeseries

import (
	"context"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
)

// loader reads rollups and minutes and sums them into time buckets.
type loader struct {
	a            *Archive
	q            Query
	bucketStarts []int64 // Unix seconds, ascending
	totalsOnly   bool    // skip per-name counts

	mu   sync.Mutex
	sums []stats.Sums // one per bucket
}

// fetchBatchSize is how many rollups are fetched in one round trip.
const fetchBatchSize = 16

// load sums into l.sums the stored statistics that p lists, and those that the nodes have not written to Redis
// yet.
func (l *loader) load(ctx context.Context, p readPlan) error {
	l.sums = make([]stats.Sums, len(l.bucketStarts))
	for i := range l.sums {
		l.sums[i] = stats.Sums{}
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(2, runtime.GOMAXPROCS(0)))
	if l.totalsOnly {
		for _, ru := range p.rollups {
			l.sums[l.bucketIndex(ru.from)].AddAll(ru.totals)
		}
		p.rollups = nil
	}
	for rollups := range slices.Chunk(p.rollups, fetchBatchSize) {
		g.Go(func() error { return l.loadRollups(ctx, rollups) })
	}
	for hour := range utcHours(p.minutes) {
		g.Go(func() error { return l.loadMinutes(ctx, hour, p.minutes) })
	}
	g.Go(func() error {
		acc := l.newAccumulator()
		for _, m := range l.q.Unwritten {
			if p.contains(m.At) {
				acc.addMinute(ctx, m.At, m.ID, m.Data)
			}
		}
		acc.merge()
		return nil
	})
	return g.Wait()
}

// utcHours returns the set of UTC hours that overlap spans.
func utcHours(spans []span) map[int64]bool {
	out := map[int64]bool{}
	for _, s := range spans {
		for hour := s.from - mod(s.from, 3600); hour < s.to; hour += 3600 {
			out[hour] = true
		}
	}
	return out
}

// bucketIndex returns the index of the time bucket that contains unixTime.
func (l *loader) bucketIndex(unixTime int64) int {
	i, found := slices.BinarySearch(l.bucketStarts, unixTime)
	if !found {
		i--
	}
	return max(0, i)
}

// loadRollups reads rollups from Redis and adds each to its time bucket.
func (l *loader) loadRollups(ctx context.Context, rollups []rollup) error {
	commands := make([]kv.Command, len(rollups))
	for i, p := range rollups {
		commands[i] = kv.Command{Name: "GET", Key: p.key()}
	}
	replies, err := l.a.do(ctx, commands...)
	if err != nil {
		return err
	}
	acc := l.newAccumulator()
	for i, reply := range replies {
		data, _ := reply.(string)
		acc.add(ctx, rollups[i].from, rollups[i].indexField(), []byte(data))
	}
	acc.merge()
	return nil
}

// loadMinutes reads the per-minute statistics of one UTC hour from Redis and adds those within ranges to their
// time buckets. It skips any that are also in Query.Unwritten, so that they are counted once.
func (l *loader) loadMinutes(ctx context.Context, hourStart int64, ranges []span) error {
	fields, err := l.a.hgetall(ctx, minutesKey(hourStart))
	if err != nil {
		return err
	}
	acc := l.newAccumulator()
	for id, data := range fields {
		at := minuteStart(id)
		duplicate := slices.ContainsFunc(l.q.Unwritten, func(m Minute) bool { return m.ID == id })
		if !duplicate && slices.ContainsFunc(ranges, func(s span) bool { return s.contains(at) }) {
			acc.addMinute(ctx, at, id, []byte(data))
		}
	}
	acc.merge()
	return nil
}

// accumulator holds one goroutine's partial sums.
type accumulator struct {
	l    *loader
	sums map[int]stats.Sums // by bucket index
}

func (l *loader) newAccumulator() accumulator { return accumulator{l, map[int]stats.Sums{}} }

// addMinute adds the output of [encodeMinute] to the time bucket that contains unixTime.
func (acc accumulator) addMinute(ctx context.Context, unixTime int64, minuteID string, data []byte) {
	totals, all, err := splitMinute(data)
	if err == nil && acc.l.totalsOnly {
		all = totals
	}
	acc.add(ctx, unixTime, minuteID, all)
}

// add adds packed sums to the time bucket that contains unixTime. logName identifies unreadable data in
// the log.
func (acc accumulator) add(ctx context.Context, unixTime int64, logName string, packed []byte) {
	i := acc.l.bucketIndex(unixTime)
	if acc.sums[i] == nil {
		acc.sums[i] = stats.Sums{}
	}
	if err := acc.sums[i].AddPacked(packed, acc.l.q.Key); err != nil {
		acc.l.a.log.WarnContext(ctx, "skipping unreadable stored statistics", "part", logName, "error", err)
	}
}

// merge adds the partial sums to the loader's result.
func (acc accumulator) merge() {
	acc.l.mu.Lock()
	defer acc.l.mu.Unlock()
	for i, sums := range acc.sums {
		acc.l.sums[i].AddAll(sums)
	}
}
