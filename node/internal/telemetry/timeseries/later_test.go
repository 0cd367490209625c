package timeseries_test

import (
	"math"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
	"signalbox.internal/odb/timezone"
)

// With three calls every three hours for fourteen months, every whole hour, day, month and year has
// the right counts, even long after its minutes were deleted.
func TestRangesAfterPruning(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	const zone = "Asia/Kathmandu" // 5:45 ahead
	in, err := timezone.Load(zone)
	if err != nil {
		t.Fatal(err)
	}
	recorder, err := stats.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	now := begun
	r := newRedis(t)
	n := &node{recorder: recorder, Archive: timeseries.New(timeseries.Config{
		Node: "a", Recorder: recorder, Redis: r, Now: func() time.Time { return now }, Zone: func() string { return zone },
	})}
	for i := range 8 * 430 {
		n.call("orders", 3, time.Millisecond)
		n.EndMinute()
		n.Flush(t.Context())
		now = now.Add(3 * time.Hour)
		if i%20 == 0 {
			if _, err := n.Aggregate(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	day := func(y int, m time.Month, d int) time.Time { return time.Date(y, m, d, 0, 0, 0, 0, in) }
	for name, tc := range map[string]struct {
		from, to time.Time
		want     float64 // hours that it finds
		notes    int
	}{
		"the last hour and a half":   {now.Add(-90 * time.Minute), now, 1.5, 0},
		"an hour of yesterday":       {now.Add(-25 * time.Hour).Truncate(time.Hour), now.Add(-24 * time.Hour).Truncate(time.Hour), 1, 0},
		"two days with odd edges":    {now.Add(-49 * time.Hour), now.Add(-time.Hour), 48, 0},
		"a leap day":                 {day(2000, 2, 29), day(2000, 3, 1), 24, 0},
		"February":                   {day(2000, 2, 1), day(2000, 3, 1), 29 * 24, 0},
		"a year":                     {day(2000, 2, 1), day(2001, 2, 1), 366 * 24, 0},
		"half a day, long ago":       {day(2000, 6, 1), day(2000, 6, 1).Add(12 * time.Hour), 24, 1},
		"more than there is":         {begun.AddDate(-1, 0, 0), now, 430 * 24, 1},
		"a year with hours at edges": {now.AddDate(-1, 0, 0), now, 365 * 24, 1},
	} {
		got := ask(t, []*node{n}, timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: tc.from, To: tc.to, Points: 24})
		found := float64(got.Sums.Total(stats.Service).Count)
		if length := got.To.Sub(got.From).Hours(); math.Abs(found-length) > 6 || math.Abs(found-tc.want) > 3 || len(got.Notes) != tc.notes {
			t.Errorf("%s: %v hours in the %v from %v, %v were wanted; notes %q", name, found, length, got.From.In(in), tc.want, got.Notes.Texts())
		}
		drawn := int64(0)
		for _, p := range got.Points {
			drawn += p.Count
		}
		if float64(drawn) != found || len(got.Points) > 25 {
			t.Errorf("%s: %d points have %v hours of %v", name, len(got.Points), float64(drawn), found)
		}
	}
	got := ask(t, []*node{n}, timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: day(2001, 2, 1), To: day(2001, 3, 1), Compare: "year"})
	if got.Comparison == nil || got.Comparison.Sums.Total(stats.Service).Count != 29*24 || got.Sums.Total(stats.Service).Count != 28*24 {
		t.Errorf("February against the one before: %+v", got)
	}
}
