package timeseries_test

import (
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
)

// cpuTime returns the CPU time of this process.
func cpuTime(t *testing.T) time.Duration {
	t.Helper()
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		t.Fatal(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// Any range in a year of many services is read quickly, and a small host retains only what fits its
// quota.
func TestYearOfManyServices(t *testing.T) {
	testkit.Sequential(t)
	const services, room = 50, 4 << 20
	r := newRedis(t)
	now := time.Date(2026, 12, 23, 20, 41, 0, 0, time.UTC)
	if err := timeseries.WriteSynthetic(t.Context(), r, now, services); err != nil {
		t.Fatal(err)
	}
	a := timeseries.New(timeseries.Config{Node: "a", Redis: r, Now: func() time.Time { return now }, Quota: func() int64 { return room }})
	rng := rand.New(rand.NewPCG(1, 9))
	for i := range 10 {
		from, to := now.AddDate(-1, 0, 0), now
		if i > 0 {
			from = from.Add(time.Duration(rng.Int64N(int64(300 * 24 * time.Hour))))
			to = from.Add(time.Duration(rng.Int64N(int64(now.Sub(from)))))
		}
		before := cpuTime(t)
		got := a.Range(t.Context(), timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: from, To: to, Points: 60})
		testkit.Within(t, "reading a range (CPU time)", cpuTime(t)-before, 200*time.Millisecond)
		if len(got.Sums) != services || got.Sums.Total(stats.Service).Count == 0 || len(got.Points) == 0 {
			t.Errorf("%v to %v has %d services and %d points", from, to, len(got.Sums), len(got.Points))
		}
	}
	whole := r.data.Size().Bytes
	if _, err := a.Aggregate(t.Context()); err != nil {
		t.Fatal(err)
	}
	if size := r.data.Size().Bytes; size > room+room/4 || size > whole/2 {
		t.Errorf("of %d bytes %d are left; there is room for %d", whole, size, room)
	}
	got := a.Range(t.Context(), timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: now.AddDate(0, -3, 0), To: now})
	if len(got.Sums) != services || len(got.Notes) == 0 {
		t.Errorf("the last quarter has %d services, and it says %q", len(got.Sums), got.Notes.Texts())
	}
}
