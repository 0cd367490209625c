package main

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestNamedTests(t *testing.T) {
	t.Parallel()
	testkit.Uses(t, "testdata")
	for name, c := range map[string]struct {
		tests  []string
		passes bool
		want   string
	}{
		"only the named subtest runs":      {[]string{"TestPasses", "TestBothFail/server"}, true, "2 passed, 0 failed"},
		"a wildcard selects subtests":      {[]string{"TestBothFail/*rver"}, true, "1 passed, 0 failed"},
		"a wildcard matches no subtest":    {[]string{"TestPasses/*"}, false, "sample TestPasses/* (it did not run"},
		"a missing server is a skip":       {[]string{"TestNoServer"}, true, "SKIPPED (no PostgreSQL here)"},
		"a test no longer exists":          {[]string{"TestPasses", "TestGone"}, false, "sample TestGone (it did not run"},
		"a subtest no longer exists":       {[]string{"TestServerFails/gone"}, false, "sample TestServerFails/gone (it did not run"},
		"a test has moved to another tier": {[]string{"TestLong"}, false, "sample TestLong (it did not run"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out strings.Builder
			r := newRunner(smokeTier, false)
			r.out, r.cache, r.require = &out, nil, false
			r.env = append(r.env, "SAMPLE_STATE="+t.TempDir(), testkit.RequireVariable+"=")
			passed := r.run(t.Context(), "smoke", []suite{namedSuite(selection{"testdata/sample", c.tests}, nil)})
			if passed != c.passes || !strings.Contains(out.String(), c.want) {
				t.Errorf("passed is %t, want %t and %q:\n%s", passed, c.passes, c.want, &out)
			}
		})
	}
}

// The integration tier runs the other subtests of a test that is partly in the smoke set.
func TestSkippingOmitsOnlyTheNamedTests(t *testing.T) {
	t.Parallel()
	testkit.Uses(t, "testdata")
	flags := append(skipping([]string{"TestServerFails/server", "TestUnit"}), only("TestServerFails", "TestUnit", "TestPasses"))
	s := goSuite("sample", flags, "./testdata/sample")
	all, err := (&runner{out: &strings.Builder{}, env: []string{"SAMPLE_STATE=" + t.TempDir()}}).execute(t.Context(), s, s.command)
	got := all.notRun([]string{"TestPasses", "TestServerFails/embedded", "TestServerFails/server", "TestUnit"})
	if want := []string{"TestServerFails/server", "TestUnit"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q did not run (%v), want %q", got, err, want)
	}
}

func TestIntegrationOmitsTheSmokeSet(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"odb/sqldb/a.go": "var done chan int", "odb/sqldb/a_test.go": "package p; func TestServers() { testkit.Sequential(t) }",
		"odb/replica/a.go": "var done chan int", "odb/replica/a_test.go": "package p; func TestLarge() { testkit.Sequential(t) }",
	}
	databases := planned(t, "./odb/sqldb", files)
	if len(databases) != 2 || !slices.Contains(databases[0].command, skipping([]string{"TestServers/postgres"})[0]) {
		t.Errorf("got %v, want two suites that skip PostgreSQL", databases)
	}
	replica := planned(t, replicaPackage, files)
	if len(replica) != 1 || !slices.Contains(replica[0].command, only("TestLarge")) || !replica[0].elections {
		t.Errorf("got %v, want only the test that the smoke set's -short skips", replica)
	}
}
