package outlook

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// Span is a time that somebody asks about: a second, a minute or a day.
type Span struct {
	From, To time.Time // from From until before To

	wall time.Time // what was written, as if clocks there never changed; zero: an instant was
}

// ParseSpan parses a time in a zone; see [timetable.ParseTime]. Relative times are in the past.
func ParseSpan(text string, zone *time.Location, now time.Time) (Span, error) {
	t, err := timetable.ParseTime(text, zone, now, timetable.Past)
	if err != nil {
		return Span{}, err
	}
	if t.Wall.IsZero() {
		return Span{From: t.At, To: t.At.Truncate(time.Second).Add(time.Second)}, nil
	}
	return wallSpan(t.Wall.Truncate(time.Second), t.Precision, zone), nil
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
