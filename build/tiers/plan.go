package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/build/testkit"
)

var errUsage = errors.New("usage: tiers unit|smoke|integration|chaos|bench [regular expression for the names of suites]")

// suite is a command that prints the events of `go test -json`.
type suite struct {
	name    string
	command []string
	env     []string
	missing string                          // why it cannot run on this machine; empty if it can
	plain   bool                            // it prints text, and its exit status is one test
	browser bool                            // all its tests use a browser, which allows a rerun
	alone   func(pkg, test string) []string // the command that reruns one test
	inputs  *inputs                         // what its result depends on; nil if it always runs

	expected []string // the tests and subtests that must run

	exclusive  bool // no other suite may run at the same time
	elections  bool // it has elections or leases, so no other such suite may run at the same time
	logsBounds bool // its tests only log a violated bound; see testkit.LogBoundsVariable
}

// race instruments everything except third-party code that only computes and is up to 30
// times slower under the detector: QuickJS, SQLite and passphrase hashing.
// Only the last -gcflags that matches a package applies, so each repeats the one in build/env.sh.
var race = []string{
	"-race",
	"-gcflags=modernc.org/...=-race=false -dwarf=false",
	"-gcflags=github.com/ncruces/go-sqlite3-wasm/...=-race=false -dwarf=false",
	"-gcflags=golang.org/x/crypto/...=-race=false -dwarf=false",
}

// slowest are started first, so that no core idles at the end.
var slowest = []string{"./node/cli", "./node/tests", "./odb/sqldb", replicaPackage, "./node/nodetest", drillPackage, componentNodeTests}

// plan returns the suites of a tier. With goCache, the unit tier uses Go's test cache.
func plan(tier testkit.Tier, seed string, goCache bool) ([]suite, error) {
	shuffle := "-shuffle=" + seed
	switch tier {
	case testkit.Unit:
		return []suite{unitSuite(shuffle, goCache, append(slices.Clone(slowest), "./...")), vitest()}, nil
	case smokeTier:
		return smoke([]string{shuffle, "-timeout=15m"}), nil
	case testkit.Integration:
		return integration(os.DirFS("."), []string{shuffle, "-timeout=30m"})
	case testkit.Chaos:
		return chaos([]string{shuffle, "-timeout=1h"})
	case testkit.Bench:
		return bench(os.DirFS("."))
	default:
		return nil, errUsage
	}
}

// unitSuite runs Go tests either in random order or through Go's test cache, which excludes shuffling.
func unitSuite(shuffle string, goCache bool, packages []string) suite {
	s := goSuite("Go tests", []string{shuffle, packagesAtOnce(1), "-timeout=20m"}, packages...)
	s.inputs = nil // Go's cache is more precise
	if goCache {
		s.command = slices.DeleteFunc(s.command, func(arg string) bool { return arg == shuffle || arg == uncached })
	}
	return s
}

// packagesAtOnce returns the flag that tests as many packages at once as there are cores, and
// some more for tests that wait.
func packagesAtOnce(more int) string { return fmt.Sprint("-p=", runtime.GOMAXPROCS(0)+more) }

// matching returns the suites whose names match a regular expression.
func matching(suites []suite, pattern string) ([]suite, error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("select suites: %w", err)
	}
	var names []string
	var selected []suite
	for _, s := range suites {
		names = append(names, s.name)
		if wanted.MatchString(s.name) {
			selected = append(selected, s)
		}
	}
	if len(selected) == 0 {
		return nil, fmt.Errorf("no suite matches %q; the suites are:\n  %s", pattern, strings.Join(names, "\n  "))
	}
	return selected, nil
}

// uncached is the flag that bypasses Go's test cache.
const uncached = "-count=1"

