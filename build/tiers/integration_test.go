package main

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestListedTestsExist(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	for _, p := range slices.Concat(raceFlows, smokeTests) {
		found, err := findTests(os.DirFS("../../"+p.dir), "t") // every test uses its argument
		if err != nil {
			t.Fatal(err)
		}
		for _, test := range p.tests {
			if !selections(found).has(".")(topLevel(test)) {
				t.Errorf("%s has no %s; name another test of that feature in raceFlows or smokeTests", p.dir, test)
			}
		}
	}
}

// planned returns the integration tier's suites of one package of a repository with these files.
func planned(t *testing.T, pkg string, files map[string]string) []suite {
	t.Helper()
	suites, err := integration(tree(files), nil)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(suites, func(s suite) bool { return !slices.Contains(s.command, pkg) })
}

func TestEndToEndOmitsWhatRanElsewhere(t *testing.T) {
	t.Parallel()
	suites, err := matching(planned(t, "./node/tests", map[string]string{"node/tests/a_test.go": `package p
		func TestUnit() {}
		func TestSlow() { testkit.Needs(t, testkit.Integration) }
		func TestLonger() { testkit.In(testkit.Chaos) }
		func TestAddress() { dial(ownnet.Address) }
		func TestNamespace() { ownnet.Inside(t) }
		func TestServer() { start() }
		func start() { testservers.Postgres() }
		func TestTraces() { testkit.Needs(t, testkit.Integration) }`}), "^node/tests$")
	if err != nil || len(suites) != 1 || !slices.Contains(suites[0].command, only("TestNamespace", "TestServer", "TestSlow")) {
		t.Errorf("got %v, %v; want TestNamespace, TestServer and TestSlow", suites, err)
	}
	if _, err := matching(suites, "other"); err == nil || !strings.Contains(err.Error(), "node/tests") {
		t.Errorf("a pattern without a match gives %v, want the list of suites", err)
	}
}

func TestDrillRunsAlone(t *testing.T) {
	t.Parallel()
	suites := planned(t, drillPackage, map[string]string{"build/drill/a_test.go": `package p
		func TestDrill() { ownnet.Inside(t); nodetest.NewNet(t) }
		func TestOperations() { ownnet.Inside(t); nodetest.NewNet(t) }`})
	if len(suites) != 1 || !suites[0].exclusive || !slices.Contains(suites[0].command, only("TestOperations")) {
		t.Errorf("got %v, want one exclusive suite without the smoke set's TestDrill", suites)
	}
}

func TestEachTestOfASourceRunsOnce(t *testing.T) {
	t.Parallel()
	suites := planned(t, "./broker", map[string]string{
		"broker/a_test.go": `package p; import "signalbox.internal/node/internal/connector/` + `sourcetest"
			func TestConformance() { sourcetest.Run(t) }
			func TestSmall() {}
			func TestLarge() { testkit.Sequential(t) }`,
	})
	var got []string
	for _, s := range suites {
		first := slices.IndexFunc(s.command, func(arg string) bool { return arg == "-short" || strings.HasPrefix(arg, "-run=") })
		got = append(got, fmt.Sprint(s.command[first:], s.elections))
	}
	want := []string{
		"[-run=^(TestLarge)$ ./broker] false",
		"[-short -run=^(TestConformance)$ ./broker] true",
		"[-short -skip=^(TestConformance)$ ./broker] false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLargePackagesAreDivided(t *testing.T) {
	t.Parallel()
	source := "package p\nfunc TestFailover() { ownnet.Inside(t); nodetest.NewFleet(t) }\n"
	want := []string{"TestFailover"}
	for i := range 2*maxTests + 1 {
		want = append(want, fmt.Sprintf("Test%03d", i))
		source += fmt.Sprintf("func Test%03d() { ownnet.Inside(t) }\n", i)
	}
	var names, got []string
	for _, s := range planned(t, "./node/tests/services", map[string]string{"node/tests/services/a_test.go": source}) {
		tests := regexp.MustCompile(`Test\w+`).FindAllString(strings.Join(s.command, " "), -1)
		if len(tests) > maxTests || s.elections != slices.Contains(tests, "TestFailover") {
			t.Errorf("%s has %q; elections is %t", s.name, tests, s.elections)
		}
		names = append(names, strings.TrimPrefix(s.name, "node/tests/services "))
		got = append(got, tests...)
	}
	if !slices.Equal(got, want) || !slices.Equal(names, []string{"elections", "1/3", "2/3", "3/3"}) {
		t.Errorf("the suites %q have %q, want each test once", names, got)
	}
}

// A suite is recorded under its name, and only if it declares its inputs.
func TestIntegrationSuitesCanResume(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	suites, err := integration(os.DirFS("../.."), nil)
	if err != nil || newRunner(testkit.Integration, false).cache == nil {
		t.Fatalf("the tier has no cache, or no plan: %v", err)
	}
	seen := map[string]bool{}
	for _, s := range suites {
		if seen[s.name] || s.inputs == nil && s.missing == "" {
			t.Errorf("the suite %q has the name of another, or no inputs", s.name)
		}
		seen[s.name] = true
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
