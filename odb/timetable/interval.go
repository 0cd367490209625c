package timetable

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// grid is a series of equal steps through an anchor, without an end on either side.
type grid struct{ anchor, every int64 }

func (g grid) next(from int64) (int64, bool) {
	steps, rest := floor(from-g.anchor, g.every)
	if rest > 0 {
		steps++
	}
	return g.anchor + steps*g.every, true
}

func (g grid) hourly(_, _ int64) bool { return false }

// units are the lengths of time that an interval is made of.
var units = map[string]int64{
	"w": 7 * day, "week": 7 * day, "weeks": 7 * day,
	"d": day, "day": day, "days": day,
	"h": 3600, "hour": 3600, "hours": 3600,
	"m": 60, "min": 60, "minute": 60, "minutes": 60,
	"s": 1, "sec": 1, "second": 1, "seconds": 1,
}

// parseInterval reads "1w2d3h4m5s" as seconds. onWall says that it has weeks or days, so that
// it goes by the clock on the wall.
func parseInterval(text string) (every int64, onWall bool, err error) {
	rest := strings.ToLower(strings.Join(strings.Fields(text), ""))
	seen := map[int64]bool{}
	for rest != "" {
		var digits, name string
		digits, rest = cutWhile(rest, "0123456789")
		name, rest = cutWhile(rest, "abcdefghijklmnopqrstuvwxyz")
		n, err := strconv.ParseInt(digits, 10, 32)
		length := units[name]
		if length == 0 || err != nil {
			return 1, false, badInterval(text)
		}
		if seen[length] {
			return 1, false, fmt.Errorf("repeats the unit %s in %q; use a value such as 1d12h", name, clip(text))
		}
		seen[length] = true
		every += n * length
		onWall = onWall || n > 0 && length >= day
	}
	switch {
	case every < 1:
		return 1, false, errors.New("must be at least one second, such as 10s or 1d12h")
	case every > horizon:
		return 1, false, errors.New("must not exceed 50 years")
	}
	return every, onWall, nil
}

// cutWhile cuts off what a text has of some letters at its beginning.
func cutWhile(text, letters string) (first, rest string) {
	rest = strings.TrimLeft(text, letters)
	return text[:len(text)-len(rest)], rest
}

func badInterval(text string) error {
	small := strings.ToLower(text)
	switch {
	case strings.ContainsAny(small, ".,"):
		return fmt.Errorf("%q is invalid; use whole numbers, such as 1h30m", clip(text))
	case strings.Contains(small, "mo") || strings.Contains(small, "y") && !strings.Contains(small, "day"):
		return fmt.Errorf("%q is invalid; months and years vary in length, so use a cron expression such as 0 6 1 * *", clip(text))
	}
	return fmt.Errorf("%q is invalid; use numbers with the units w, d, h, m or s, such as 1d12h", clip(text))
}
