package timetable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Days are days on which nothing is due.
type Days struct {
	spans    []span  // in order, none touches another
	yearly   [13]set // yearly[12] has 25 for each 25 December
	weekdays set
}

// span is a run of days, counted from 1 January 1970; both ends belong to it.
type span struct{ first, last int64 }

// ParseDays reads days as people write them: "2027-04-05", "2027-12-24/2028-01-02", each year
// "12-25" and "12-24/01-01", each week "sun" and "sat/sun". The error names all that it
// cannot read.
func ParseDays(list []string) (Days, error) {
	var d Days
	var bad []string
	for _, text := range list {
		first, last, two := strings.Cut(text, "/")
		if !two {
			last = first
		}
		if !d.add(strings.TrimSpace(first), strings.TrimSpace(last)) {
			bad = append(bad, fmt.Sprintf("%q", clip(text)))
		}
	}
	d.join()
	if len(bad) > 0 {
		return d, fmt.Errorf("has invalid entries: %s; use values such as 2027-04-05, 2027-12-24/2028-01-02, 12-25 or sun",
			strings.Join(bad[:min(len(bad), 5)], ", "))
	}
	return d, nil
}

func (d *Days) add(first, last string) bool {
	if from, ok := named(first, weekdayNames); ok {
		to, ok := named(last, weekdayNames)
		if ok {
			d.weekdays |= run(from, to, 0, 7, 1)
		}
		return ok
	}
	if from, ok := yearless(first); ok {
		to, ok := yearless(last)
		if ok {
			d.addYearly(from, to)
		}
		return ok
	}
	from, err := time.Parse(time.DateOnly, first)
	to, err2 := time.Parse(time.DateOnly, last)
	if err != nil || err2 != nil || to.Before(from) {
		return false
	}
	d.spans = append(d.spans, span{from.Unix() / day, to.Unix() / day})
	return true
}

// addYearly adds the days between two of a leap year; if the second is earlier, those around
// New Year.
func (d *Days) addYearly(from, to time.Time) {
	if to.Before(from) {
		to = to.AddDate(1, 0, 0)
	}
	for ; !from.After(to); from = from.AddDate(0, 0, 1) {
		d.yearly[from.Month()] |= 1 << from.Day()
	}
}

// yearless reads "12-25" as a day of a leap year.
func yearless(text string) (time.Time, bool) {
	t, err := time.Parse(time.DateOnly, "2000-"+text)
	return t, err == nil
}

// join puts spans in order, and makes one of those that touch.
func (d *Days) join() {
	slices.SortFunc(d.spans, func(a, b span) int { return cmp.Compare(a.first, b.first) })
	var joined []span
	for _, s := range d.spans {
		if n := len(joined); n > 0 && s.first <= joined[n-1].last+1 {
			joined[n-1].last = max(joined[n-1].last, s.last)
			continue
		}
		joined = append(joined, s)
	}
	d.spans = joined
}

// Has says whether a date is among the days. Only year, month and day of t count.
func (d Days) Has(t time.Time) bool {
	date := time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC).Unix() / day
	open, _ := d.free(date)
	return open != date
}

// free is the first day from the given one on that is not among d; false if there is none
// within 50 years.
func (d Days) free(from int64) (int64, bool) {
	for today := from; today < from+horizon/day; today++ {
		i, _ := slices.BinarySearchFunc(d.spans, today, func(s span, day int64) int { return cmp.Compare(s.last, day) })
		if i < len(d.spans) && d.spans[i].first <= today {
			today = d.spans[i].last
			continue
		}
		if _, weekday := floor(today+4, 7); d.weekdays.has(int(weekday)) {
			continue
		}
		if _, month, date := time.Unix(today*day, 0).UTC().Date(); !d.yearly[month].has(date) {
			return today, true
		}
	}
	return 0, false
}
