package history

import (
	"time"

	"signalbox.internal/odb/timetable"
)

// step is how far the points of a chart are apart: by the clocks of the zone, so that they
// begin with its hours, days, weeks (on Monday) and months.
type step struct {
	of     level // the longest parts that fit into one
	length int64 // seconds of hours and less; else how many days or months
}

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

// byMinutes is the longest time that is drawn by minutes.
const byMinutes = 6 * 3600

// stepOf returns the shortest step with at most so many points for which parts are kept.
func (x *index) stepOf(s span, points int) step {
	for _, st := range steps {
		length := st.length
		switch st.of {
		case days:
			length *= 86400
		case months:
			length *= 30 * 86400
		case minutes, hours: // in seconds
		}
		there := s.from >= x.since[st.of] || st.of == months
		if there && (st.of > minutes || s.to-s.from <= byMinutes) && (s.to-s.from)/length < int64(points) {
			return st
		}
	}
	return steps[len(steps)-1]
}

// after returns when the next point begins.
func (s step) after(at int64, in *time.Location) int64 {
	wall := time.Unix(at, 0).In(in)
	y, m, d := wall.Date()
	_, offset := wall.Zone()
	next := at + s.length - mod(at+int64(offset), s.length)
	switch {
	case s.of == months:
		n := int(s.length)
		next = first(y, (m-1)/time.Month(n)*time.Month(n)+1+time.Month(n), 1, in)
	case s.of == days && s.length == 7:
		next = first(y, m, d+7-(int(wall.Weekday())+6)%7, in)
	case s.of == days:
		next = spanAt(days, at, in).to
	case s.length > 3600: // 0:00, 6:00, … also on the day on which clocks change
		shown := at + int64(offset)
		next = timetable.FirstShown(time.Unix(shown+s.length-mod(shown, s.length), 0).UTC(), in).Unix()
	}
	if next <= at { // clocks went back over it
		next = at + 3600
	}
	return next
}

// beginnings returns when the points of s begin; the first with s.
func (s step) beginnings(all span, in *time.Location) []int64 {
	var out []int64
	for at := all.from; at < all.to; at = s.after(at, in) {
		out = append(out, at)
	}
	return out
}

// earlier returns the time that s is compared with: the one just before, as many days or
// months where s is some, or the same by the clocks a day, a week or a year earlier.
func earlier(s span, by string, in *time.Location) span {
	from, to := time.Unix(s.from, 0).In(in), time.Unix(s.to, 0).In(in)
	shift := func(y, m, d int) span {
		return span{shown(from.AddDate(y, m, d), from, in), shown(to.AddDate(y, m, d), to, in)}
	}
	switch by {
	case "day":
		return shift(0, 0, -1)
	case "week":
		return shift(0, 0, -7)
	case "year":
		return shift(-1, 0, 0)
	}
	wholeDays := spanAt(days, s.from, in).from == s.from && spanAt(days, s.to, in).from == s.to
	switch {
	case wholeDays && from.Day() == 1 && to.Day() == 1:
		n := (to.Year()-from.Year())*12 + int(to.Month()-from.Month())
		return span{first(from.Year(), from.Month()-time.Month(n), 1, in), s.from}
	case wholeDays:
		n := int((dayNumber(to) - dayNumber(from)))
		return span{first(from.Year(), from.Month(), from.Day()-n, in), s.from}
	}
	return span{2*s.from - s.to, s.from}
}

func dayNumber(t time.Time) int64 {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / 86400
}

// shown is when the clocks show the date of day and the time of day of at.
func shown(day, at time.Time, in *time.Location) int64 {
	y, m, d := day.Date()
	return timetable.FirstShown(time.Date(y, m, d, at.Hour(), at.Minute(), at.Second(), 0, time.UTC), in).Unix()
}
