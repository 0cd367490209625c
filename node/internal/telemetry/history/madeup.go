package history

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/telemetry/stats"
)

// MakeUp writes figures of services that were called twice a second each for a year before
// now, as the job leaves them: for measurements.
func MakeUp(ctx context.Context, redis Redis, now time.Time, services int) error {
	a := New(Config{Node: "made-up", Redis: redis, Now: func() time.Time { return now }})
	r := &adding{a: a, x: &index{eras: []era{{zone: "UTC"}}}, now: now.Unix()}
	rng := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // nobody must not guess it
	like, err := madeUpMinutes(rng, services)
	if err != nil {
		return err
	}
	begin := now.AddDate(-1, 0, 0).Unix()
	minute := make([]Minute, len(like))
	for i, sums := range like {
		minute[i] = a.minute(now, sums, 1)
	}
	for at := r.now - stay[minutes]; at < r.now; at += 60 {
		m := minute[rng.IntN(len(minute))]
		m.At, m.ID = at, fmt.Sprintf("%d.made-up.1", at)
		if err := a.writeMinute(ctx, m); err != nil {
			return err
		}
	}
	longer := like
	for l := hours; l <= months; l++ {
		longer = madeUpSums(rng, longer, []int{0, 60, 24, 30}[l])
		packed, totals := make([][]byte, len(longer)), make([]stats.Sums, len(longer))
		for i, sums := range longer {
			packed[i], totals[i] = sums.Pack(), sums.Totals()
		}
		for at := max(begin, r.now-stay[l]); ; {
			s := spanAt(l, at, time.UTC)
			if at = s.to; s.to > r.now {
				break
			}
			i := rng.IntN(len(longer))
			if err := r.putPacked(ctx, part{level: l, span: s, sources: 60, below: 60 * int64(len(minute[0].Data))}, packed[i], totals[i]); err != nil {
				return err
			}
		}
		r.x.since[l-1] = r.now - stay[l-1]
		if _, err := a.do(ctx, kv.Command{Name: "HSET", Key: indexKey, Args: []any{fmt.Sprint(goneField, int(l-1)), r.x.since[l-1]}}); err != nil {
			return err
		}
	}
	return nil
}

// madeUpMinutes counts a few minutes.
func madeUpMinutes(rng *rand.Rand, services int) ([]stats.Sums, error) {
	recorder, err := stats.New(nil)
	if err != nil {
		return nil, err
	}
	usual := make([]float64, services)
	for i := range usual {
		usual[i] = 1e6 * math.Exp(rng.Float64()*5)
	}
	out := make([]stats.Sums, 4)
	for n := range out {
		for i, median := range usual {
			name := fmt.Sprintf("area%d.service%d", i%20, i)
			for range 120 {
				recorder.Start(stats.Service, name)
				recorder.End(stats.Service, name, stats.Call{
					Took: time.Duration(median * math.Exp(rng.NormFloat64()/2)), Failed: rng.IntN(100) == 0, BytesIn: 800, BytesOut: 3000,
				})
			}
		}
		out[n] = recorder.Take()
	}
	return out, nil
}

// madeUpSums adds so many of shorter ones up, a few times.
func madeUpSums(rng *rand.Rand, shorter []stats.Sums, of int) []stats.Sums {
	out := make([]stats.Sums, 4)
	for i := range out {
		out[i] = stats.Sums{}
		for range of {
			out[i].AddAll(shorter[rng.IntN(len(shorter))])
		}
	}
	return out
}
