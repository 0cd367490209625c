package timetable

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/textlimit"
	"signalbox.internal/odb/timezone"
)

var (
	scheduleMissing = message.Template{Code: "setting_schedule", Text: "is required unless interval or at is set"}
	unknownZone     = message.Template{Code: "setting_zone", Text: "{value} is not an IANA time zone; use a name such as {example}"}
	offsetAsZone    = message.Template{Code: "setting_zone_offset", Text: "{value} is not an IANA time zone; {advice}"}
)

// Rule says when something is due, in people's words; exactly one of Cron, Interval and At.
type Rule struct {
	Cron     string        // five or six fields, or @daily and the like
	Interval string        // "1d12h"; without Start it is counted from Monday, 1 January 2024, 00:00
	At       string        // an instant: "2027-01-01 06:00", in the zone or with an offset of its own
	Zone     string        // of the IANA list; empty: UTC
	Start    string        // an instant before which nothing is due; empty: none
	End      string        // an instant after which nothing is due; a date alone means the end of that day
	Gap      string        // of times that are left out: "later", "next" or "skip"; empty: "next"
	Fold     string        // of times that come twice: "first", "second" or "both"; empty: "first"
	Except   []string      // days on which nothing is due, as ParseDays takes them
	Shift    time.Duration // what is due comes so much later, whatever the rest says
}

// Fault is what is wrong with one field of a rule. Text goes on after the field's name:
// `has an invalid hour "25" (0 to 23)`.
type Fault struct {
	Field string
	message.Notice
}

// faults collects what is wrong.
type faults []Fault

func (f *faults) add(field string, err error) {
	if err != nil {
		*f = append(*f, Fault{field, *message.Of(err)})
	}
}

// New reads a rule. It reports all faults at once, and the Table is nil if there are any.
// A rule that is never due is at fault; one whose time is over is not.
func New(r Rule) (*Table, []Fault) {
	var bad faults
	loc, err := findZone(r.Zone)
	bad.add("zone", err)
	in := &zone{Location: loc}
	t := &Table{zone: in, start: math.MinInt64, end: latest, shift: r.Shift}
	gap, err := choice(r.Gap, "next", "later", "skip")
	bad.add("gap", err)
	fold, err := choice(r.Fold, "first", "second", "both")
	bad.add("fold", err)
	days, err := ParseDays(r.Except)
	bad.add("except", err)
	t.except = days
	if r.Shift < 0 {
		bad.add("jitter", errors.New("must not be negative"))
	}
	var start moment
	if r.Start != "" {
		start, err = parseMoment(r.Start)
		bad.add("start", err)
		t.start = start.begin(in)
	}
	if r.End != "" {
		end, err := parseMoment(r.End)
		bad.add("end", err)
		t.end = min(end.over(in), latest)
	}
	field, err := t.trigger(r, start, &wall{zone: in, gap: gap, fold: fold})
	bad.add(field, err)
	if len(bad) == 0 {
		bad.add(t.neverDue(field, r))
	}
	if len(bad) > 0 {
		return nil, bad
	}
	return t, nil
}

// trigger sets what t is due by, and names the field that says so.
func (t *Table) trigger(r Rule, start moment, clock *wall) (string, error) {
	given := ""
	for _, x := range [][2]string{{"cron", r.Cron}, {"interval", r.Interval}, {"at", r.At}} {
		if x[1] != "" && given != "" {
			return x[0], invalid.Combined.New("other", given).Extended("; cron, interval and at are mutually exclusive")
		}
		if x[1] != "" {
			given = x[0]
		}
	}
	switch {
	case given == "":
		return "cron", scheduleMissing.New()
	case r.Cron != "":
		c, err := parseCron(r.Cron)
		clock.times, t.due = c, clock
		return "cron", err
	case r.Interval != "":
		every, onWall, err := parseInterval(r.Interval)
		if r.Start == "" {
			start = moment{at: monday}
		}
		if onWall {
			clock.times, t.due = grid{anchor: start.shown(t.zone), every: every}, clock
		} else {
			t.due = grid{anchor: start.begin(t.zone), every: every}
		}
		return "interval", err
	default:
		m, err := parseMoment(r.At)
		if m.absolute {
			t.due = once(m.at)
		} else {
			if clock.fold == "both" {
				clock.fold = "first" // once is once
			}
			clock.times, t.due = once(m.at), clock
		}
		return "at", err
	}
}

// neverDue says which field keeps a rule without other faults from ever being due.
func (t *Table) neverDue(field string, r Rule) (string, error) {
	from := t.start
	switch {
	case field == "at":
		from = earliest
	case r.Start == "":
		from = monday
	}
	first, ok := t.due.next(from)
	switch {
	case !ok && field == "at":
		return "at", errors.New("falls in the time skipped when clocks go forward; choose another time, or set gap to next or later")
	case !ok:
		return field, errors.New("never matches; use a date that exists")
	case first < t.start:
		return "start", errors.New("is later than at, so the job would never run; leave start empty")
	case first >= t.end && (r.Start != "" || field == "at"):
		return "end", errors.New("is before the first scheduled run; use a later time")
	}
	return "", nil
}

var zoneOffset = regexp.MustCompile(`^(?i:GMT|UTC)? ?([+-])0?([0-9]{1,2}?)(:?[0-9]{2})?$`)

func findZone(name string) (*time.Location, error) {
	if name == "" {
		return time.UTC, nil
	}
	loc, err := timezone.Load(name)
	if offset := zoneOffset.FindStringSubmatch(name); err != nil && offset != nil {
		advice := "use a city, such as Europe/Warsaw, which follows daylight saving time"
		fixed := "Etc/GMT" + map[string]string{"+": "-", "-": "+"}[offset[1]] + offset[2]
		if _, err := timezone.Load(fixed); err == nil && strings.Trim(offset[3], ":0") == "" {
			advice += ", or " + fixed + " for a fixed offset (the sign in Etc names is inverted)"
		}
		return time.UTC, offsetAsZone.New("value", strconv.Quote(clip(name)), "advice", advice)
	}
	if err != nil {
		return time.UTC, unknownZone.New("value", strconv.Quote(clip(name)), "example", likeZone(name))
	}
	return loc, nil
}

// likeZone is the zone whose name a text comes nearest to.
func likeZone(text string) string {
	for _, name := range timezone.Names("") {
		_, city, _ := strings.Cut(name, "/")
		if strings.EqualFold(text, name) || strings.EqualFold(strings.ReplaceAll(text, " ", "_"), city) {
			return name
		}
	}
	return "Europe/Warsaw"
}

// choice is a text of a list, whose first one is meant by an empty text.
func choice(text string, list ...string) (string, error) {
	if text == "" {
		return list[0], nil
	}
	if slices.Contains(list, text) {
		return text, nil
	}
	return list[0], fmt.Errorf("%q is invalid; must be one of %s", clip(text), strings.Join(list, ", "))
}

// clip keeps a text short that a message repeats.
func clip(text string) string { return textlimit.Runes(text, 40) }