func goSuite(name string, flags []string, packages ...string) suite {
	base := slices.Concat([]string{"go", "test", "-json", uncached, "-vet=off", "-ldflags=-s -w"}, flags)
	return suite{
		name: name, command: slices.Concat(base, packages), env: []string{"CGO_ENABLED=0"},
		alone:  func(pkg, test string) []string { return slices.Concat(base, []string{only(test), pkg}) },
		inputs: &inputs{packages: packages},
	}
}

// only returns the flag that selects these tests and subtests.
func only(tests ...string) string { return "-run=" + exactly(tests) }

// exactly returns a pattern for -run or -skip that matches only these tests and subtests. A "*" matches any text.
func exactly(names []string) string {
	var tests, alternatives []string
	for _, name := range names {
		quoted := namePattern(name)
		if name == topLevel(name) {
			tests = append(tests, quoted)
		} else {
			alternatives = append(alternatives, "^"+strings.ReplaceAll(quoted, "/", "$/^")+"$")
		}
	}
	return strings.Join(append(alternatives, "^("+strings.Join(tests, "|")+")$"), "|")
}

// namePattern returns a regular expression for a test's name. It has no slash within a level, because -run splits there.
func namePattern(name string) string { return strings.ReplaceAll(regexp.QuoteMeta(name), `\*`, ".+") }

// topLevel returns the test that a subtest belongs to.
func topLevel(name string) string {
	test, _, _ := strings.Cut(name, "/")
	return test
}

// gccAbsent says why the race detector cannot be used, or returns "".
var gccAbsent = sync.OnceValue(func() string { return absent("gcc") })

// raceSuite runs tests under the race detector, or without it where there is no C compiler.
func raceSuite(name string, flags []string, packages ...string) suite {
	if gccAbsent() != "" {
		return goSuite(name, flags, packages...)
	}
	s := goSuite(name+" (race detector)", slices.Concat(race, flags), packages...)
	s.env = []string{
		"CGO_ENABLED=1",
		"GORACE=atexit_sleep_ms=0", // by default it waits a second per process
		// Uninstrumented packages would allocate past the detector, which then reports reused memory as a race.
		"GOEXPERIMENT=nosizespecializedmalloc",
	}
	return s
}

// missingDetector returns a suite that reports that raceSuite cannot use the detector, or none if it can.
func missingDetector() []suite {
	if gccAbsent() == "" {
		return nil
	}
	return []suite{{name: "race detector", missing: gccAbsent()}}
}

func vitest() suite {
	return suite{
		name: "UI unit tests", command: []string{"build/ui.sh", "test", "--json"}, missing: absent("nodejs", "npm"),
		inputs: &inputs{ui: true, paths: []string{"build/ui.sh"}},
	}
}

// browser drives the UI in Chromium, through these areas or groups of frontend/e2e/run.mjs.
func browser(areas ...string) suite {
	base := []string{"build/ui.sh", "e2e", "--short", "--json"}
	s := suite{
		name: "UI in Chromium", command: slices.Concat(base, areas), missing: absent("nodejs", "npm", "chromium", "iproute2"),
		browser: true, alone: func(_, area string) []string { return append(slices.Clone(base), area) },
		inputs: &inputs{
			ui: true, e2e: true, binaries: []string{"./node/cmd/signalbox", "./app/console"},
			paths: []string{"build/ui.sh", "build/ownnet/", "build/testservers/"},
		},
	}
	if s.missing == "" {
		if out, err := exec.Command("build/ownnet/ownnet.sh", "true").CombinedOutput(); err != nil { //nolint:noctx // returns at once
			s.missing = fmt.Sprintf("cannot create a network namespace: %v: %s", err, strings.TrimSpace(string(out)))
		}
	}
	return s
}

// absent says which of these Debian packages, or their equivalents, are not installed.
func absent(packages ...string) string {
	out, err := exec.Command("build/setup.sh", append([]string{"--check"}, packages...)...).CombinedOutput() //nolint:noctx // returns at once
	if err == nil {
		return ""
	}
	if len(out) == 0 {
		return err.Error()
	}
	return strings.TrimSpace(string(out))
}
