package main

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// endToEnd are the packages that test whole nodes from outside. The race detector makes them
// several times slower, so only raceFlows run under it.
var endToEnd = []string{
	"./node/cli", "./node/tests", "./node/tests/integration", "./node/tests/operations", "./node/tests/protocols",
	"./node/tests/reference", "./node/tests/services", "./node/tests/windows", "./node/nodetest", drillPackage, "./build/released",
}

// drillPackage runs alone. Its clusters occupy all cores, and stall the nodes of other tests for seconds.
const drillPackage = "./build/drill"

// replicaPackage has elections in all its tests.
const replicaPackage = "./odb/replica"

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

// electionNames are what a test uses to start node processes, which have the real timeouts of
// elections and leases. Nodes in a test's own process tolerate a busy machine.
var electionNames = []string{"nodetest.NewFleet", "nodetest.NewNet", "sourcetest.Run", "testkit.ClusterFlags"}

// maxTests limits the tests that a suite names, so that a failure or an interruption repeats only minutes.
const maxTests = 20

// integration returns the checks that are not in the gate. The long suites come first, so that
// no core idles at the end.
func integration(root fs.FS, flags []string) ([]suite, error) {
	components, sources, err := racePackages(root)
	sequential, sequentialErr := withoutDetector(root, components, sources)
	slow, slowErr := findTests(root, tierNames...)
	elections, electionsErr := findTests(root, electionNames...)
	d := divider{flags: flags, elections: elections}
	suites := append(browserGroups(), otherPlatforms())
	for _, p := range slow {
		if isEndToEnd(p.dir) {
			p.tests = slices.DeleteFunc(p.tests, raceFlows.has(p.dir))
			suites = append(suites, d.tests(goSuite, p.dir, p)...)
		}
	}
	for _, p := range raceFlows {
		suites = append(suites, d.tests(raceSuite, p.dir+" flows", p)...)
	}
	for _, p := range sequential {
		suites = append(suites, d.tests(goSuite, p.dir+" sequential", p)...)
	}
	for _, pkg := range slices.Concat(sources, components) {
		if !slices.Contains(smokeRacePackages, pkg) {
			suites = append(suites, d.racePackage(strings.TrimPrefix(pkg, "./"))...)
		}
	}
	return append(suites, missingDetector()...), errors.Join(err, sequentialErr, slowErr, electionsErr)
}

// browserGroups returns a suite for each group of areas in frontend/e2e/run.mjs.
func browserGroups() (suites []suite) {
	for _, group := range []string{"dark-clustered", "light-clustered", "dark-standalone", "light-standalone"} {
		s := browser(group)
		s.name += " " + group
		s.elections = strings.HasSuffix(group, "-clustered")
		suites = append(suites, s)
	}
	return suites
}

// otherPlatforms lints and compiles what make lint omits. It only computes, so it yields to the tests.
func otherPlatforms() suite {
	return suite{
		name: "lint of all platforms", command: []string{"nice", "make", "--no-print-directory", "lint-platforms"}, plain: true,
		inputs: &inputs{packages: []string{"./..."}, binaries: []string{"."}, paths: []string{".golangci.yml", "build/golint.sh", "Makefile"}},
	}
}

// divider divides the tests of a package into suites, and omits those of the smoke set.
type divider struct {
	flags     []string
	elections selections // the tests that have elections or leases
}

// newSuite is goSuite or raceSuite.
type newSuite func(name string, flags []string, packages ...string) suite

// tests returns the suites for some tests of a package. Those with elections get their own.
func (d divider) tests(create newSuite, name string, p selection) (suites []suite) {
	var electing, others []string
	for _, test := range slices.DeleteFunc(slices.Clone(p.tests), smokeTests.has(p.dir)) {
		if "./"+p.dir == replicaPackage || d.elections.has(p.dir)(test) {
			electing = append(electing, test)
		} else {
			others = append(others, test)
		}
	}
	for _, s := range d.parts(create, name+" elections", selection{p.dir, electing}) {
		s.elections = true
		s.exclusive = "./"+p.dir == drillPackage
		suites = append(suites, s)
	}
	return append(suites, d.parts(create, name, selection{p.dir, others})...)
}

// parts returns suites of about equal size, with at most maxTests each.
func (d divider) parts(create newSuite, name string, p selection) (suites []suite) {
	count := (len(p.tests) + maxTests - 1) / maxTests
	for i := range count {
		tests := p.tests[i*len(p.tests)/count : (i+1)*len(p.tests)/count]
		part := name
		if count > 1 {
			part = fmt.Sprintf("%s %d/%d", name, i+1, count)
		}
		suites = append(suites, create(part, slices.Concat(d.flags, skipping(smokeTests.in(p.dir)), []string{only(tests...)}), "./"+p.dir))
	}
	return suites
}

// racePackage returns the suites that run a whole package under the race detector.
func (d divider) racePackage(dir string) []suite {
	d.flags = append(slices.Clone(d.flags), "-short")
	electing := d.elections.in(dir)
	others := raceSuite(dir, slices.Concat(d.flags, skipping(slices.Concat(electing, smokeTests.in(dir)))), "./"+dir)
	return append(d.tests(raceSuite, dir, selection{dir, electing}), others)
}

// skipping returns the flag that skips these tests and subtests, if there are any.
func skipping(tests []string) []string {
	if len(tests) == 0 {
		return nil
	}
	return []string{"-skip=" + exactly(tests)}
}

func isEndToEnd(dir string) bool { return slices.Contains(endToEnd, "./"+dir) }

// selections are tests in several packages.
type selections []selection

// in returns the tests of a package.
func (all selections) in(dir string) []string {
	for _, s := range all {
		if s.dir == dir {
			return s.tests
		}
	}
	return nil
}

func (all selections) has(dir string) func(test string) bool {
	return func(test string) bool { return slices.Contains(all.in(dir), test) }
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
