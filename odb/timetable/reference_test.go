package timetable

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/timezone"
)

// walk is what the clocks of a zone show at each unit of time (a second or a minute) from the
// unit number first on. Wall times are counted in units, too.
type walk struct {
	unit, first int64
	shown       []int64
}

func walkZone(t *testing.T, name string, from time.Time, length, unit time.Duration) walk {
	t.Helper()
	zone, err := timezone.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	u := int64(unit / time.Second)
	w := walk{unit: u, first: from.Unix() / u, shown: make([]int64, length/unit)}
	for i := range w.shown {
		at := (w.first + int64(i)) * u
		_, offset := time.Unix(at, 0).In(zone).Zone()
		w.shown[i] = (at + int64(offset)) / u
	}
	return w
}

// due finds what is due by looking at each unit. fits says whether a wall time is one of the
// rule's, and hour whether an hour of the day is.
func (w walk) due(gap, fold string, fits func(int64) bool, hour func(int64) bool) []int64 {
	// through says whether all hours that are shown between two wall times are the rule's.
	through := func(from, to int64) bool {
		for ; from <= to; from++ {
			if !hour(from * w.unit / 3600 % 24) {
				return false
			}
		}
		return true
	}
	found, off := map[int]bool{}, map[int]bool{}
	for i := 1; i < len(w.shown); i++ {
		before, now := w.shown[i-1], w.shown[i]
		switch {
		case now > before+1 && !through(before, now):
			for missing := before + 1; missing < now; missing++ {
				if fits(missing) && gap == "next" {
					found[i] = true
				}
				if fits(missing) && gap == "later" {
					found[i+int(missing-before-1)] = true
				}
			}
		case now <= before && !through(now-1, before+1):
			for again := range int(before + 1 - now) {
				off[i+again] = off[i+again] || fold == "first"
				off[i-1-again] = off[i-1-again] || fold == "second"
			}
		}
	}
	var list []int64
	for i, now := range w.shown {
		if found[i] || fits(now) && !off[i] {
			list = append(list, (w.first+int64(i))*w.unit)
		}
	}
	return list
}

// compare holds a rule's answers to the reference; it leaves out the last day, for which the
// walk does not know whether times come again.
func (w walk) compare(t *testing.T, r Rule, want []int64) {
	t.Helper()
	table, bad := New(r)
	if len(bad) > 0 {
		if len(want) > 0 {
			t.Errorf("%+v: %v", r, bad)
		}
		return
	}
	at := time.Unix(w.first*w.unit-1, 0)
	end := (w.first+int64(len(w.shown)))*w.unit - day
	for i := 0; ; i++ {
		next, ok := table.Next(at)
		done := !ok || next.Unix() >= end
		if done && (i == len(want) || want[i] >= end) {
			return
		}
		if done || i == len(want) || next.Unix() != want[i] {
			reference := "nothing"
			if i < len(want) {
				reference = time.Unix(want[i], 0).In(table.Zone()).String()
			}
			t.Errorf("%+v: after %s comes %s, the reference has %s", r, at.In(table.Zone()), next.In(table.Zone()), reference)
			return
		}
		at = next
	}
}

// member is a random field of a cron expression, and the numbers that it means.
func member(random *rand.Rand, first, size int) (string, []bool) {
	has := make([]bool, first+size)
	a, b, step := random.IntN(size), random.IntN(size), 1+random.IntN(size)
	switch random.IntN(6) {
	case 0:
		for i := 0; i < size; i += step {
			has[first+i] = true
		}
		return fmt.Sprintf("*/%d", step), has
	case 1:
		for i := a; ; i = (i + 1) % size {
			has[first+i] = true
			if i == b {
				return fmt.Sprintf("%d-%d", first+a, first+b), has
			}
		}
	case 2:
		has[first+a], has[first+b] = true, true
		return fmt.Sprintf("%d,%d", first+a, first+b), has
	case 3:
		has[first+a] = true
		return fmt.Sprint(first + a), has
	}
	for i := range has {
		has[i] = true
	}
	return "*", has
}

