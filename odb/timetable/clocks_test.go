package timetable

import (
	"testing"
	"time"
)

// Clocks go forward at 02:00 on 28 March 2027 in Warsaw and back at 03:00 on 31 October; in
// New York they go back at 02:00 on 7 November; on Lord Howe Island by half an hour, at 02:00
// on 3 October and 4 April. Apia had no 30 December 2011, and Sao Paulo no midnight on
// 4 November 2018, and 23:00 twice on 17 February 2018.
func TestClocks(t *testing.T) {
	t.Parallel()
	const warsaw, newYork, lordHowe, apia, saoPaulo = "Europe/Warsaw", "America/New_York", "Australia/Lord_Howe", "Pacific/Apia", "America/Sao_Paulo"
	for name, tc := range map[string]struct {
		rule  Rule
		after string
		want  string
	}{
		"left out, next":          {Rule{Cron: "30 2 * * *", Zone: warsaw}, "2027-03-27T12:00:00Z", "2027-03-28T03:00:00+02:00 2027-03-29T02:30:00+02:00"},
		"left out, later":         {Rule{Cron: "30 2 * * *", Zone: warsaw, Gap: "later"}, "2027-03-27T12:00:00Z", "2027-03-28T03:30:00+02:00 2027-03-29T02:30:00+02:00"},
		"left out, skip":          {Rule{Cron: "30 2 * * *", Zone: warsaw, Gap: "skip"}, "2027-03-27T12:00:00Z", "2027-03-29T02:30:00+02:00 2027-03-30T02:30:00+02:00"},
		"several left out":        {Rule{Cron: "*/20 2 * * *", Zone: warsaw}, "2027-03-27T12:00:00Z", "2027-03-28T03:00:00+02:00 2027-03-29T02:00:00+02:00"},
		"several later":           {Rule{Cron: "*/20 2 * * *", Zone: warsaw, Gap: "later"}, "2027-03-28T01:00:00Z", "2027-03-28T03:20:00+02:00 2027-03-28T03:40:00+02:00"},
		"each hour, forward":      {Rule{Cron: "30 * * * *", Zone: warsaw}, "2027-03-28T00:00:00Z", "2027-03-28T01:30:00+01:00 2027-03-28T03:30:00+02:00"},
		"each hour, back":         {Rule{Cron: "30 * * * *", Zone: warsaw}, "2027-10-31T00:00:00Z", "2027-10-31T02:30:00+02:00 2027-10-31T02:30:00+01:00"},
		"a range, back":           {Rule{Cron: "0 0-6 * * *", Zone: warsaw}, "2027-10-30T23:30:00Z", "2027-10-31T02:00:00+02:00 2027-10-31T02:00:00+01:00"},
		"two times, back":         {Rule{Cron: "0 2,3 * * *", Zone: warsaw}, "2027-10-30T23:30:00Z", "2027-10-31T02:00:00+02:00 2027-10-31T03:00:00+01:00"},
		"twice, first":            {Rule{Cron: "30 1 * * *", Zone: newYork}, "2027-11-07T00:00:00Z", "2027-11-07T01:30:00-04:00 2027-11-08T01:30:00-05:00"},
		"twice, second":           {Rule{Cron: "30 1 * * *", Zone: newYork, Fold: "second"}, "2027-11-07T00:00:00Z", "2027-11-07T01:30:00-05:00 2027-11-08T01:30:00-05:00"},
		"twice, both":             {Rule{Cron: "30 1 * * *", Zone: newYork, Fold: "both"}, "2027-11-07T00:00:00Z", "2027-11-07T01:30:00-04:00 2027-11-07T01:30:00-05:00"},
		"once at, both":           {Rule{At: "2027-11-07 01:30", Zone: newYork, Fold: "both"}, "2027-11-07T00:00:00Z", "2027-11-07T01:30:00-04:00 never"},
		"once at, second":         {Rule{At: "2027-11-07 01:30", Zone: newYork, Fold: "second"}, "2027-11-07T00:00:00Z", "2027-11-07T01:30:00-05:00 never"},
		"once at, left out":       {Rule{At: "2027-03-28 02:30", Zone: warsaw}, "0001-01-01T00:00:00Z", "2027-03-28T03:00:00+02:00 never"},
		"half an hour, next":      {Rule{Cron: "15 2 * * *", Zone: lordHowe}, "2027-10-02T00:00:00Z", "2027-10-03T02:30:00+11:00 2027-10-04T02:15:00+11:00"},
		"half an hour, later":     {Rule{Cron: "15 2 * * *", Zone: lordHowe, Gap: "later"}, "2027-10-02T00:00:00Z", "2027-10-03T02:45:00+11:00 2027-10-04T02:15:00+11:00"},
		"half an hour, twice":     {Rule{Cron: "45 1 * * *", Zone: lordHowe, Fold: "both"}, "2027-04-03T00:00:00Z", "2027-04-04T01:45:00+11:00 2027-04-04T01:45:00+10:30"},
		"a day left out":          {Rule{Cron: "0 8 * * *", Zone: apia}, "2011-12-29T12:00:00Z", "2011-12-29T08:00:00-10:00 2011-12-31T00:00:00+14:00"},
		"a day left out, skip":    {Rule{Interval: "1d", Start: "2011-12-28 08:00", Zone: apia, Gap: "skip"}, "2011-12-29T12:00:00Z", "2011-12-29T08:00:00-10:00 2011-12-31T08:00:00+14:00"},
		"a day later":             {Rule{Cron: "0 8 * * *", Zone: apia, Gap: "later"}, "2011-12-29T12:00:00Z", "2011-12-29T08:00:00-10:00 2011-12-31T08:00:00+14:00"},
		"no midnight":             {Rule{Cron: "@daily", Zone: saoPaulo}, "2018-11-04T02:00:00Z", "2018-11-04T01:00:00-02:00 2018-11-05T00:00:00-02:00"},
		"no midnight, but Sunday": {Rule{Cron: "@daily", Zone: saoPaulo, Except: []string{"sun"}}, "2018-11-04T02:00:00Z", "2018-11-05T00:00:00-02:00 2018-11-06T00:00:00-02:00"},
		"end before a second 23h": {Rule{Cron: "@hourly", Zone: saoPaulo, End: "2018-02-17"}, "2018-02-18T01:30:00Z", "2018-02-17T23:00:00-03:00 never"},
		"days keep their time":    {Rule{Interval: "1d12h", Start: "2027-03-26 08:00", Zone: warsaw}, "2027-03-26T12:00:00Z", "2027-03-27T20:00:00+01:00 2027-03-29T08:00:00+02:00"},
		"hours do not":            {Rule{Interval: "24h", Start: "2027-03-27 08:00", Zone: warsaw}, "2027-03-27T12:00:00Z", "2027-03-28T09:00:00+02:00 2027-03-29T09:00:00+02:00"},
		"start has an offset":     {Rule{Interval: "1d", Start: "2027-03-27T07:00:00Z", Zone: warsaw}, "2027-03-27T12:00:00Z", "2027-03-28T08:00:00+02:00 2027-03-29T08:00:00+02:00"},
		"start is left out":       {Rule{Interval: "1d", Start: "2027-03-28 02:30", Zone: warsaw}, "2027-03-27T12:00:00Z", "2027-03-28T03:00:00+02:00 2027-03-29T02:30:00+02:00"},
		"end of a leap year":      {Rule{Cron: "0 12 * * *", Zone: warsaw}, "2028-12-30T12:00:00Z", "2028-12-31T12:00:00+01:00 2029-01-01T12:00:00+01:00"},
		"after a leap year":       {Rule{Cron: "0 0 1 1 *", Zone: newYork}, "2028-12-01T12:00:00Z", "2029-01-01T00:00:00-05:00 2030-01-01T00:00:00-05:00"},
		"end comes twice":         {Rule{Cron: "*/30 * * * *", End: "2027-10-31 02:30", Zone: warsaw}, "2027-10-31T01:00:00Z", "2027-10-31T02:30:00+01:00 never"},
	} {
		if got := due(t, tc.rule, tc.after, 2); got != tc.want {
			t.Errorf("%s: due at %s, want %s", name, got, tc.want)
		}
	}
}

