package timetable

import (
	"strings"
	"testing"
	"time"
)

// due lists the next n instants after one, each in the rule's zone.
func due(t *testing.T, r Rule, after string, n int) string {
	t.Helper()
	table, bad := New(r)
	if len(bad) > 0 {
		t.Fatalf("%+v: %v", r, bad)
	}
	at, err := time.Parse(time.RFC3339, after)
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for range n {
		next, ok := table.Next(at)
		if !ok {
			list = append(list, "never")
			break
		}
		if !next.After(at) {
			t.Fatalf("%v comes after %v", next, at)
		}
		at = next
		list = append(list, at.In(table.Zone()).Format("2006-01-02T15:04:05-07:00"))
	}
	return strings.Join(list, " ")
}

// short leaves out what all instants of a list share with the first ones of these tests.
func short(list string) string {
	return strings.NewReplacer("T00:00:00+00:00", "", ":00+00:00", "", "+00:00", "").Replace(list)
}

func TestCron(t *testing.T) {
	t.Parallel()
	for cron, want := range map[string]string{
		"* * * * *":         "2027-01-01T00:01 2027-01-01T00:02 2027-01-01T00:03",
		"30 2 * * *":        "2027-01-01T02:30 2027-01-02T02:30 2027-01-03T02:30",
		" 30\t2  * * * ":    "2027-01-01T02:30 2027-01-02T02:30 2027-01-03T02:30",
		"15 30 2 * * *":     "2027-01-01T02:30:15 2027-01-02T02:30:15 2027-01-03T02:30:15",
		"*/20 * * * * *":    "2027-01-01T00:00:20 2027-01-01T00:00:40 2027-01-01T00:01",
		"*/25 * * * *":      "2027-01-01T00:25 2027-01-01T00:50 2027-01-01T01:00",
		"*/60 * * * *":      "2027-01-01T01:00 2027-01-01T02:00 2027-01-01T03:00",
		"10/20 5 * * *":     "2027-01-01T05:10 2027-01-01T05:30 2027-01-01T05:50",
		"0 22-2/2 * * *":    "2027-01-01T02:00 2027-01-01T22:00 2027-01-02",
		"0 8,20 * * *":      "2027-01-01T08:00 2027-01-01T20:00 2027-01-02T08:00",
		"0 0 * * fri-MON":   "2027-01-02 2027-01-03 2027-01-04",
		"0 0 * * 5-7":       "2027-01-02 2027-01-03 2027-01-08",
		"0 0 * * 7":         "2027-01-03 2027-01-10 2027-01-17",
		"0 0 * * 0":         "2027-01-03 2027-01-10 2027-01-17",
		"0 0 * * 0-7":       "2027-01-02 2027-01-03 2027-01-04",
		"0 0 1 nov-feb *":   "2027-02-01 2027-11-01 2027-12-01",
		"0 0 ? * monday":    "2027-01-04 2027-01-11 2027-01-18",
		"0 0 L * ?":         "2027-01-31 2027-02-28 2027-03-31",
		"0 0 L-3 * *":       "2027-01-28 2027-02-25 2027-03-28",
		"0 0 LW * *":        "2027-01-29 2027-02-26 2027-03-31",
		"0 0 L-3W * *":      "2027-01-28 2027-02-25 2027-03-29",
		"0 0 15W * *":       "2027-01-15 2027-02-15 2027-03-15",
		"0 0 1w * *":        "2027-02-01 2027-03-01 2027-04-01",
		"0 0 1W 5,8 *":      "2027-05-03 2027-08-02 2028-05-01",
		"0 0 31W * *":       "2027-01-29 2027-03-31 2027-05-31",
		"0 0 * * 5L":        "2027-01-29 2027-02-26 2027-03-26",
		"0 0 * * fril":      "2027-01-29 2027-02-26 2027-03-26",
		"0 0 * * 5#3":       "2027-01-15 2027-02-19 2027-03-19",
		"0 0 * * Mon#5,7#1": "2027-01-03 2027-02-07 2027-03-07",
		"0 0 31 * *":        "2027-01-31 2027-03-31 2027-05-31",
		"0 0 29 2 *":        "2028-02-29 2032-02-29 2036-02-29",
		"0 0 13 * 5":        "2027-01-08 2027-01-13 2027-01-15", // either
		"0 0 */2 * 1":       "2027-01-11 2027-01-25 2027-02-01", // both
		"0 0 29 2 */7":      "2032-02-29 2060-02-29 2088-02-29", // a leap day on a Sunday
		"@yearly":           "2028-01-01 2029-01-01 2030-01-01",
		"@Annually":         "2028-01-01 2029-01-01 2030-01-01",
		"@monthly":          "2027-02-01 2027-03-01 2027-04-01",
		"@weekly":           "2027-01-03 2027-01-10 2027-01-17",
		"@daily":            "2027-01-02 2027-01-03 2027-01-04",
		"@midnight":         "2027-01-02 2027-01-03 2027-01-04",
		"@hourly":           "2027-01-01T01:00 2027-01-01T02:00 2027-01-01T03:00",
		"59 59 23 31 12 *":  "2027-12-31T23:59:59 2028-12-31T23:59:59 2029-12-31T23:59:59",
		"0 0 1 1 mon-sun/7": "2027-01-04 2027-01-11 2027-01-18",
	} {
		if got := short(due(t, Rule{Cron: cron}, "2027-01-01T00:00:00Z", 3)); got != want {
			t.Errorf("%s: due at %s, want %s", cron, got, want)
		}
	}
}

