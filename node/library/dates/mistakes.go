package dates

import (
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
)

// Mistake returns an error if a valid pattern evidently has one field instead of another, such as minutes between the
// year and the day. [Format] accepts such a pattern. The result is nil for any other text.
func Mistake(pattern string) error {
	tokens, err := compile(pattern)
	if err != nil {
		return nil //nolint:nilerr // see above
	}
	fields := slices.DeleteFunc(tokens, func(t token) bool { return t.letter == 0 })
	for i := range fields {
		if advice := adviceOn(fields, i); advice != "" {
			return fault.New("date.pattern", "in the pattern %s, %s", fault.Quote(pattern), advice)
		}
	}
	return nil
}

// adviceOn returns why a field does not fit its neighbors, or "".
func adviceOn(fields []token, i int) string {
	isAny := func(at int, letters string) bool {
		return at >= 0 && at < len(fields) && strings.IndexByte(letters, fields[at].letter) >= 0
	}
	hasOther := func(letter byte) bool {
		return slices.ContainsFunc(slices.Concat(fields[:i], fields[i+1:]), func(t token) bool { return t.letter == letter })
	}
	inClock, startsDate := isAny(i-1, "Hh") || isAny(i+1, "s"), isAny(i+1, "yd")
	switch field := fields[i]; {
	case field.letter == 'h' && !hasOther('a'):
		return "hh is the hour from 1 to 12; use HH for 0 to 23, or add a for AM and PM"
	case field.letter == 'm' && !inClock && (isAny(i-1, "yd") || startsDate):
		return "mm is the minute; use MM for the month"
	case field.letter == 'M' && field.count <= 2 && inClock && (!startsDate || hasOther('M')):
		return "MM is the month; use mm for the minute"
	case field.letter == 'S' && isAny(i-1, "m"):
		return "SS is the fraction of a second; use ss for the second"
	}
	return ""
}
