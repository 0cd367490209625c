package timetable

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// part is one of the fields of a cron expression.
type part struct {
	name, takes string
	first, size int // its numbers: size of them from first on
	names       []string
}

var (
	weekdayNames = []string{"SUNDAY", "MONDAY", "TUESDAY", "WEDNESDAY", "THURSDAY", "FRIDAY", "SATURDAY"}
	monthNames   = []string{
		"JANUARY", "FEBRUARY", "MARCH", "APRIL", "MAY", "JUNE", "JULY",
		"AUGUST", "SEPTEMBER", "OCTOBER", "NOVEMBER", "DECEMBER",
	}

	secondPart  = part{"second", "0 to 59", 0, 60, nil}
	minutePart  = part{"minute", "0 to 59", 0, 60, nil}
	hourPart    = part{"hour", "0 to 23", 0, 24, nil}
	datePart    = part{"day", "1 to 31, L, L-3, 15W or LW", 1, 31, nil}
	monthPart   = part{"month", "1 to 12 or jan to dec", 1, 12, monthNames}
	weekdayPart = part{"weekday", "0 to 7, sun to sat, 5L or 5#3", 0, 7, weekdayNames}
)

var aliases = map[string]string{
	"@YEARLY": "0 0 1 1 *", "@ANNUALLY": "0 0 1 1 *", "@MONTHLY": "0 0 1 * *", "@WEEKLY": "0 0 * * 0",
	"@DAILY": "0 0 * * *", "@MIDNIGHT": "0 0 * * *", "@HOURLY": "0 * * * *",
}

// longest is the most bytes of an expression; each list of numbers fits.
const longest = 4000

func parseCron(text string) (*cron, error) {
	if len(text) > longest {
		return nil, fmt.Errorf("is too long: %d bytes, the limit is %d", len(text), longest)
	}
	fields := strings.Fields(strings.ToUpper(text))
	if len(fields) == 1 && aliases[fields[0]] != "" {
		fields = strings.Fields(aliases[fields[0]])
	}
	if len(fields) == 5 {
		fields = append([]string{"0"}, fields...)
	}
	if len(fields) != 6 || strings.HasPrefix(fields[0], "@") || strings.Contains(fields[0], "=") {
		return nil, notCron(text, fields)
	}
	c := &cron{}
	var bad []string
	read := func(field string, p part, into *set, special func(string) bool) {
		for item := range strings.SplitSeq(field, ",") {
			found, ok := p.read(item)
			if !ok && (special == nil || !special(item)) {
				bad = append(bad, fmt.Sprintf("an invalid %[2]s %[1]q (%[3]s)", clip(strings.ToLower(item)), p.name, p.hint(item)))
			}
			*into |= found
		}
	}
	read(fields[0], secondPart, &c.seconds, nil)
	read(fields[1], minutePart, &c.minutes, nil)
	read(fields[2], hourPart, &c.hours, nil)
	read(fields[3], datePart, &c.dates, c.specialDate)
	read(fields[4], monthPart, &c.months, nil)
	read(fields[5], weekdayPart, &c.weekdays, c.specialWeekday)
	if len(bad) > 0 {
		return nil, fmt.Errorf("has %s", strings.Join(bad[:min(len(bad), 6)], " and "))
	}
	c.everyDay = c.dates == 1<<32-2 && c.weekdays == 1<<7-1
	c.eitherDay = !strings.ContainsAny(fields[3][:1], "*?") && !strings.ContainsAny(fields[5][:1], "*?")
	return c, nil
}