func TestInterval(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		rule  Rule
		after string
		want  string
	}{
		"whole hours":    {Rule{Interval: "1h"}, "2027-01-01T00:10:00Z", "2027-01-01T01:00 2027-01-01T02:00"},
		"from Monday":    {Rule{Interval: "2w"}, "2027-01-01T00:00:00Z", "2027-01-11 2027-01-25"},
		"all units":      {Rule{Interval: "1w2d3h4m5s", Start: "2027-01-01"}, "2026-01-01T00:00:00Z", "2027-01-01 2027-01-10T03:04:05"},
		"from start":     {Rule{Interval: "1d12h", Start: "2027-01-01 06:00"}, "2026-01-01T00:00:00Z", "2027-01-01T06:00 2027-01-02T18:00"},
		"in words":       {Rule{Interval: "1 day 12 hours", Start: "2027-01-01"}, "2027-01-01T00:00:00Z", "2027-01-02T12:00 2027-01-04"},
		"seconds":        {Rule{Interval: " 10S "}, "2027-01-01T00:00:09.9Z", "2027-01-01T00:00:10 2027-01-01T00:00:20"},
		"before any":     {Rule{Interval: "1d"}, "0001-01-01T00:00:00Z", "0001-01-02 0001-01-03"},
		"end of the day": {Rule{Interval: "12h", End: "2027-01-01"}, "2027-01-01T00:00:00Z", "2027-01-01T12:00 never"},
		"end at a time":  {Rule{Interval: "12h", End: "2027-01-01 12:00"}, "2027-01-01T00:00:00Z", "2027-01-01T12:00 never"},
		"once":           {Rule{At: "2027-01-01T06:00:00.5Z"}, "2026-01-01T00:00:00Z", "2027-01-01T06:00:01 never"},
		"once, over":     {Rule{At: "2027-01-01 06:00"}, "2027-01-01T06:00:00Z", "never"},
		"shifted":        {Rule{Interval: "1h", Shift: 90 * time.Second}, "2027-01-01T00:01:30Z", "2027-01-01T01:01:30 2027-01-01T02:01:30"},
		"but on some days": {
			Rule{Interval: "12h", Except: []string{"2027-01-02/2027-01-03", "01-05", "wed", "2027-01-04"}},
			"2027-01-01T12:00:00Z", "2027-01-07 2027-01-07T12:00",
		},
		"but on all days": {Rule{Cron: "0 6 25 12 *", Except: []string{"12-24/12-26"}}, "2027-01-01T12:00:00Z", "never"},
		"but always":      {Rule{Interval: "1s", Except: []string{"mon/sun"}}, "2027-01-01T12:00:00Z", "never"},
	} {
		if got := short(due(t, tc.rule, tc.after, 2)); got != tc.want {
			t.Errorf("%s: due at %s, want %s", name, got, tc.want)
		}
	}
}

