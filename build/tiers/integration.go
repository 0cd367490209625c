package main

import (
	"errors"
	"io/fs"
	"slices"
)

// endToEnd are the packages that test whole nodes from outside. The race detector makes them
// several times slower, so only raceFlows run under it.
var endToEnd = []string{
	"./node/cli", "./node/tests", "./node/tests/integration", "./node/tests/operations", "./node/tests/protocols",
	"./node/tests/reference", "./node/tests/services", "./node/tests/windows", "./node/nodetest", drillPackage, "./build/released",
}

// drillPackage runs alone. Its clusters occupy all cores, and stall the nodes of other tests for seconds.
const drillPackage = "./build/drill"

// componentNodeTests has the whole-node tests of components. It runs under the race detector as one of
// the sources, because it also has the conformance tests of some.
const componentNodeTests = "./node/tests/components"

// raceFlows has one end-to-end test per feature, for the code that composes a node and the code
// that starts one. The features' own packages run their tests under the detector.
var raceFlows = selections{
	{"node/cli", []string{"TestUpNodesDemo", "TestWitnessScripts"}},
	{"node/tests", []string{
		"TestAlertDeliveryFailure", "TestBackupOfALiveNode", "TestBlobs", "TestChangesSpreadByHint", "TestDeadLetterLifeCycle",
		"TestDemoTour", "TestGracefulStop", "TestHTTPS", "TestOnceWithConnections", "TestPythonServices", "TestRedeployUnderLoad",
		"TestRotateUnderLoad", "TestStopDrainsAsyncCalls", "TestTraces", "TestWebSocketThroughAnotherNode",
	}},
}

// tierNames are what a test uses to do more in the integration tier than in the unit tier.
var tierNames = []string{"testkit.Integration", "testservers", "ownnet.Inside", "sourcetest.Run"}

// integration returns the longest suites first, so that no core idles at the end.
func integration(root fs.FS, flags []string) ([]suite, error) {
	with := func(more ...string) []string { return slices.Concat(flags, more) }
	components, sources, err := racePackages(root)
	rest, restErr := withoutDetector(root, components, sources)
	rest, restOfSources := rest.split(sources)
	found, findErr := findTests(root, tierNames...)
	var slow selections
	for _, p := range found {
		if p.tests = slices.DeleteFunc(p.tests, raceFlows.has(p.dir)); isEndToEnd(p.dir) && len(p.tests) > 0 {
			slow = append(slow, p)
		}
	}
	slow, drill := slow.split([]string{drillPackage})
	alone := goSuite("drill", with(only(drill.tests()...)), drillPackage)
	alone.exclusive = true
	suites := []suite{
		alone,
		raceSuite("components", with(packagesAtOnce(0), "-short"), slowestFirst(components)),
		goSuite("end to end", with(packagesAtOnce(1), only(slow.tests()...)), slowestFirst(slow.packages())...),
		browser(),
		raceSuite("sources", with(packagesAtOnce(2), "-short"), slowestFirst(sources)),
		goSuite("sequential", with(packagesAtOnce(0), only(rest.tests()...)), slowestFirst(rest.packages())...),
		raceSuite("flows", with(only(raceFlows.tests()...)), raceFlows.packages()),
		// Separate, because "sequential" selects TestConformance, which every source has too.
		goSuite("sequential sources", with(packagesAtOnce(0), only(restOfSources.tests()...)), restOfSources.packages()...),
	}
	if why := absent("gcc"); why != "" {
		suites = append(suites, suite{name: "race detector", missing: why})
	}
	return suites, errors.Join(err, restErr, findErr)
}

func isEndToEnd(dir string) bool { return slices.Contains(endToEnd, "./"+dir) }

func slowestFirst(packages []string) []string {
	first := slices.DeleteFunc(slices.Clone(slowest), func(p string) bool { return !slices.Contains(packages, p) })
	return append(first, packages...) // the go command ignores repeats
}

// selections are tests in several packages. One go command runs them, so a test of the same name
// in another of these packages runs too.
type selections []selection

func (all selections) has(dir string) func(test string) bool {
	return func(test string) bool {
		return slices.ContainsFunc(all, func(s selection) bool { return s.dir == dir && slices.Contains(s.tests, test) })
	}
}

// split separates the selections in these packages from the others.
func (all selections) split(packages []string) (outside, inside selections) {
	for _, s := range all {
		if slices.Contains(packages, "./"+s.dir) {
			inside = append(inside, s)
		} else {
			outside = append(outside, s)
		}
	}
	return outside, inside
}

func (all selections) packages() (packages []string) {
	for _, s := range all {
		packages = append(packages, "./"+s.dir)
	}
	return packages
}

func (all selections) tests() (tests []string) {
	for _, s := range all {
		tests = append(tests, s.tests...)
	}
	return tests
}
