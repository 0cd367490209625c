package timetable

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// weekdayNumber matches the numbers of a weekday field that are days, not steps or ordinals.
var weekdayNumber = regexp.MustCompile(`(^|[,-])[0-9]+`)

// AmbiguousWeekdays checks whether Quartz would run a valid cron expression on other days. If so,
// it returns the same schedule with day names, and the reason. A "?" suggests Quartz, where Sunday
// is 1; here, as in cron and Spring, Sunday is 0 or 7.
func AmbiguousWeekdays(expression string) (withNames, reason string) {
	if !strings.Contains(expression, "?") {
		return "", ""
	}
	ours, err := parseCron(expression)
	if err != nil {
		return "", ""
	}
	fields := strings.Fields(expression)
	before, weekdays := strings.Join(fields[:len(fields)-1], " ")+" ", fields[len(fields)-1]
	named := before + nameWeekdays(weekdays, 1)
	quartz, err := parseCron(named)
	if err != nil || quartz.weekdayText() == ours.weekdayText() {
		return "", ""
	}
	withNames = before + nameWeekdays(weekdays, 0)
	return withNames, fmt.Sprintf("the weekday %q is ambiguous: in cron it means %s, in Quartz %s; use day names: %q matches cron, %q matches Quartz",
		weekdays, ours.weekdayText(), quartz.weekdayText(), withNames, named)
}

// nameWeekdays replaces day numbers with names, given the number of Sunday. A number
// below that becomes invalid.
func nameWeekdays(field string, sunday int) string {
	return weekdayNumber.ReplaceAllStringFunc(field, func(match string) string {
		digits := strings.TrimLeft(match, ",-")
		n, err := strconv.Atoi(digits)
		if err != nil || n < sunday {
			return "invalid"
		}
		return strings.TrimSuffix(match, digits) + weekdayNames[(n-sunday)%7][:3]
	})
}

// weekdayText lists the weekdays of an expression in words.
func (c *cron) weekdayText() string {
	var days []string
	for i := range 7 {
		name := time.Weekday((i + 1) % 7)
		bit := set(1) << name
		if c.weekdays&bit != 0 {
			days = append(days, name.String())
			continue
		}
		for k, ordinal := range []string{"first", "second", "third", "fourth", "fifth"} {
			if c.nth[k+1]&bit != 0 {
				days = append(days, fmt.Sprintf("the %s %s", ordinal, name))
			}
		}
		if c.last&bit != 0 {
			days = append(days, "the last "+name.String())
		}
	}
	if n := len(days) - 1; n > 0 {
		return strings.Join(days[:n], ", ") + " and " + days[n]
	}
	return strings.Join(days, "")
}
