package timeseries

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// level is the resolution of stored statistics.
type level int

const (
	minutes level = iota // the raw statistics that nodes write; the other levels are rollups
	hours
	days
	months
)

// span is the interval [from, to) in Unix seconds.
type span struct{ from, to int64 }

func (s span) contains(unixTime int64) bool { return unixTime >= s.from && unixTime < s.to }

// intersect returns the part of s that is in o.
func (s span) intersect(o span) span { return span{max(s.from, o.from), min(s.to, o.to)} }

// spanAt returns the local hour, day or month that contains unixTime. The spans of a level are
// contiguous. Where clocks change by half an hour, one hour is shorter.
func spanAt(l level, unixTime int64, loc *time.Location) span {
	t := time.Unix(unixTime, 0).In(loc)
	if l == hours {
		_, offset := t.Zone()
		from := unixTime - mod(unixTime+int64(offset), 3600)
		hour := span{from, from + 3600}
		start, end := t.ZoneBounds()
		if !start.IsZero() {
			hour.from = max(hour.from, start.Unix())
		}
		if !end.IsZero() {
			hour.to = min(hour.to, end.Unix())
		}
		return hour
	}
	y, m, d := t.Date()
	if l == months {
		d = 1
	}
	s := span{to: startOfDay(y, m, d, loc)}
	for s.to <= unixTime { // repeats where clocks go back across midnight
		if l == months {
			m++
		} else {
			d++
		}
		s.from, s.to = s.to, startOfDay(y, m, d, loc)
	}
	return s
}

// startOfDay returns the first instant of a date in loc. Midnight does not exist on every date.
func startOfDay(y int, m time.Month, d int, loc *time.Location) int64 {
	return timetable.FirstShown(time.Date(y, m, d, 0, 0, 0, 0, time.UTC), loc).Unix()
}

// mod returns n modulo divisor. Unlike the % operator, it is not negative for a negative n.
func mod(n, divisor int64) int64 { return (n%divisor + divisor) % divisor }
