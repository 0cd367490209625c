package main

import (
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"signalbox.internal/build/testkit"
)

func TestRaceFlowsExist(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	for _, flow := range raceFlows {
		found, err := findTests(os.DirFS("../../"+flow.dir), "t") // every test uses its argument
		if err != nil {
			t.Fatal(err)
		}
		for _, test := range flow.tests {
			if !selections(found).has(".")(test) {
				t.Errorf("%s has no %s; name another test of that feature in raceFlows", flow.dir, test)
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

func TestDrillRunsAlone(t *testing.T) {
	t.Parallel()
	suites, err := integration(tree(map[string]string{
		"build/drill/a_test.go": "package p; func TestDrill() { testkit.Needs(t, testkit.Integration) }",
	}), nil)
	suites = slices.DeleteFunc(suites, func(s suite) bool { return !slices.Contains(s.command, drillPackage) })
	if err != nil || len(suites) != 1 || !suites[0].exclusive || !slices.Contains(suites[0].command, only("TestDrill")) {
		t.Errorf("got %v, %v; want one exclusive suite with TestDrill", suites, err)
	}
}

func TestEachTestOfASourceRunsOnce(t *testing.T) {
	t.Parallel()
	suites, err := integration(tree(map[string]string{
		"component/a.go":      "var done chan int",
		"component/a_test.go": "package p; func TestConformance() { testkit.Sequential(t) }",
		"broker/a_test.go": `package p; import "signalbox.internal/node/internal/connector/` + `sourcetest"
			func TestConformance() {}
			func TestLarge() { testkit.Sequential(t) }`,
	}), nil)
	if err != nil {
		t.Fatal(err)
	}
	suites = slices.DeleteFunc(suites, func(s suite) bool { return !slices.Contains(s.command, "./broker") })
	if len(suites) != 2 || !slices.Contains(suites[0].command, "-short") || !slices.Contains(suites[1].command, only("TestLarge")) {
		t.Errorf("got %v, want one suite with -short and one with only TestLarge", suites)
	}
}

func TestSuitesRunSideBySide(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	meet := func(own, other string) suite {
		script := `cd "$0" && touch "$1" && for i in $(seq 600); do [ ! -e "$2" ] || exit 0; sleep 0.1; done; exit 1`
		return suite{name: own, plain: true, command: []string{"sh", "-c", script, dir, own, other}}
	}
	r := &runner{out: io.Discard, parallel: 2}
	if !r.run(t.Context(), "tier", []suite{meet("a", "b"), meet("b", "a")}) || r.report.passed != 2 {
		t.Errorf("the suites did not meet: %+v", r.report)
	}
}

func TestChaosRacesOnlyWhatIntegrationSkips(t *testing.T) {
	t.Parallel()
	suites, err := fullRaceSuites(tree(map[string]string{
		"component/a.go":      "var done chan int",
		"component/a_test.go": "package p; func TestSmall() {}; func TestLarge() { testkit.Sequential(t) }",
	}), nil)
	if err == nil {
		suites, err = matching(suites, "^component")
	}
	if err != nil || len(suites) != 1 || !slices.Contains(suites[0].command, only("TestLarge")) {
		t.Errorf("got %v, %v; want one suite with only TestLarge", suites, err)
	}
}

// A package that is in neither group would miss the race detector in every tier.
func TestWholeNodePackagesAreListed(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	root := os.DirFS("../..")
	packages, err := readTraits(root)
	if err != nil {
		t.Fatal(err)
	}
	for dir, p := range packages {
		listed := isEndToEnd(dir) || "./"+dir == componentNodeTests && p.source
		if p.tested && strings.HasPrefix(dir, "node/tests") && !listed {
			t.Errorf("%s is not in endToEnd; add it, or move its tests to another package under node/tests", dir)
		}
	}
}