func (w walk) compareCron(t *testing.T, random *rand.Rand, zone string) {
	t.Helper()
	second, seconds := "0", []bool{0: true, 59: false}
	if w.unit == 1 {
		second, seconds = member(random, 0, 60)
	}
	minute, minutes := member(random, 0, 60)
	hour, hours := member(random, 0, 24)
	date, dates := member(random, 1, 31)
	month, months := member(random, 1, 12)
	weekday, weekdays := member(random, 0, 7)
	either := date[0] != '*' && weekday[0] != '*'
	fits := func(shown int64) bool {
		at := shown * w.unit
		if !seconds[at%60] || !minutes[at/60%60] || !hours[at/3600%24] {
			return false
		}
		t := time.Unix(at, 0).UTC()
		onDate, onWeekday := dates[t.Day()], weekdays[t.Weekday()]
		return months[t.Month()] && (onDate && onWeekday || either && (onDate || onWeekday))
	}
	r := Rule{
		Cron: strings.Join([]string{second, minute, hour, date, month, weekday}, " "), Zone: zone,
		Gap:  []string{"next", "later", "skip"}[random.IntN(3)],
		Fold: []string{"first", "second", "both"}[random.IntN(3)],
	}
	w.compare(t, r, w.due(r.Gap, r.Fold, fits, func(h int64) bool { return hours[h] }))
}

// compareInterval tries an interval of days and hours, and one of hours and less.
func (w walk) compareInterval(t *testing.T, random *rand.Rand, zone string) {
	t.Helper()
	start := w.shown[random.IntN(60*24)] * w.unit
	days, hours, minutes := random.IntN(3), random.IntN(24), 1+random.IntN(60)
	r := Rule{
		Interval: fmt.Sprintf("%dd%dh%dm", days, hours, minutes), Zone: zone,
		Start: time.Unix(start, 0).UTC().Format(time.DateTime),
		Gap:   []string{"next", "later", "skip"}[random.IntN(3)],
		Fold:  []string{"first", "second", "both"}[random.IntN(3)],
	}
	every := int64(days*day+hours*3600+minutes*60) / w.unit
	start /= w.unit
	if days > 0 {
		fits := func(shown int64) bool { return shown >= start && (shown-start)%every == 0 }
		w.compare(t, r, w.due(r.Gap, r.Fold, fits, func(int64) bool { return false }))
		return
	}
	var want []int64
	for i := int64(slices.Index(w.shown, start)); i < int64(len(w.shown)); i += every {
		want = append(want, (w.first+i)*w.unit)
	}
	w.compare(t, r, want)
}

// What is due equals what somebody finds who looks at the clock each minute for years.
func TestReference(t *testing.T) {
	t.Parallel()
	for zone, year := range map[string]int{
		"UTC": 2026, "Europe/Warsaw": 2026, "America/New_York": 2028, "Europe/Dublin": 2028, // leap years
		"Australia/Lord_Howe": 2028, // half an hour
		"Antarctica/Troll":    2026, // two hours
		"Africa/Casablanca":   2026, // not in Ramadan
		"America/Sao_Paulo":   2017, // at midnight
		"America/Havana":      2026, // at midnight, and back to it
		"Pacific/Apia":        2011, // a day left out
		"America/St_Johns":    2006, // a minute after midnight
		"Asia/Pyongyang":      2015, // half an hour, for three years
		"America/Caracas":     2007,
		"Asia/Gaza":           2023,
		"Pacific/Kwajalein":   1993, // a day left out
	} {
		t.Run(zone, func(t *testing.T) {
			t.Parallel()
			years, rules := 1, 2
			if testkit.In(testkit.Chaos) {
				years, rules = 10, 4
			}
			w := walkZone(t, zone, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), time.Duration(years)*366*24*time.Hour, time.Minute)
			random := rand.New(rand.NewPCG(1, uint64(year)))
			for range rules {
				w.compareCron(t, random, zone)
				w.compareInterval(t, random, zone)
			}
		})
	}
}

// The same for each second around changes of the clocks.
func TestReferenceSeconds(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(2, 0))
	rules := 5
	if testkit.In(testkit.Chaos) {
		rules = 200
	}
	for zone, change := range map[string]time.Time{
		"Europe/Warsaw":       time.Date(2027, 3, 28, 1, 0, 0, 0, time.UTC),
		"America/New_York":    time.Date(2027, 11, 7, 6, 0, 0, 0, time.UTC),
		"Australia/Lord_Howe": time.Date(2027, 4, 3, 15, 0, 0, 0, time.UTC),
	} {
		w := walkZone(t, zone, change.Add(-4*time.Hour), 32*time.Hour, time.Second)
		for range rules {
			w.compareCron(t, random, zone)
		}
	}
}
