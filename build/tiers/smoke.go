package main

import (
	"regexp"
	"slices"

	"signalbox.internal/build/testkit"
)

// smokeTier is the part of the integration tier's tests that belongs to the gate.
const smokeTier testkit.Tier = "smoke"

// smokeTests run without the race detector, the longest first. The Makefile's SMOKE lists what they need.
var smokeTests = selections{
	{"node/tests/windows", []string{"TestWindowsNode"}},
	{"node/tests/integration", []string{
		"TestCases/*/*/none", "TestCases/*/*/sqlite", "TestCases/*/*/postgres", "TestTables/postgres", "TestRoundTrip/postgres",
	}},
	{"odb/sqldb", []string{"TestServers/postgres"}},
	{"app/desktop", []string{"TestWindow"}},
	{"build/drill", []string{"TestDrill", "TestModel"}},
}

// smokeRacePackages run under the race detector.
var smokeRacePackages = []string{replicaPackage, "./node/internal/traffic/consumer"}

// smoke returns the suites of the smoke set. The integration tier omits their Go tests.
func smoke(flags []string) []suite {
	suites := []suite{browser("demo")}
	for _, p := range smokeTests {
		s := namedSuite(p, flags)
		s.exclusive = "./"+p.dir == drillPackage
		suites = append(suites, s)
	}
	for _, pkg := range smokeRacePackages {
		s := raceSuite(pkg[len("./"):], append(slices.Clone(flags), "-short"), pkg)
		s.elections = pkg == replicaPackage
		suites = append(suites, s)
	}
	return append(suites, missingDetector()...)
}

// namedSuite runs tests and subtests that are listed by name, and fails if one of them does not run.
func namedSuite(p selection, flags []string) suite {
	selecting := func(tests []string) suite {
		return goSuite(p.dir, append(slices.Clone(flags), only(tests...)), "./"+p.dir)
	}
	s := selecting(p.tests)
	s.expected = p.tests
	s.alone = func(_, test string) []string { // without the subtests that are not listed
		return selecting(slices.DeleteFunc(slices.Clone(p.tests), func(name string) bool { return topLevel(name) != test })).command
	}
	return s
}

// notRun returns those of the tests that have no result, or that belong to another tier.
func (all results) notRun(tests []string) []string {
	return slices.DeleteFunc(slices.Clone(tests), func(test string) bool {
		name := regexp.MustCompile("^" + namePattern(test) + "$")
		return slices.ContainsFunc(all, func(r *result) bool {
			return name.MatchString(r.test) && (r.status != "skip" || !r.logged(testkit.OtherTierMarker))
		})
	})
}
