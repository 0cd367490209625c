package timetable

import (
	"runtime"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// FuzzNew reads any text as each kind of rule: what is taken is due at instants that go on,
// and neither reading nor answering takes long or much.
func FuzzNew(f *testing.F) {
	for _, text := range []string{
		"30 2 * * *", "0 0 29 2 *", "0 0 L-3W,15W * 5L,5#3", "*/7 22-4/2 ? jan-mar mon#5", "@daily",
		"1w2d3h4m5s", "2027-03-28 02:30", "2027-12-24/2028-01-02", "12-24/01-01", "sat/mon",
	} {
		f.Add(text, "Europe/Warsaw")
	}
	f.Fuzz(func(t *testing.T, text, zone string) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		began := time.Now()
		for _, r := range []Rule{
			{Cron: text, Zone: zone},
			{Interval: text, Gap: "later", Fold: "both"},
			{At: text, Zone: "Pacific/Apia"},
			{Cron: "0 6 * * *", Start: text, Zone: "America/Havana"},
			{Interval: "1d", End: text, Zone: "Africa/Casablanca"},
			{Interval: "7h", Except: []string{text}},
		} {
			table, bad := New(r)
			if (table == nil) != (len(bad) > 0) {
				t.Fatalf("%+v: %v with the faults %v", r, table, bad)
			}
			at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
			for range 5 {
				got, ok := next(table, at)
				if ok && !got.After(at) {
					t.Fatalf("%+v: %s comes after %s", r, got, at)
				}
				at = got
			}
		}
		runtime.ReadMemStats(&after)
		elapsed := time.Since(began)
		if elapsed > testkit.Patience {
			t.Errorf("%q takes %s", text, elapsed)
		}
		testkit.Within(t, "evaluating the rules", elapsed, 5*time.Second)
		if took := after.TotalAlloc - before.TotalAlloc; took > 8<<20+100*uint64(len(text)) {
			t.Errorf("%q takes %d bytes", text, took)
		}
	})
}

// next asks a table that may be nil.
func next(t *Table, at time.Time) (time.Time, bool) {
	if t == nil {
		return at, false
	}
	return t.Next(at)
}
