package main

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"signalbox.internal/build/testkit"
)

// sample runs tests of testdata/sample with the real go command.
func sample(tests ...string) suite {
	return goSuite("sample", []string{only(tests...)}, "./testdata/sample")
}

func TestRunner(t *testing.T) {
	t.Parallel()
	testkit.Uses(t, "testdata")
	for name, c := range map[string]struct {
		suite          suite
		rerun, require bool
		verbose        bool
		passes         bool
		want, not      []string
	}{
		"a flaky test passes with its first output": {
			suite: sample("TestPasses", "TestFlaky", "TestNoServer", "TestLong"), rerun: true, passes: true,
			want: []string{
				"FLAKY   build/tiers/testdata/sample TestFlaky", "wrong the first time", "SKIPPED (no PostgreSQL here)",
				"1 tests and subtests belong to other tiers", "tier: 2 passed, 0 failed, 1 skipped\n",
			},
			not: []string{"output of a passing test"},
		},
		"only failures with an external program are rerun": {
			suite: sample("TestUnit", "TestServerFails", "TestBothFail"), rerun: true,
			want: []string{
				"TestUnit (not rerun: it uses no external server", "TestBothFail (not rerun: it uses no external server",
				"FLAKY   build/tiers/testdata/sample TestServerFails", "1 passed, 2 failed",
			},
		},
		"measurements are printed": {
			suite: sample("TestPasses"), verbose: true, passes: true, want: []string{"output of a passing test"},
		},
		"other tiers never rerun, and CI requires servers": {
			suite: sample("TestFlaky", "TestNoServer"), require: true,
			want: []string{"FAILED  build/tiers/testdata/sample TestFlaky\n", "missing prerequisite: no PostgreSQL here", "0 passed, 2 failed"},
			not:  []string{"==> rerun"},
		},
		"lost data and panics are final": {
			suite: sample("TestAlwaysFails", "TestLedger", "TestChildPanics"), rerun: true,
			want: []string{
				"TestAlwaysFails (the rerun did not pass either)", "TestLedger (not rerun: it checks for lost or duplicated data)", "a write was lost",
				"TestChildPanics (not rerun: panic)", "0 passed, 3 failed",
			},
		},
		"a data race is final for its package": {
			suite: sample("TestRace", "TestFlaky"), rerun: true,
			want: []string{"TestRace (not rerun: data race)", "TestFlaky (not rerun: data race)"},
		},
		"packages that do not finish": {
			suite: goSuite("aborted", nil, "./testdata/crash", "./testdata/broken", "./testdata/leak"), rerun: true,
			want: []string{
				"TestFails (not rerun: the test binary did not finish)", "FAILED  build/tiers/testdata/crash TestExits", "cannot use \"text\"",
				"FAILED  build/tiers/testdata/broken (", "FAILED  build/tiers/testdata/leak (", "a goroutine leaked",
			},
			not: []string{"==> rerun"},
		},
		"an unavailable suite is listed": {
			suite: suite{name: "UI", missing: "missing: nodejs"}, passes: true, want: []string{"SKIPPED (missing: nodejs)\n        UI\n"},
		},
		"an unavailable suite fails in CI": {
			suite: suite{name: "UI", missing: "missing: nodejs"}, require: true, want: []string{"FAILED  UI (missing: nodejs)"},
		},
		"a command that fails without events": {
			suite: suite{name: "odd", command: []string{"go", "tool", "no-such-tool"}}, want: []string{"FAILED  odd (exit status"},
		},
		"a command that reports no tests": {
			suite: suite{name: "odd", command: []string{"go", "version"}}, want: []string{"FAILED  odd (it reported no tests)"},
		},
		"a plain command is one test": {
			suite: suite{name: "plain", command: []string{"go", "version"}, plain: true}, passes: true, want: []string{"go version", "1 passed, 0 failed"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out strings.Builder
			r := &runner{out: &out, rerun: c.rerun, require: c.require, verbose: c.verbose, env: []string{
				"SAMPLE_STATE=" + t.TempDir(), testkit.TierVariable + "=integration", testkit.RequireVariable + "=" + map[bool]string{true: "1"}[c.require],
			}}
			if passed := r.run(t.Context(), "tier", []suite{c.suite}); passed != c.passes {
				t.Errorf("the tier passed: %t, want %t", passed, c.passes)
			}
			for _, want := range c.want {
				if !strings.Contains(out.String(), want) {
					t.Errorf("the output lacks %q", want)
				}
			}
			for _, not := range c.not {
				if strings.Contains(out.String(), not) {
					t.Errorf("the output contains %q", not)
				}
			}
			if t.Failed() {
				t.Log(out.String())
			}
		})
	}
}

func TestFindTests(t *testing.T) {
	t.Parallel()
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte("package p\n" + text)} }
	found, err := findTests(fstest.MapFS{
		"a/one_test.go": file(`func TestDirect() { testkit.Within() }
			func TestMethod() { rig.measure() }
			func TestTable() { for range cases {} }
			func TestOther() { other.Within(); testkit.Seed() }`),
		"a/two_test.go":        file(`func (r) measure() { bound() }; func bound() { testkit.In(testkit.Bench) }; var cases = []func(){bound}`),
		"a/alias_test.go":      file(`import k "m/build/testkit"; func TestAlias() { k.Within() }`),
		"a/testdata/x_test.go": file(`func TestSample() { testkit.Within() }`),
		"b/one_test.go":        file(`func TestSameName() { bound() }; func bound() {}`),
	}, "testkit.Within", "testkit.Bench")
	if want := []string{"TestAlias", "TestDirect", "TestMethod", "TestTable"}; err != nil || len(found) != 1 || found[0].dir != "a" || !slices.Equal(found[0].tests, want) {
		t.Errorf("found %v, %v; want %v in a", found, err, want)
	}
}

func TestChooseSeed(t *testing.T) {
	t.Parallel()
	if seed, err := chooseSeed(testkit.Integration, ""); seed != "1" || err != nil {
		t.Errorf("the default seed is %q, %v", seed, err)
	}
	if seed, err := chooseSeed(testkit.Chaos, "42"); seed != "42" || err != nil {
		t.Errorf("the override gives %q, %v", seed, err)
	}
	if _, err := chooseSeed(testkit.Unit, "-1"); err == nil {
		t.Error("a negative seed was accepted")
	}
	seeds := map[string]bool{}
	for range 5 {
		seed, _ := chooseSeed(testkit.Chaos, "")
		seeds[seed] = true
	}
	if len(seeds) == 1 {
		t.Errorf("chaos always uses the seed %v", seeds)
	}
}
