package outlook

import (
	"fmt"
	"strings"
	"time"

	"signalbox.internal/odb/timetable"
)

// Span is a time that somebody asks about: a second, a minute or a day.
type Span struct {
	From, To time.Time // from From until before To

	wall time.Time // what was written, as if clocks there never changed; zero: an instant was
}

// ParseSpan reads a time as people write it, in a zone: "2027-03-28 02:30", with seconds or
// without a time, "yesterday 02:30", "sunday 02:30", "02:30" for the last time that clocks
// showed it, and RFC 3339.
func ParseSpan(text string, zone *time.Location, now time.Time) (Span, error) {
	plain := strings.ToLower(strings.Join(strings.Fields(text), " "))
	if t, err := time.Parse(time.RFC3339, strings.ToUpper(strings.Replace(plain, " ", "t", 1))); err == nil {
		return Span{From: t, To: t.Truncate(time.Second).Add(time.Second)}, nil
	}
	day, clock := plain, ""
	if i := strings.LastIndexAny(plain, " t"); i > 0 && strings.Contains(plain[i:], ":") {
		day, clock = plain[:i], plain[i+1:]
	} else if strings.Contains(plain, ":") {
		day, clock = "", plain
	}
	offset, length, err := parseClock(clock)
	if err != nil {
		return Span{}, badTime(text)
	}
	date, ok := parseDay(day, now.In(zone))
	if !ok {
		return Span{}, badTime(text)
	}
	s := wallSpan(date.Add(offset), length, zone)
	if (day == "" || isWeekday(day)) && s.From.After(now) {
		back := 1
		if day != "" {
			back = 7
		}
		s = wallSpan(date.AddDate(0, 0, -back).Add(offset), length, zone)
	}
	return s, nil
}

func badTime(text string) error {
	return fmt.Errorf("%.40q is not a valid time; use a value such as 2027-03-28 02:30, yesterday 02:30, sunday 02:30 or 02:30", text)
}

// parseClock reads a time of day and says how much of the day is meant by it.
func parseClock(text string) (offset, length time.Duration, err error) {
	if text == "" {
		return 0, 24 * time.Hour, nil
	}
	layout, length := "15:04", time.Minute
	if strings.Count(text, ":") > 1 {
		layout, length = "15:04:05", time.Second
	}
	t, err := time.Parse(layout, text)
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute + time.Duration(t.Second())*time.Second, length, err
}

// parseDay reads a date as midnight in UTC; an empty text is today.
func parseDay(text string, now time.Time) (time.Time, bool) {
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, time.UTC)
	switch {
	case text == "", text == "today":
		return today, true
	case text == "yesterday":
		return today.AddDate(0, 0, -1), true
	case isWeekday(text):
		back := 0
		for !strings.HasPrefix(strings.ToLower(today.AddDate(0, 0, -back).Weekday().String()), text[:3]) {
			back++
		}
		return today.AddDate(0, 0, -back), true
	}
	t, err := time.Parse(time.DateOnly, text)
	return t, err == nil
}

func isWeekday(text string) bool {
	for d := time.Sunday; d <= time.Saturday; d++ {
		if name := strings.ToLower(d.String()); text == name || text == name[:3] {
			return true
		}
	}
	return false
}

// wallSpan is when clocks of a zone show a time, at the first time if it comes twice. Of a time
// that is left out it is the moment at which clocks go forward.
func wallSpan(wall time.Time, length time.Duration, zone *time.Location) Span {
	from, to := timetable.FirstShown(wall, zone), timetable.FirstShown(wall.Add(length), zone)
	if !to.After(from) {
		to = from.Add(time.Second)
	}
	return Span{From: from, To: to, wall: wall}
}

// leftOut says that clocks in a zone never showed the time that was asked about.
func (s Span) leftOut(zone *time.Location) bool {
	if s.wall.IsZero() {
		return false
	}
	_, offset := s.From.In(zone).Zone()
	return !s.From.Add(time.Duration(offset) * time.Second).Equal(s.wall)
}

// second is the other time that clocks in a zone show what was asked about; false when it
// comes once. Of a time that is left out it is when it would have come without the change.
func (s Span) second(zone *time.Location) (Span, bool) {
	if s.wall.IsZero() {
		return s, false
	}
	if s.leftOut(zone) {
		_, offset := s.From.Add(-time.Second).In(zone).Zone()
		from := s.wall.Add(-time.Duration(offset) * time.Second)
		return Span{From: from, To: from.Add(time.Second), wall: s.wall}, true
	}
	_, end := s.From.In(zone).ZoneBounds()
	if end.IsZero() {
		return s, false
	}
	_, offset := end.In(zone).Zone()
	from := s.wall.Add(-time.Duration(offset) * time.Second)
	if from.Before(end) || !from.After(s.From) || from.Sub(s.From) > 24*time.Hour {
		return s, false
	}
	return Span{From: from.UTC(), To: from.Add(s.To.Sub(s.From)).UTC(), wall: s.wall}, true
}
