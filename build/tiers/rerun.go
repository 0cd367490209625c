package main

import (
	"slices"
	"strings"

	"signalbox.internal/build/testkit"
)

// rerunVeto says why a failed test must not be rerun, or returns "".
func (all results) rerunVeto(test *result) string {
	output := all.failureOutput(test)
	if strings.Contains(output, testkit.NoRerunMarker) {
		return "it checks for lost or duplicated data"
	}
	aborted := false
	for _, r := range all {
		if r.pkg != test.pkg {
			continue
		}
		// The race detector's report can appear in the output of any test that runs in parallel.
		if r.logged("WARNING: DATA RACE") {
			return "data race"
		}
		aborted = aborted || r.test == "" && all.aborted(r)
	}
	switch {
	case strings.Contains(output, "panic: "), strings.Contains(output, "fatal error: "):
		return "panic"
	case test.hadError:
		return "it also reported an error"
	case aborted:
		return "the test binary did not finish"
	}
	return ""
}

// allowsRerun reports whether a failed test, or else each of its failed subtests, called
// [testkit.AllowRerun]. A subtest on SQLite thus gains nothing from a sibling on PostgreSQL.
func (all results) allowsRerun(test *result) bool {
	covered := func(r *result) bool {
		return slices.ContainsFunc(all, func(outer *result) bool {
			return (outer == r || outer.contains(r)) && outer.logged(testkit.RerunMarker)
		})
	}
	for _, r := range all {
		if !r.failed() || r != test && !test.contains(r) {
			continue
		}
		innermost := !slices.ContainsFunc(all, func(sub *result) bool { return sub.failed() && r.contains(sub) })
		if innermost && !covered(r) {
			return false
		}
	}
	return true
}
