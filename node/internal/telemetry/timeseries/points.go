package timeseries

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// step is the interval between the points of a chart. Points are aligned to local hours, days,
// weeks (starting on Monday) and months.
type step struct {
	level  level // the coarsest level that fits in one step
	length int64 // in days or months for those levels, otherwise in seconds
}

// steps lists the available chart intervals, shortest first.
var steps = []step{
	{minutes, 60},
	{minutes, 300},
	{minutes, 900},
	{hours, 3600},
	{hours, 3 * 3600},
	{hours, 6 * 3600},
	{hours, 12 * 3600},
	{days, 1},
	{days, 7},
	{months, 1},
	{months, 3},
	{months, 12},
}

// maxMinuteRange is the longest time range, in seconds, whose chart may use per-minute statistics.
const maxMinuteRange = 6 * 3600

// chooseStep returns the shortest step that has retained data and divides s into at most maxPoints
// points, or else the longest step.
func (idx *index) chooseStep(s span, maxPoints int) step {
	for _, st := range steps {
		length := st.length
		switch st.level {
		case days:
			length *= 86400
		case months:
			length *= 30 * 86400
		case minutes, hours: // already in seconds
		}
		retained := s.from >= idx.since[st.level] || st.level == months
		if retained && (st.level > minutes || s.to-s.from <= maxMinuteRange) && (s.to-s.from)/length < int64(maxPoints) {
			return st
		}
	}
	return steps[len(steps)-1]
}

// next returns the start of the chart interval that follows the interval containing unixTime.
func (s step) next(unixTime int64, loc *time.Location) int64 {
	wall := time.Unix(unixTime, 0).In(loc)
	y, m, d := wall.Date()
	_, offset := wall.Zone()
	next := unixTime + s.length - mod(unixTime+int64(offset), s.length)
	switch {
	case s.level == months:
		n := int(s.length)
		next = startOfDay(y, (m-1)/time.Month(n)*time.Month(n)+1+time.Month(n), 1, loc)
	case s.level == days && s.length == 7:
		next = startOfDay(y, m, d+7-(int(wall.Weekday())+6)%7, loc)
	case s.level == days:
		next = spanAt(days, unixTime, loc).to
	case s.length > 3600: // 0:00, 6:00, … even across a daylight saving transition
		local := unixTime + int64(offset)
		next = timetable.FirstShown(time.Unix(local+s.length-mod(local, s.length), 0).UTC(), loc).Unix()
	}
	if next <= unixTime { // clocks went back
		next = unixTime + 3600
	}
	return next
}

// bucketStarts divides period into chart intervals and returns the Unix start time of each. The first
// interval starts at period.from.
func (s step) bucketStarts(period span, loc *time.Location) []int64 {
	var out []int64
	for at := period.from; at < period.to; at = s.next(at, loc) {
		out = append(out, at)
	}
	return out
}

// comparisonSpan returns the period that s is compared with. If unit is "day", "week" or "year", it is s
// shifted back by one unit in local time. Otherwise it is the period that ends where s starts, with the
// same number of calendar months or days if s consists of whole months or days, and else with the same
// duration.
func comparisonSpan(s span, unit string, loc *time.Location) span {
	from, to := time.Unix(s.from, 0).In(loc), time.Unix(s.to, 0).In(loc)
	shift := func(y, m, d int) span {
		return span{combineDateAndTime(from.AddDate(y, m, d), from, loc), combineDateAndTime(to.AddDate(y, m, d), to, loc)}
	}
	switch unit {
	case "day":
		return shift(0, 0, -1)
	case "week":
		return shift(0, 0, -7)
	case "year":
		return shift(-1, 0, 0)
	}
	wholeDays := spanAt(days, s.from, loc).from == s.from && spanAt(days, s.to, loc).from == s.to
	switch {
	case wholeDays && from.Day() == 1 && to.Day() == 1:
		n := (to.Year()-from.Year())*12 + int(to.Month()-from.Month())
		return span{startOfDay(from.Year(), from.Month()-time.Month(n), 1, loc), s.from}
	case wholeDays:
		n := int((dayNumber(to) - dayNumber(from)))
		return span{startOfDay(from.Year(), from.Month(), from.Day()-n, loc), s.from}
	}
	return span{2*s.from - s.to, s.from}
}

// dayNumber returns the number of days from the Unix epoch to the local date of t.
func dayNumber(t time.Time) int64 {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / 86400
}

// combineDateAndTime returns the Unix time of the given date and time of day in loc.
func combineDateAndTime(date, timeOfDay time.Time, loc *time.Location) int64 {
	y, m, d := date.Date()
	return timetable.FirstShown(time.Date(y, m, d, timeOfDay.Hour(), timeOfDay.Minute(), timeOfDay.Second(), 0, time.UTC), loc).Unix()
}
