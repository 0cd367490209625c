package timetable

import (
	"fmt"
	"time"
)

// moment is an instant as people write it.
type moment struct {
	at       int64 // Unix time if it is absolute, else the wall time
	absolute bool  // it has its own offset
	date     bool  // it is a date alone
	part     bool  // it was a part of a second before at
}

// parseMoment reads "2027-01-01", "2027-01-01 06:00", "2027-01-01T06:00:00+01:00" and the like.
func parseMoment(text string) (moment, error) {
	t, precision, offset, ok := parseDate(text)
	if !ok {
		if _, err := ParseTime(text, time.UTC, time.Time{}, Future); err == nil {
			return moment{}, fmt.Errorf("%q is relative to the current time, which a definition cannot be; use a date and time, such as 2027-01-01 06:00", clip(text))
		}
		return moment{}, fmt.Errorf("%q is invalid; use a valid date and time, such as 2027-01-01 06:00", clip(text))
	}
	m := moment{at: t.Unix(), absolute: offset, date: precision > time.Minute, part: t.Nanosecond() > 0}
	if m.part {
		m.at++
	}
	return m, nil
}

// begin is the first instant that is m or after it, in Unix time.
func (m moment) begin(in *zone) int64 {
	if m.absolute {
		return m.at
	}
	return in.reach(m.at-day, m.at)
}

// over is the first instant after m, or after the day that m is.
func (m moment) over(in *zone) int64 {
	switch {
	case m.date:
		return in.reach(m.at-day, m.at+day)
	case m.part:
		return m.begin(in)
	case m.absolute:
		return m.at + 1
	}
	first := m.begin(in)
	if s := in.stretch(first); s.after < s.offset && m.at >= s.to+s.after {
		return m.at - s.after + 1 // it comes twice
	}
	return first + 1
}

// shown is the wall time at m.
func (m moment) shown(in *zone) int64 {
	if m.absolute {
		return in.shown(m.at)
	}
	return m.at
}

// once is a series of one.
type once int64

func (o once) next(from int64) (int64, bool) { return int64(o), from <= int64(o) }

func (o once) hourly(_, _ int64) bool { return false }
