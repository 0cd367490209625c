package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
)

// ownRedis is the embedded one in this process.
type ownRedis struct{ data *embedded.Data }

// Do implements history.Redis.
func (r ownRedis) Do(_ context.Context, commands ...kv.Command) ([]any, error) {
	out := make([]any, len(commands))
	for i, c := range commands {
		words := []string{c.Name, c.Key}
		for _, arg := range c.Args {
			if text, ok := arg.([]byte); ok {
				arg = string(text)
			}
			words = append(words, fmt.Sprint(arg))
		}
		out[i] = r.data.Do(words...)
	}
	return out, nil
}

// ranges measures how long any length of time in a year of five hundred busy services takes
// to read, with its chart.
func (b *bench) ranges(ctx context.Context) error {
	data, err := embedded.Open(embedded.Config{}) //nolint:contextcheck // it ends with its Close
	if err != nil {
		return err
	}
	redis, now := ownRedis{data}, time.Date(2026, 12, 23, 20, 41, 0, 0, time.UTC)
	if err := timeseries.WriteSynthetic(ctx, redis, now, 500); err != nil {
		return err
	}
	a := timeseries.New(timeseries.Config{Node: "bench", Redis: redis, Now: func() time.Time { return now }})
	rounds := 50
	if b.short {
		rounds = 5
	}
	rng := rand.New(rand.NewPCG(1, 2))
	var whole, part []float64
	for i := range 2 * rounds {
		from, to := now.AddDate(-1, 0, 0), now
		if i%2 == 1 {
			from = from.Add(time.Duration(rng.Int64N(int64(300 * 24 * time.Hour))))
			to = from.Add(time.Duration(rng.Int64N(int64(now.Sub(from)))))
		}
		began := time.Now()
		a.Range(ctx, timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: from, To: to, Points: 60})
		took := float64(time.Since(began).Microseconds()) / 1000
		if i%2 == 1 {
			part = append(part, took)
		} else {
			whole = append(whole, took)
		}
	}
	b.report(testkit.Measured("statistics of a year, 500 services", median(whole), "ms").Under(200))
	b.report(testkit.Measured("statistics of a random range in it", median(part), "ms").Under(200))
	b.report(testkit.Measured("their size in Redis", float64(data.Size().Bytes>>20), "MiB"))
	return nil
}
