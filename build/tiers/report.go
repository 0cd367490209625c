package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"time"
)

// entry is a failed, flaky or noisy test.
type entry struct{ name, note, output string }

// report is the outcome of a tier. Subtests count only when they are skipped.
type report struct {
	passed        int
	cached        int                 // of those that passed
	elsewhere     int                 // skipped because they belong to another tier
	skipped       map[string][]string // names by reason
	failed, flaky []entry
	noisy         []entry // benchmarks that passed when they were repeated
	rows          []row
	results       results // of all suites, without reruns
}

func (r *report) pass(cached bool) {
	r.passed++
	if cached {
		r.cached++
	}
}

func (r *report) fail(name, note, output string) {
	r.failed = append(r.failed, entry{name, note, output})
}

func (r *report) skip(name, reason string) {
	if r.skipped == nil {
		r.skipped = map[string][]string{}
	}
	r.skipped[reason] = append(r.skipped[reason], name)
}

// print writes the slowest tests, the output of flaky and failed tests, their names, and the counts.
func (r *report) print(out io.Writer, tier string, took time.Duration) {
	r.results.printSlowest(out, tier)
	for _, e := range r.flaky {
		fmt.Fprintf(out, "\n=== FLAKY %s, output of the first run:\n%s", e.name, e.output)
	}
	for _, e := range r.noisy {
		fmt.Fprintf(out, "\n=== NOISY %s, output of the first run:\n%s", e.name, e.output)
	}
	for _, e := range r.failed {
		if e.output != "" {
			fmt.Fprintf(out, "\n=== FAILED %s:\n%s", e.name, e.output)
		}
	}
	fmt.Fprintf(out, "\n==> %s tier finished in %s; %d tests and subtests belong to other tiers\n", tier, took.Round(time.Second), r.elsewhere)
	skipped := 0
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		fmt.Fprintf(out, "SKIPPED (%s)\n", reason)
		for _, name := range r.skipped[reason] {
			fmt.Fprintf(out, "        %s\n", name)
			skipped++
		}
	}
	for _, e := range r.flaky {
		fmt.Fprintf(out, "FLAKY   %s (passed on the rerun; this is a defect of the test or the product)\n", e.name)
	}
	for _, e := range r.noisy {
		fmt.Fprintf(out, "NOISY   %s (%s)\n", e.name, e.note)
	}
	for _, e := range r.failed {
		if e.note != "" {
			e.note = " (" + e.note + ")"
		}
		fmt.Fprintf(out, "FAILED  %s%s\n", e.name, e.note)
	}
	if r.cached > 0 {
		fmt.Fprintf(out, "CACHED  %d of the passed tests (their inputs are unchanged; FRESH=1 runs them again)\n", r.cached)
	}
	fmt.Fprintf(out, "%s: %d passed, %d failed, %d skipped\n", tier, r.passed+len(r.flaky)+len(r.noisy), len(r.failed), skipped)
}