// notCron says what to write in place of what has no five or six fields.
func notCron(text string, fields []string) error {
	first := ""
	if len(fields) > 0 {
		first = fields[0]
	}
	switch {
	case first == "@EVERY":
		return errors.New("does not support @every; leave cron empty and set interval instead, such as 5m")
	case first == "@REBOOT":
		return errors.New("does not support @reboot; use a schedule such as @daily")
	case strings.HasPrefix(first, "@"):
		return fmt.Errorf("%q is not supported; use @yearly, @monthly, @weekly, @daily, @hourly or five fields", clip(text))
	case strings.Contains(first, "="):
		return fmt.Errorf("%q contains a variable; set the time zone in the zone field", clip(text))
	case len(fields) == 7:
		return errors.New("has seven fields; omit the year and use start and end instead")
	}
	return fmt.Errorf("has %d fields; use five (minute, hour, day, month, weekday) or six with seconds first, such as 30 2 * * *", len(fields))
}

// read reads one item of a list: "*", "5", "1-5", "*/15", "10-50/20", "22-4".
func (p part) read(item string) (set, bool) {
	item, every, stepped := strings.Cut(item, "/")
	step := 1
	if stepped {
		n, ok := number(every)
		if !ok || n < 1 || n > p.size {
			return 0, false
		}
		step = n
	}
	from, to, isRange := strings.Cut(item, "-")
	low, ok := p.value(from)
	high := low
	switch {
	case item == "*", item == "?" && !stepped && (p.name == datePart.name || p.name == weekdayPart.name):
		low, high, ok = p.first, p.first+p.size-1, true
	case isRange && ok:
		high, ok = p.value(to)
	case stepped:
		high = p.first + p.size - 1
	}
	if !ok {
		return 0, false
	}
	return run(low, high, p.first, p.size, step), true
}

// hint says what a part takes in place of an item.
func (p part) hint(item string) string {
	_, every, _ := strings.Cut(item, "/")
	if n, err := strconv.Atoi(every); err == nil && n > p.size {
		return fmt.Sprintf("steps are 1 to %d; for longer steps use interval, such as 90m", p.size)
	}
	return p.takes
}

// run has each step-th number from low to high, out of size numbers that begin with first;
// after the last one comes the first.
func run(low, high, first, size, step int) set {
	length := high - low
	if length < 0 {
		length += size
	}
	var all set
	for i := 0; i <= length; i += step {
		all |= 1 << (first + (low-first+i)%size)
	}
	return all
}

// value is a number or a name of the part; as a weekday 7 is Sunday, too.
func (p part) value(text string) (int, bool) {
	if n, ok := named(text, p.names); ok {
		return n + p.first, true
	}
	n, ok := number(text)
	last := p.first + p.size - 1
	if p.name == weekdayPart.name {
		last = 7
	}
	return n, ok && n >= p.first && n <= last
}

// named finds a name by three letters or more.
func named(text string, names []string) (int, bool) {
	for i, name := range names {
		if len(text) >= 3 && strings.HasPrefix(name, strings.ToUpper(text)) {
			return i, true
		}
	}
	return 0, false
}

func number(text string) (int, bool) {
	n, err := strconv.ParseUint(text, 10, 8)
	return int(n), err == nil && len(text) <= 2
}

// specialDate reads L, L-3, LW, L-3W and 15W.
func (c *cron) specialDate(item string) bool {
	plain, working := strings.CutSuffix(item, "W")
	if back, ok := strings.CutPrefix(plain, "L"); ok {
		n := 0
		if back != "" {
			n, ok = number(strings.TrimPrefix(back, "-"))
			ok = ok && back[0] == '-' && n <= 30
		}
		into := &c.fromEnd
		if working {
			into = &c.nearEnd
		}
		*into |= 1 << n
		return ok
	}
	n, ok := datePart.value(plain)
	c.near |= 1 << n
	return ok && working
}

// specialWeekday reads 5L, friL, 5#3 and fri#3.
func (c *cron) specialWeekday(item string) bool {
	if plain, ok := strings.CutSuffix(item, "L"); ok {
		n, ok := weekdayPart.value(plain)
		c.last |= 1 << (n % 7)
		return ok
	}
	plain, count, _ := strings.Cut(item, "#")
	n, ok := weekdayPart.value(plain)
	k, okCount := number(count)
	if !ok || !okCount || k < 1 || k > 5 {
		return false
	}
	c.nth[k] |= 1 << (n % 7)
	return true
}
