package history

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// level says how long the parts are that figures are kept in.
type level int

const (
	minutes level = iota // as the nodes write them
	hours
	days
	months
)

// span is a length of time: the first second, and the first one after it, since 1970.
type span struct{ from, to int64 }

func (s span) has(at int64) bool { return at >= s.from && at < s.to }

// within returns the part of s that is in o.
func (s span) within(o span) span { return span{max(s.from, o.from), min(s.to, o.to)} }

// spanAt returns the hour, day or month of a zone's clocks in which an instant is. Those of a
// level follow each other without a gap. Where clocks change by half an hour, one hour is
// shorter.
func spanAt(l level, at int64, in *time.Location) span {
	t := time.Unix(at, 0).In(in)
	if l == hours {
		_, offset := t.Zone()
		from := at - mod(at+int64(offset), 3600)
		same := span{from, from + 3600}
		begin, end := t.ZoneBounds()
		if !begin.IsZero() {
			same.from = max(same.from, begin.Unix())
		}
		if !end.IsZero() {
			same.to = min(same.to, end.Unix())
		}
		return same
	}
	y, m, d := t.Date()
	if l == months {
		d = 1
	}
	s := span{to: first(y, m, d, in)}
	for s.to <= at { // more than once where clocks go back over midnight
		if l == months {
			m++
		} else {
			d++
		}
		s.from, s.to = s.to, first(y, m, d, in)
	}
	return s
}

// first is the first instant of a date in a zone; not every midnight is shown by its clocks.
func first(y int, m time.Month, d int, in *time.Location) int64 {
	return timetable.FirstShown(time.Date(y, m, d, 0, 0, 0, 0, time.UTC), in).Unix()
}

func mod(n, by int64) int64 { return (n%by + by) % by }