func TestNote(t *testing.T) {
	t.Parallel()
	const warsaw = "Europe/Warsaw"
	for name, tc := range map[string]struct {
		rule        Rule
		after, want string
	}{
		"next":          {Rule{Cron: "30 2 * * *", Zone: warsaw}, "2027-03-28T00:00:00Z", "clocks go forward: 02:30 does not exist, so the run moves to 03:00"},
		"later":         {Rule{Cron: "30 2 * * *", Zone: warsaw, Gap: "later"}, "2027-03-28T00:00:00Z", "clocks go forward: 02:30 does not exist, so the run moves to 03:30"},
		"skip":          {Rule{Cron: "30 2 * * *", Zone: warsaw, Gap: "skip"}, "2027-03-28T00:00:00Z", "clocks went forward: 2027-03-28 02:30 was skipped"},
		"a day":         {Rule{Cron: "0 8 * * *", Zone: "Pacific/Apia"}, "2011-12-30T06:00:00Z", "clocks go forward: 2011-12-30 08:00 does not exist, so the run moves to 00:00"},
		"jitter":        {Rule{Cron: "15 30 2 * * *", Zone: warsaw, Shift: time.Minute}, "2027-03-28T00:00:00Z", "clocks go forward: 02:30:15 does not exist, so the run moves to 03:00"},
		"first":         {Rule{Cron: "30 2 * * *", Zone: warsaw}, "2027-10-31T00:00:00Z", "clocks go back: 02:30 occurs twice, and this is the first occurrence"},
		"second":        {Rule{Interval: "30m", Zone: warsaw}, "2027-10-31T01:00:00Z", "clocks go back: 02:30 occurs twice, and this is the second occurrence"},
		"each hour":     {Rule{Cron: "0 * * * *", Zone: warsaw}, "2027-03-28T00:00:00Z", ""},
		"the day after": {Rule{Cron: "30 2 * * *", Zone: warsaw}, "2027-03-28T12:00:00Z", ""},
		"no changes":    {Rule{Cron: "30 2 * * *"}, "2027-03-28T00:00:00Z", ""},
	} {
		table, bad := New(tc.rule)
		after, err := time.Parse(time.RFC3339, tc.after)
		if len(bad) > 0 || err != nil {
			t.Fatal(name, bad, err)
		}
		next, _ := table.Next(after)
		if got := table.Note(next); got != tc.want {
			t.Errorf("%s: the note of %s is %q, want %q", name, next, got, tc.want)
		}
	}
}

func TestFirstShown(t *testing.T) {
	t.Parallel()
	for wall, want := range map[string]string{
		"2027-07-01T12:00:00Z": "2027-07-01T10:00:00Z",
		"2027-03-28T02:30:00Z": "2027-03-28T01:00:00Z", // left out
		"2027-10-31T02:30:00Z": "2027-10-31T00:30:00Z", // comes twice
		"2025-01-01T00:00:00Z": "2024-12-31T23:00:00Z", // after a leap year
	} {
		at, err := time.Parse(time.RFC3339, wall)
		if err != nil {
			t.Fatal(err)
		}
		table, _ := New(Rule{Interval: "1h", Zone: "Europe/Warsaw"})
		if got := FirstShown(at, table.Zone()).Format(time.RFC3339); got != want {
			t.Errorf("%s is shown at %s, want %s", wall, got, want)
		}
	}
}
