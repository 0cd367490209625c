package outlook

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// Span is the time interval for which [Why] explains a job's behavior: a second, a minute or a day.
type Span struct {
	From, To time.Time // [From, To)

	wall time.Time // the wall-clock time as entered, without a zone; zero if an instant was entered
}

// ParseSpan parses text as a time in zone; see [timetable.ParseTime]. Relative times are
// interpreted as being in the past.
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

// wallSpan returns the span of a wall-clock time in zone. An ambiguous time maps to its first
// occurrence, and a nonexistent time to the moment when clocks go forward.
func wallSpan(wall time.Time, length time.Duration, zone *time.Location) Span {
	from, to := timetable.FirstShown(wall, zone), timetable.FirstShown(wall.Add(length), zone)
	if !to.After(from) {
		to = from.Add(time.Second)
	}
	return Span{From: from, To: to, wall: wall}
}

// inDSTGap reports whether the wall-clock time does not exist in zone because clocks went forward.
func (s Span) inDSTGap(zone *time.Location) bool {
	if s.wall.IsZero() {
		return false
	}
	_, offset := s.From.In(zone).Zone()
	return !s.From.Add(time.Duration(offset) * time.Second).Equal(s.wall)
}

// dstAlternative returns the other span that a wall-clock time can mean around a daylight saving
// transition. For a repeated time, that is the second occurrence. For a skipped time, it is when
// the time would have occurred without the transition. For all other times it reports false.
func (s Span) dstAlternative(zone *time.Location) (Span, bool) {
	if s.wall.IsZero() {
		return s, false
	}
	if s.inDSTGap(zone) {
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
