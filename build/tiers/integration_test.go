package main

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestRaceFlowsExist(t *testing.T) {
	t.Parallel()
	found, err := findTests(os.DirFS("../.."), "t") // every test uses its argument
	if err != nil {
		t.Fatal(err)
	}
	for _, flow := range raceFlows {
		for _, test := range flow.tests {
			if !selections(found).has(flow.dir)(test) {
				t.Errorf("%s has no %s; name another test of that feature in raceFlows", flow.dir, test)
			}
		}
	}
}

// The race suite skips tests by name in all of its packages, which must not remove any from the gate.
func TestSequentialTestsRunInTheUnitTier(t *testing.T) {
	t.Parallel()
	all, err := findTests(os.DirFS("../.."), "t")
	slow, slowErr := findTests(os.DirFS("../.."), tierNames...)
	if err = errors.Join(err, slowErr); err != nil {
		t.Fatal(err)
	}
	for _, p := range sequential {
		for _, test := range p.tests {
			if !selections(all).has(p.dir)(test) || selections(slow).has(p.dir)(test) {
				t.Errorf("%s %s does not exist or depends on the tier; remove it from sequential", p.dir, test)
			}
			for _, other := range all {
				if other.dir != p.dir && !isEndToEnd(other.dir) && slices.Contains(other.tests, test) {
					t.Errorf("%s has a %s too, which would be skipped", other.dir, test)
				}
			}
		}
	}
}

func TestEndToEndOmitsWhatRanElsewhere(t *testing.T) {
	t.Parallel()
	suites, err := integration(fstest.MapFS{"node/tests/a_test.go": {Data: []byte(`package p
		func TestUnit() {}
		func TestSlow() { testkit.Needs(t, testkit.Integration) }
		func TestLonger() { testkit.In(testkit.Chaos) }
		func TestAddress() { dial(ownnet.Address) }
		func TestNamespace() { ownnet.Inside(t) }
		func TestServer() { start() }
		func start() { testservers.Postgres() }
		func TestTraces() { testkit.Needs(t, testkit.Integration) }`)}}, nil)
	if err == nil {
		suites, err = matching(suites, "^end to end$")
	}
	if err != nil || len(suites) != 1 || !slices.Contains(suites[0].command, only("TestNamespace", "TestServer", "TestSlow")) {
		t.Errorf("got %v, %v; want TestNamespace, TestServer and TestSlow", suites, err)
	}
	if _, err := matching(suites, "other"); err == nil || !strings.Contains(err.Error(), "end to end") {
		t.Errorf("a pattern without a match gives %v, want the list of suites", err)
	}
}

func TestLanesRunSideBySide(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	meet := func(lane int, own, other string) suite {
		script := `cd "$0" && touch "$1" && for i in $(seq 600); do [ ! -e "$2" ] || exit 0; sleep 0.1; done; exit 1`
		return suite{name: own, lane: lane, plain: true, command: []string{"sh", "-c", script, dir, own, other}}
	}
	r := &runner{out: io.Discard}
	if !r.run(t.Context(), "tier", []suite{meet(0, "a", "b"), meet(1, "b", "a")}) || r.report.passed != 2 {
		t.Errorf("the lanes did not meet: %+v", r.report)
	}
}
