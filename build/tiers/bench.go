package main

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
)

// longWindows are the tests, by package, that take minutes to measure bytes written, memory or a
// process's CPU time. Other load hardly changes those, so their packages run at the same time.
var longWindows = map[string][]string{
	"node/tests":           {"TestWearOfReadings"},
	"node/tests/protocols": {"TestDrainingAWeekOfReadings", "TestWearOfBufferedMQTT", "TestWearOfBufferedReadings", "TestWearOfDefaultBuffers"},
	"node/tests/services":  {"TestWaitingRuns"},
}

// notBenchmarks are functional tests of other tiers, by package, that only share a helper with a benchmark.
var notBenchmarks = map[string][]string{
	"build/testkit": {"TestTiers", "TestVerdicts"},
	"node/nodetest": {"TestBadLinks", "TestFleetOnLoopback", "TestNodesGoUnderLoad", "TestWakeUpIn1970"},
	"node/upgrade":  {"TestSingleNodeRestartsWithoutDowntime", "TestStateDuringUpgrade"},
}

// bench returns the suites of the bench tier. The Go benchmarks come last, because they have no targets.
func bench(root fs.FS) ([]suite, error) {
	measuring := func(name string, tests []string, packages ...string) suite {
		s := goSuite(name, []string{"-parallel=1", "-timeout=60m", packagesAtOnce(len(packages) - 1), only(tests...)}, packages...)
		s.logsBounds = true
		return s
	}
	found, err := findTests(root, "testkit.Within", "testkit.Report", "testkit.Bench")
	suites := []suite{groups()}
	for _, p := range found {
		for _, test := range slices.Concat(longWindows[p.dir], notBenchmarks[p.dir]) {
			i := slices.Index(p.tests, test)
			if i < 0 {
				return nil, fmt.Errorf("build/tiers/bench.go lists %s, but the bench tier has no such test in %s", test, p.dir)
			}
			p.tests = slices.Delete(p.tests, i, i+1)
		}
		if len(p.tests) > 0 {
			suites = append(suites, measuring(p.dir, p.tests, "./"+p.dir))
		}
	}
	var tests, packages []string
	for _, dir := range slices.Sorted(maps.Keys(longWindows)) {
		tests, packages = append(tests, longWindows[dir]...), append(packages, "./"+dir)
	}
	return append(suites,
		measuring("disk writes and backlogs", tests, packages...),
		vitest(),
		browser("clusters", "charts", "flow", "local", "home", "reviewbench", "full"),
		suite{
			name: "Go benchmarks", command: []string{"make", "--no-print-directory", "bench-go"}, plain: true,
			inputs: &inputs{packages: []string{"./..."}},
		},
	), err
}

// groups runs build/bench, which prints each of its groups as a test.
func groups() suite {
	base := []string{"go", "tool", "test2json", "-t", "-p", "build/bench", "go", "run", "./build/bench"}
	return suite{
		name: "build/bench", command: base, logsBounds: true,
		alone:  func(_, group string) []string { return append(slices.Clone(base), "-only", group) },
		inputs: &inputs{packages: []string{"./build/bench", "./node/tests/bench"}, binaries: []string{"./node/cmd/signalbox"}},
	}
}
