package timetable

import (
	"fmt"
	"time"
)

// Note says what a change of the clocks does to an instant that Next gave, such as "clocks go
// forward: 02:30 is left out, so 03:00"; it is empty for nearly all.
func (t *Table) Note(planned time.Time) string {
	at := planned.Add(-t.shift).Unix()
	s, now := t.zone.stretch(at), t.zone.shown(at)
	if note := t.noteForward(s, at, now); note != "" {
		return note
	}
	text := clockText(now, now)
	switch {
	case s.after < s.offset && now >= s.to+s.after:
		return fmt.Sprintf("clocks go back: %s occurs twice, and this is the first occurrence", text)
	case s.offset < s.before && now < s.from+s.before:
		return fmt.Sprintf("clocks go back: %s occurs twice, and this is the second occurrence", text)
	}
	return ""
}

func (t *Table) noteForward(s stretch, at, now int64) string {
	w, ok := t.due.(*wall)
	if !ok || s.offset <= s.before {
		return ""
	}
	low, high := s.from+s.before, s.from+s.offset
	if w.times.hourly(low, high) {
		return ""
	}
	if w.gap == "later" {
		low = max(low, at+s.before)
	}
	missing, ok := w.times.next(low)
	if !ok || missing >= high {
		return ""
	}
	switch text := clockText(missing, now); {
	case w.gap == "next" && at == s.from, w.gap == "later" && missing == at+s.before:
		return fmt.Sprintf("clocks go forward: %s does not exist, so the run moves to %s", text, clockText(now, now))
	case w.gap == "skip":
		if first, _ := w.next(s.from); first == at {
			return fmt.Sprintf("clocks went forward: %s was skipped", clockText(missing, now))
		}
	}
	return ""
}

// clockText writes a wall time, with its date if that is not the one of another wall time.
func clockText(wallTime, other int64) string {
	t := time.Unix(wallTime, 0).UTC()
	layout := "15:04"
	if t.Second() != 0 {
		layout = time.TimeOnly
	}
	if date, _ := floor(wallTime, day); other < date*day || other >= (date+1)*day {
		layout = time.DateOnly + " " + layout
	}
	return t.Format(layout)
}
