package timetable

import (
	"fmt"
	"strings"
	"time"
)

// Direction selects the meaning of a time that is relative to now: a duration, a weekday or
// a time of day.
type Direction int

// The directions.
const (
	Past   Direction = -1 // "2h" is two hours ago, and "monday" is the most recent Monday
	Future Direction = 1  // "2h" is in two hours, and "monday" is the next Monday
)

// Time is the result of [ParseTime].
type Time struct {
	At        time.Time
	Precision time.Duration // a day, a minute or a second
	Wall      time.Time     // the local time as written, labeled UTC; zero if the text names an instant
}

// ParseTime parses a time such as "2027-03-28", "2027-03-28 02:30", RFC 3339, "02:30",
// "yesterday 02:30", "sunday" or "now", or a duration from now. A time without an offset is
// in zone.
func ParseTime(text string, zone *time.Location, now time.Time, dir Direction) (Time, error) {
	plain := strings.ToLower(strings.Join(strings.Fields(text), " "))
	if plain == "now" {
		return Time{At: now, Precision: time.Second}, nil
	}
	if d, err := ParseDuration(text); err == nil {
		return Time{At: now.Add(time.Duration(dir) * d), Precision: time.Second}, nil
	}
	if t, precision, offset, ok := parseDate(plain); ok {
		if offset {
			return Time{At: t, Precision: time.Second}, nil
		}
		return localTime(t, precision, zone), nil
	}
	if t, ok := parseRelative(plain, now.In(zone), dir); ok {
		return t, nil
	}
	if leadingM().MatchString(text) || monthsOrYears().MatchString(text) && strings.IndexAny(plain, "0123456789") == 0 {
		return Time{}, badDuration(text)
	}
	return Time{}, fmt.Errorf("%q is not a valid time; use a value such as 2027-03-28 02:30, 2027-03-28T02:30:00Z, yesterday 02:30 or 02:30, or a duration such as 7d", clip(text))
}

func localTime(wall time.Time, precision time.Duration, zone *time.Location) Time {
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
	return Time{At: at, Precision: precision, Wall: wall}
}

// parseDate parses a date with an optional time and offset. Without an offset, t is labeled UTC.
func parseDate(text string) (t time.Time, precision time.Duration, offset, ok bool) {
	plain := strings.ToUpper(strings.TrimSpace(text))
	if len(plain) > 10 && plain[10] == 'T' {
		plain = plain[:10] + " " + plain[11:]
	}
	if t, err := time.Parse(time.DateOnly, plain); err == nil {
		return t, 24 * time.Hour, false, true
	}
	for _, suffix := range []string{"", "Z07:00", " Z07:00"} {
		for layout, precision := range clockLayouts {
			if t, err := time.Parse(time.DateOnly+" "+layout+suffix, plain); err == nil {
				return t, precision, suffix != "", true
			}
		}
	}
	return time.Time{}, 0, false, false
}

var clockLayouts = map[string]time.Duration{"15:04": time.Minute, time.TimeOnly: time.Second}

// parseRelative parses a named day, a time of day, or both.
func parseRelative(text string, now time.Time, dir Direction) (Time, bool) {
	name, clock := text, ""
	if strings.Contains(text, ":") {
		i := strings.LastIndexAny(text, " t")
		name, clock = text[:max(i, 0)], text[i+1:]
	}
	wall, precision, ok := parseClock(clock, now)
	if !ok {
		return Time{}, false
	}
	if days, named := map[string]int{"yesterday": -1, "today": 0, "tomorrow": 1}[name]; named {
		return localTime(wall.AddDate(0, 0, days), precision, now.Location()), true
	}
	for days := range 8 {
		candidate := wall.AddDate(0, 0, int(dir)*days)
		weekday := strings.ToLower(candidate.Weekday().String())
		matches := name == "" || name == weekday || name == weekday[:3]
		if matches && FirstShown(candidate, now.Location()).After(now) == (dir == Future) {
			return localTime(candidate, precision, now.Location()), true
		}
	}
	return Time{}, false
}

// parseClock returns a time of day on today's date, labeled UTC. An empty text is midnight.
func parseClock(text string, now time.Time) (wall time.Time, precision time.Duration, ok bool) {
	year, month, date := now.Date()
	if text == "" {
		return time.Date(year, month, date, 0, 0, 0, 0, time.UTC), 24 * time.Hour, true
	}
	for layout, precision := range clockLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return time.Date(year, month, date, t.Hour(), t.Minute(), t.Second(), 0, time.UTC), precision, true
		}
	}
	return time.Time{}, 0, false
}
