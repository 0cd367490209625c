package main

import (
	"encoding/json"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestBenchTable(t *testing.T) {
	t.Parallel()
	goTest := func(name, status string, m testkit.Measurement) suite {
		output, _ := json.Marshal(event{Action: "output", Package: "p", Test: name, Output: "    a_test.go:1: " + m.String() + "\n"})
		end, _ := json.Marshal(event{Action: status, Package: "p", Test: name})
		return suite{name: name, command: []string{"printf", `%s\n`, string(output), string(end)}}
	}
	missed := goTest("TestRate", "pass", testkit.Measured("orders", 1500, "/s").Against("peer", 1000).AtLeast(1.2).Target(2))
	var out strings.Builder
	if !(&runner{out: &out}).run(t.Context(), "bench", []suite{missed}) {
		t.Errorf("a missed target failed the tier:\n%s", &out)
	}
	passed := (&runner{out: &out}).run(t.Context(), "bench", []suite{
		missed,
		goTest("TestSize", "fail", testkit.Measured("a | b", 50, "MB").Under(50)),
		goTest("TestStart", "pass", testkit.Measured("start", 0.25, "s").AtMost(1)),
		{name: "crash", command: []string{"false"}},
		{name: "browser", missing: "no Chromium"},
	})
	const want = `
WORK                  RESULT          BASELINE      TARGET   BOUND     VERDICT
p TestRate
  orders              1.5 × (1500/s)  peer: 1000/s  >= 2 ×   >= 1.2 ×  MISSED
p TestSize
  a / b               50 MB           -             < 50 MB  < 50 MB   FAILED
p TestStart
  start               250 ms          -             <= 1 s   <= 1 s    met
browser
  skipped, see above  -               -             -        -         not run
crash
  error, see above    -               -             -        -         FAILED
targets: 1 met, 1 missed within their bounds, 2 failed, 1 not run
`
	if passed || !strings.HasSuffix(out.String(), want) {
		t.Errorf("passed is %v, with the output:\n%s\nwant a failure that ends with:%s", passed, &out, want)
	}
}
