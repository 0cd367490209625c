package timetable

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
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

// parseInterval parses a duration of whole seconds. onWall reports that it has weeks or days,
// and so follows the wall clock.
func parseInterval(text string) (every int64, onWall bool, err error) {
	every, onWall, ok := parseStoredInterval(text)
	if !ok {
		if leadingM().MatchString(text) {
			return 1, false, badDuration(text)
		}
		d, days, ok := sumParts(strings.TrimPrefix(strings.TrimSpace(text), "+"))
		if !ok {
			return 1, false, badInterval(text)
		}
		if d > time.Second && d%time.Second != 0 {
			return 1, false, fmt.Errorf("%q is invalid; use a whole number of seconds", clip(text))
		}
		every = int64(d / time.Second)
		onWall = days && every >= day
	}
	switch {
	case every < 1:
		return 1, false, errors.New("must be at least one second, such as 10s or 1d12h")
	case every > horizon:
		return 1, false, errors.New("must not exceed 50 years")
	}
	return every, onWall, nil
}

// parseStoredInterval parses the form that every release reads: whole numbers, and each unit once.
func parseStoredInterval(text string) (every int64, onWall, ok bool) {
	rest := strings.ToLower(strings.Join(strings.Fields(text), ""))
	seen := map[int64]bool{}
	for rest != "" {
		var digits, name string
		digits, rest = cutWhile(rest, "0123456789")
		name, rest = cutWhile(rest, "abcdefghijklmnopqrstuvwxyz")
		n, err := strconv.ParseInt(digits, 10, 32)
		length := units[name]
		if length == 0 || err != nil || seen[length] {
			return 0, false, false
		}
		seen[length] = true
		every += n * length
		onWall = onWall || n > 0 && length >= day
	}
	return every, onWall, true
}

// StoredInterval rewrites an interval such as "1.5h" in the form that every release reads,
// "1h30m". It returns text unchanged if that is already in this form, or invalid.
func StoredInterval(text string) string {
	every, onWall, err := parseInterval(text)
	if _, _, stored := parseStoredInterval(text); stored || err != nil {
		return text
	}
	var b strings.Builder
	for _, name := range []string{"d", "h", "m", "s"} {
		if n := every / units[name]; n > 0 && (name != "d" || onWall) {
			fmt.Fprintf(&b, "%d%s", n, name)
			every -= n * units[name]
		}
	}
	return b.String()
}

// IntervalWarning describes a valid interval such as "1M", which means minutes but looks like
// months, and is empty otherwise.
func IntervalWarning(text string) string {
	if _, _, err := parseInterval(text); err != nil || !leadingM().MatchString(text) {
		return ""
	}
	return fmt.Sprintf("the M in the interval %q means minutes, not months; write m for minutes, or use a cron expression such as 0 6 1 * * for a monthly job", clip(text))
}

// cutWhile cuts off what a text has of some letters at its beginning.
func cutWhile(text, letters string) (first, rest string) {
	rest = strings.TrimLeft(text, letters)
	return text[:len(text)-len(rest)], rest
}

func badInterval(text string) error {
	switch advice := durationAdvice(text); {
	case advice != "":
		return fmt.Errorf("%q is invalid; %s", clip(text), advice)
	case mentionsMonths(text):
		return fmt.Errorf("%q is invalid; months and years vary in length, so use a cron expression such as 0 6 1 * *", clip(text))
	}
	return fmt.Errorf("%q is invalid; use numbers with the units w, d, h, m or s, such as 1d12h", clip(text))
}
