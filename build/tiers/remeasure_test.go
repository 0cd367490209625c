package main

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// scripted returns a suite whose one test logs the next text in each run. It fails if the text ends in an error.
func scripted(runs ...string) suite {
	next := func(string, string) []string {
		text, status := runs[0], "pass"
		runs = runs[1:]
		if strings.HasSuffix(text, "wrong result") {
			status = "fail"
		}
		command := []string{"printf", `%s\n`}
		for _, e := range []event{
			{Action: "output", Package: "p", Test: "TestLoad/large", Output: text + "\n"},
			{Action: status, Package: "p", Test: "TestLoad/large"},
			{Action: status, Package: "p", Test: "TestLoad"},
		} {
			line, _ := json.Marshal(e)
			command = append(command, string(line))
		}
		return command
	}
	return suite{name: "p", command: next("", ""), alone: next, logsBounds: true}
}

func TestMedianOfThreeRunsDecidesAViolatedBound(t *testing.T) {
	t.Parallel()
	took := func(ms float64) string { return testkit.Measured("load", ms, "ms").Under(100).String() }
	for name, c := range map[string]struct {
		runs   []string
		passes bool
		reruns int
		want   string
	}{
		"no violation":    {[]string{took(60)}, true, 0, "targets: 1 met"},
		"one slow run":    {[]string{took(110), took(60), took(70)}, true, 2, "NOISY   p TestLoad (violated a bound in 1 of 3 runs)"},
		"rows replaced":   {[]string{took(110), took(60), took(70)}, true, 2, "targets: 1 met, 0 missed within their bounds, 0 failed"},
		"slow second run": {[]string{took(110), took(120), took(70)}, false, 1, "0 met, 0 missed within their bounds, 1 failed"},
		"slow third run":  {[]string{took(110), took(60), took(120)}, false, 2, "120 ms"},
		"an error":        {[]string{"wrong result", took(60), took(60)}, false, 0, "error, see above"},
		"error and slow":  {[]string{took(110) + "\nwrong result", took(60), took(60)}, false, 0, "not repeated: it also reported an error"},
		"a data check":    {[]string{took(110) + "\n" + testkit.NoRerunMarker, took(60), took(60)}, false, 0, "not repeated"},
	} {
		var out strings.Builder
		passed := (&runner{out: &out}).run(t.Context(), "bench", []suite{scripted(c.runs...)})
		if passed != c.passes || strings.Count(out.String(), "==> rerun") != c.reruns || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: passed is %t, want %t after %d reruns and with %q in:\n%s", name, passed, c.passes, c.reruns, c.want, &out)
		}
	}
}