func TestFaults(t *testing.T) {
	t.Parallel()
	for want, rule := range map[string]Rule{
		`cron is required unless interval or at is set`:                                   {},
		`at cannot be combined with cron`:                                                 {Cron: "@daily", At: "2027-01-01"},
		`cron has an invalid hour "25" (0 to 23) and an invalid month "13"`:               {Cron: "0 25 1 13 *"},
		`cron has an invalid minute "*/0" (0 to 59)`:                                      {Cron: "*/0 * * * *"},
		`cron has an invalid minute "*/90" (steps are 1 to 60; for longer`:                {Cron: "*/90 * * * *"},
		`cron has an invalid weekday "l"`:                                                 {Cron: "0 0 * * L"},
		`cron has an invalid weekday "5#6"`:                                               {Cron: "0 0 * * 5#6"},
		`cron has an invalid day "0"`:                                                     {Cron: "0 0 0 * *"},
		`cron has an invalid minute ""`:                                                   {Cron: "1, * * * *"},
		`cron has an invalid minute "?"`:                                                  {Cron: "? * * * *"},
		`cron has an invalid hour "1-"`:                                                   {Cron: "0 1- * * *"},
		`cron has an invalid day "32w"`:                                                   {Cron: "0 0 32W * *"},
		`cron has 4 fields; use five`:                                                     {Cron: "0 0 * *"},
		`cron has seven fields; omit the year`:                                            {Cron: "0 0 0 1 1 ? 2027"},
		`cron "CRON_TZ=Europe/Warsaw 0 5 * * *" contains a variable`:                      {Cron: "CRON_TZ=Europe/Warsaw 0 5 * * *"},
		`cron does not support @every; leave cron empty`:                                  {Cron: "@every 5m"},
		`cron does not support @reboot`:                                                   {Cron: "@reboot"},
		`cron "@noon" is not supported; use @yearly`:                                      {Cron: "@noon"},
		`cron never matches`:                                                              {Cron: "0 0 30 2 *"},
		`cron is too long: 5000 bytes`:                                                    {Cron: strings.Repeat("1", 5000)},
		`interval must be at least one second`:                                            {Interval: "0s"},
		`interval "90" is invalid; use numbers with`:                                      {Interval: "90"},
		`interval "1.5s" is invalid; use a whole number`:                                  {Interval: "1.5s"},
		`interval "99999999999d" is invalid; use numbers`:                                 {Interval: "99999999999d"},
		`interval "5 parsecs" is invalid; use numbers with`:                               {Interval: "5 parsecs"},
		`interval "1 month" is invalid; months and years`:                                 {Interval: "1 month"},
		`interval "hourly" is invalid; use 1h`:                                            {Interval: "hourly"},
		`interval must not exceed 50 years`:                                               {Interval: "999999999w"},
		`at "tomorrow" is relative to the current time`:                                   {At: "tomorrow"},
		`at "2027-02-30 06:00" is invalid`:                                                {At: "2027-02-30 06:00"},
		`at falls in the time skipped when clocks go forward`:                             {At: "2027-03-28 02:30", Zone: "Europe/Warsaw", Gap: "skip"},
		`start is later than at`:                                                          {At: "2027-01-01", Start: "2027-01-02"},
		`end is before the first scheduled run`:                                           {Cron: "0 0 1 * *", Start: "2027-01-02", End: "2027-01-20"},
		`zone "europe/warsaw" is not an IANA time zone; use a name such as Europe/Warsaw`: {Interval: "1h", Zone: "europe/warsaw"},
		`zone "new york" is not an IANA time zone; use a name such as America/New_York`:   {Interval: "1h", Zone: "new york"},
		`zone "Local" is not an IANA time zone`:                                           {Interval: "1h", Zone: "Local"},
		`gap "never" is invalid; must be one of next, later, skip`:                        {Interval: "1h", Gap: "never"},
		`fold "last" is invalid; must be one of first, second`:                            {Interval: "1h", Fold: "last"},
		`except has invalid entries: "25.12.", "2027-01-02/2027-01-01"; use`:              {Interval: "1h", Except: []string{"25.12.", "sun", "2027-01-02/2027-01-01"}},
		`jitter must not be negative`:                                                     {Interval: "1h", Shift: -1},
	} {
		table, bad := New(rule)
		if len(bad) != 1 || table != nil {
			t.Errorf("%+v has the faults %v, want %s", rule, bad, want)
			continue
		}
		if got := bad[0].Field + " " + bad[0].Text; !strings.HasPrefix(got, want) {
			t.Errorf("%+v: %s, want %s", rule, got, want)
		}
	}
	if _, bad := New(Rule{Cron: "x", Zone: "x", Start: "x", End: "x", Gap: "x", Fold: "x", Except: []string{"x"}}); len(bad) != 7 {
		t.Errorf("%d faults of seven are told: %v", len(bad), bad)
	}
}
