package timeseries

import (
	"testing"
	"time"

	"signalbox.internal/odb/timezone"
)

// In every zone, hours, days and months are contiguous across years of clock changes, and start at
// the expected local times.
func TestSpansAreContiguous(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"UTC", "Europe/Warsaw", "America/New_York", "Asia/Kolkata", "Asia/Kathmandu", "Australia/Lord_Howe", "America/Havana",
		"America/Santiago", "Africa/Cairo", "Pacific/Apia", "America/Sao_Paulo", "America/St_Johns",
	} {
		in, err := timezone.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		at := time.Date(2010, 12, 31, 23, 0, 0, 0, time.UTC).Unix()
		until := time.Date(2012, 3, 1, 0, 0, 0, 0, time.UTC).Unix()
		for l := hours; l <= months; l++ {
			s := spanAt(l, at, in)
			for s.to < until {
				next := spanAt(l, s.to, in)
				if last := spanAt(l, s.to-1, in); next.from != s.to || last != s || next.to <= next.from {
					t.Fatalf("%s, level %d: after %v comes %v, its last second is of %v", name, l, s, next, last)
				}
				begin := time.Unix(next.from, 0).In(in)
				if l == months && begin.Day() != 1 || l == days && begin.Hour() > 1 || l == hours && begin.Minute()%30 > 1 {
					t.Fatalf("%s, level %d: one begins at %v", name, l, begin)
				}
				s = next
			}
		}
	}
}

func TestLengthOfDays(t *testing.T) {
	t.Parallel()
	in, err := timezone.Load("Europe/Warsaw")
	if err != nil {
		t.Fatal(err)
	}
	for day, want := range map[string]int64{"2026-03-29": 23, "2026-10-25": 25, "2028-02-29": 24} {
		noon, _ := time.ParseInLocation("2006-01-02 15", day+" 12", in)
		if s := spanAt(days, noon.Unix(), in); s.to-s.from != want*3600 {
			t.Errorf("%s has %d s", day, s.to-s.from)
		}
	}
	noon := time.Date(2028, 2, 10, 12, 0, 0, 0, in)
	if s := spanAt(months, noon.Unix(), in); s.to-s.from != 29*86400 {
		t.Errorf("February 2028 has %d s", s.to-s.from)
	}
}

// Comparison periods follow the calendar.
func TestComparisonPeriod(t *testing.T) {
	t.Parallel()
	in, err := timezone.Load("Europe/Warsaw")
	if err != nil {
		t.Fatal(err)
	}
	const form = "2006-01-02 15:04"
	for name, tc := range map[string][5]string{ // from, to, by, earlier from and to
		"just before":          {"2026-03-10 10:20", "2026-03-10 11:00", "before", "2026-03-10 09:40", "2026-03-10 10:20"},
		"days, clocks change":  {"2026-03-30 00:00", "2026-04-01 00:00", "before", "2026-03-28 00:00", "2026-03-30 00:00"},
		"a month":              {"2026-03-01 00:00", "2026-04-01 00:00", "before", "2026-02-01 00:00", "2026-03-01 00:00"},
		"a quarter":            {"2026-01-01 00:00", "2026-04-01 00:00", "before", "2025-10-01 00:00", "2026-01-01 00:00"},
		"yesterday":            {"2026-10-26 10:00", "2026-10-26 11:00", "day", "2026-10-25 10:00", "2026-10-25 11:00"},
		"last week":            {"2026-03-31 08:00", "2026-03-31 20:00", "week", "2026-03-24 08:00", "2026-03-24 20:00"},
		"last year, leap year": {"2029-03-01 00:00", "2029-04-01 00:00", "year", "2028-03-01 00:00", "2028-04-01 00:00"},
	} {
		at := func(i int) int64 {
			v, err := time.ParseInLocation(form, tc[i], in)
			if err != nil {
				t.Fatal(err)
			}
			return v.Unix()
		}
		if got := comparisonSpan(span{at(0), at(1)}, tc[2], in); got != (span{at(3), at(4)}) {
			t.Errorf("%s: %v to %v", name, time.Unix(got.from, 0).In(in).Format(form), time.Unix(got.to, 0).In(in).Format(form))
		}
	}
}

// Points align with local hours, days, weeks and months. A day with a clock change has as many
// points as any other.
func TestPoints(t *testing.T) {
	t.Parallel()
	in, err := timezone.Load("Europe/Warsaw")
	if err != nil {
		t.Fatal(err)
	}
	from, to := time.Date(2026, 10, 24, 13, 20, 0, 0, in), time.Date(2026, 10, 26, 0, 0, 0, 0, in)
	for name, tc := range map[string]struct {
		step step
		want string
	}{
		"six hours": {step{hours, 6 * 3600}, "24 13:20, 24 18:00, 25 00:00, 25 06:00, 25 12:00, 25 18:00"},
		"days":      {step{days, 1}, "24 13:20, 25 00:00"},
	} {
		got := ""
		for _, at := range tc.step.bucketStarts(span{from.Unix(), to.Unix()}, in) {
			got += ", " + time.Unix(at, 0).In(in).Format("02 15:04")
		}
		if got != ", "+tc.want {
			t.Errorf("%s: %s", name, got)
		}
	}
	year := span{time.Date(2025, 12, 23, 20, 0, 0, 0, in).Unix(), time.Date(2026, 12, 23, 20, 0, 0, 0, in).Unix()}
	for points, want := range map[int]int{12: 5, 13: 13, 60: 53, 400: 366} {
		st := (&index{}).chooseStep(year, points)
		if n := len(st.bucketStarts(year, in)); n != want {
			t.Errorf("a year in at most %d points has %d, of %+v", points, n, st)
		}
	}
	if n := len((step{hours, 3600}).bucketStarts(span{spanAt(days, to.Unix()-1, in).from, to.Unix()}, in)); n != 25 {
		t.Errorf("the day on which clocks go back has %d hours", n)
	}
}
