package timetable_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/timetable"
)

func TestParseDuration(t *testing.T) {
	pattern := regexp.MustCompile(timetable.DurationPattern())
	for text, want := range map[string]string{
		"0": "0s", "250ms": "250ms", "1.5h": "1h30m0s", "+2s": "2s", "1h1h": "2h0m0s", "5µs": "5µs",
		"7d": "168h0m0s", "0.5d": "12h0m0s", "1w2d3h4m5s6ms": "219h4m5.006s", " 2 Weeks 1 day ": "360h0m0s",
		"90 min": "1h30m0s", "1H30M": "1h30m0s", "1MS": "1ms", "0d": "0s",
	} {
		if got, err := timetable.ParseDuration(text); err != nil || got.String() != want || !pattern.MatchString(text) {
			t.Errorf("%q is %v, %v (matches the pattern: %v), want %s", text, got, err, pattern.MatchString(text), want)
		}
	}
	for text, want := range map[string]string{
		"": "such as 250ms", "5": "such as 250ms", "d": "such as 250ms", "1 30m": "such as 250ms", "5 parsecs": "such as 250ms",
		"99999999d": "not a duration", "15000w15000w": "not a duration", "-1d": "negative", "-1s": "negative",
		"1M": "minutes or months", "1mo": "vary in length", "2 years": "vary in length", "daily": "use 1d", "1,5h": "without a comma",
	} {
		if got, err := timetable.ParseDuration(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q is %v, %v, want an error with %q", text, got, err, want)
		}
	}
}

func TestDurationsAddUp(t *testing.T) {
	rng := testkit.Rand(t)
	for range 1000 {
		w, d, rest := rng.IntN(100), rng.IntN(100), time.Duration(rng.Int64N(int64(100*time.Hour)))
		text, want := fmt.Sprintf("%dw %dd%s", w, d, rest), time.Duration(7*w+d)*24*time.Hour+rest
		if got, err := timetable.ParseDuration(text); err != nil || got != want {
			t.Fatalf("%q is %v, %v, want %v", text, got, err, want)
		}
	}
}

func TestParseTime(t *testing.T) {
	zone := time.FixedZone("", 2*3600)
	now := time.Date(2027, 4, 10, 12, 0, 0, 0, zone) // a Saturday
	for text, want := range map[string][2]string{    // past, future
		"now":                       {"04-10 12:00:00", "04-10 12:00:00"},
		"7d":                        {"04-03 12:00:00", "04-17 12:00:00"},
		"2027-04-01":                {"04-01 00:00:00", "04-01 00:00:00"},
		"2027-04-01T06:00":          {"04-01 06:00:00", "04-01 06:00:00"},
		"2027-04-01 06:00:05.25":    {"04-01 06:00:05.25", "04-01 06:00:05.25"},
		"2027-04-01t06:00z":         {"04-01 08:00:00", "04-01 08:00:00"},
		"2027-04-01 06:00 +01:00":   {"04-01 07:00:00", "04-01 07:00:00"},
		"2027-04-01T06:00:00-01:00": {"04-01 09:00:00", "04-01 09:00:00"},
		"Yesterday 02:30":           {"04-09 02:30:00", "04-09 02:30:00"},
		"tomorrow":                  {"04-11 00:00:00", "04-11 00:00:00"},
		"02:30":                     {"04-10 02:30:00", "04-11 02:30:00"},
		"18:00:30":                  {"04-09 18:00:30", "04-10 18:00:30"},
		"monday":                    {"04-05 00:00:00", "04-12 00:00:00"},
		"sat":                       {"04-10 00:00:00", "04-17 00:00:00"},
		"sat 18:00":                 {"04-03 18:00:00", "04-10 18:00:00"},
	} {
		for i, dir := range []timetable.Direction{timetable.Past, timetable.Future} {
			got, err := timetable.ParseTime(text, zone, now, dir)
			if at := got.At.In(zone).Format("01-02 15:04:05.99"); err != nil || at != want[i] {
				t.Errorf("%q in direction %d is %s, %v, want %s", text, dir, at, err, want[i])
			}
		}
	}
	for text, want := range map[string]string{
		"soon": "not a valid time", "25:00": "not a valid time", "2027-02-30": "not a valid time", "-1h": "not a valid time",
		"1M": "minutes or months", "3 months": "vary in length",
	} {
		if _, err := timetable.ParseTime(text, zone, now, timetable.Past); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want an error with %q", text, err, want)
		}
	}
}

func TestStoredInterval(t *testing.T) {
	for text, want := range map[string]string{
		"1.5h": "1h30m", "1.5d": "1d12h", "36.0h": "36h", "0.5d": "12h", "1h1h": "2h", "90000ms": "1m30s",
		"90 Minutes": "90 Minutes", "1M": "1M", "1.5s": "1.5s", "": "",
	} {
		if got := timetable.StoredInterval(text); got != want {
			t.Errorf("%q is stored as %q, want %q", text, got, want)
		}
	}
}

func TestIntervalWarning(t *testing.T) {
	for text, want := range map[string]bool{"1M": true, "3 M": true, "1m": false, "1H30M": false, "5 Min": false, "": false} {
		if got := timetable.IntervalWarning(text); strings.Contains(got, "minutes, not months") != want {
			t.Errorf("%q: warning %q, want one: %v", text, got, want)
		}
	}
}

func TestRuleAdvice(t *testing.T) {
	for want, rule := range map[string]timetable.Rule{
		"or Etc/GMT-2 for a fixed offset":  {Interval: "1h", Zone: "GMT+2"},
		`or Etc/GMT\+5 for a fixed offset`: {Interval: "1h", Zone: "utc-05:00"},
		"or Etc/GMT-10 for a fixed offset": {Interval: "1h", Zone: "+1000"},
		"follows daylight saving time$":    {Interval: "1h", Zone: "UTC+5:30"},
		"use 1d$":                          {Interval: "daily"},
		"months and years":                 {Interval: "monthly"},
		"minutes or months":                {Interval: "1.5M"},
		"relative to the current time":     {At: "tomorrow 06:00"},
	} {
		if _, faults := timetable.New(rule); len(faults) != 1 || !regexp.MustCompile(want).MatchString(faults[0].Text) {
			t.Errorf("%+v: %v, want %q", rule, faults, want)
		}
	}
}

// Every non-negative duration of the standard library keeps its value, and an interval is
// stored in a form that needs no further rewriting.
func FuzzDurationsAndTimes(f *testing.F) {
	for _, text := range []string{"1.5h", "2 weeks 1d", "1M", "sat 18:00", "2027-04-01T06:00Z", "t:"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := timetable.ParseDuration(text)
		if want, stdErr := time.ParseDuration(text); got < 0 || stdErr == nil && want >= 0 && (err != nil || got != want) {
			t.Errorf("%q is %v, %v, want %v", text, got, err, want)
		}
		if stored := timetable.StoredInterval(text); timetable.StoredInterval(stored) != stored {
			t.Errorf("%q is stored as %q, which is rewritten again", text, stored)
		}
		if at, err := timetable.ParseTime(text, time.UTC, time.Unix(1e9, 0), timetable.Past); err == nil && at.Precision == 0 {
			t.Errorf("%q has no precision", text)
		}
	})
}
