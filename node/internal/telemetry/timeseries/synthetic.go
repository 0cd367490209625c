package timeseries

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
)

// WriteSynthetic writes a year of synthetic statistics for benchmarks, in the form that [Archive.Aggregate]
// produces. The data simulates two calls per second to each service.
func WriteSynthetic(ctx context.Context, redis Redis, now time.Time, serviceCount int) error {
	a := New(Config{Node: "made-up", Redis: redis, Now: func() time.Time { return now }})
	r := &aggregator{a: a, index: &index{zones: []zonePeriod{{zone: "UTC"}}}, now: now.Unix()}
	rng := rand.New(rand.NewPCG(1, 2))
	samples, err := syntheticMinutes(rng, serviceCount)
	if err != nil {
		return err
	}
	start := now.AddDate(-1, 0, 0).Unix()
	minute := make([]Minute, len(samples))
	for i, sums := range samples {
		minute[i] = a.packMinute(now, sums, 1)
	}
	for at := r.now - maxAgeByLevel[minutes]; at < r.now; at += 60 {
		m := minute[rng.IntN(len(minute))]
		m.At, m.ID = at, fmt.Sprintf("%d.made-up.1", at)
		if err := a.writeMinute(ctx, m); err != nil {
			return err
		}
	}
	rollups := samples
	for l := hours; l <= months; l++ {
		rollups = syntheticRollups(rng, rollups, []int{0, 60, 24, 30}[l])
		packed, totals := make([][]byte, len(rollups)), make([]stats.Sums, len(rollups))
		for i, sums := range rollups {
			packed[i], totals[i] = sums.Pack(), sums.Totals()
		}
		for at := max(start, r.now-maxAgeByLevel[l]); ; {
			s := spanAt(l, at, time.UTC)
			at = s.to
			if s.to > r.now {
				break
			}
			i := rng.IntN(len(rollups))
			if err := r.putPacked(ctx, rollup{level: l, span: s, minuteCount: 60, minuteBytes: 60 * int64(len(minute[0].Data))}, packed[i], totals[i]); err != nil {
				return err
			}
		}
		r.index.since[l-1] = r.now - maxAgeByLevel[l-1]
		if _, err := a.do(ctx, kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(sinceFieldPrefix, int(l-1)), r.index.since[l-1]}}); err != nil {
			return err
		}
	}
	return nil
}

// syntheticMinutes generates a few sample minutes.
func syntheticMinutes(rng *rand.Rand, serviceCount int) ([]stats.Sums, error) {
	recorder, err := stats.New(nil)
	if err != nil {
		return nil, err
	}
	medians := make([]float64, serviceCount)
	for i := range medians {
		medians[i] = 1e6 * math.Exp(rng.Float64()*5)
	}
	out := make([]stats.Sums, 4)
	for n := range out {
		for i, median := range medians {
			name := fmt.Sprintf("area%d.service%d", i%20, i)
			for range 120 {
				recorder.Start(stats.Service, name)
				recorder.End(stats.Service, name, stats.Call{
					Took: time.Duration(median * math.Exp(rng.NormFloat64()/2)), Failed: rng.IntN(100) == 0, BytesIn: 800, BytesOut: 3000,
				})
			}
		}
		out[n] = recorder.TakeDelta()
	}
	return out, nil
}

// syntheticRollups generates a few sample rollups, each the sum of n random elements of finer.
func syntheticRollups(rng *rand.Rand, finer []stats.Sums, n int) []stats.Sums {
	out := make([]stats.Sums, 4)
	for i := range out {
		out[i] = stats.Sums{}
		for range n {
			out[i].AddAll(finer[rng.IntN(len(finer))])
		}
	}
	return out
}
