package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"signalbox.internal/build/testkit"
)

const (
	slowestShown    = 30 // how many tests a tier's report lists
	unitTestSeconds = 10 // a unit test that takes longer is reported, but passes
)

// printTiming prints a command's wall time, and its CPU time with that of the processes that it waited for.
func printTiming(out io.Writer, name string, wall time.Duration, exit *os.ProcessState) {
	fmt.Fprintf(out, "time  %s: %s, CPU %s\n", name, wall.Round(time.Second), (exit.UserTime() + exit.SystemTime()).Round(time.Second))
}

// printSlowest lists the slowest tests that ran, and in the unit tier every test above unitTestSeconds.
func (all results) printSlowest(out io.Writer, tier string) {
	tests := slices.DeleteFunc(slices.Clone(all), func(r *result) bool { return r.test == "" || r.isSubtest() || r.cached || r.seconds < 1 })
	slices.SortStableFunc(tests, func(a, b *result) int { return cmp.Compare(b.seconds, a.seconds) })
	for i, r := range tests {
		switch {
		case tier == string(testkit.Unit) && r.seconds > unitTestSeconds:
			fmt.Fprintf(out, "SLOW  %s (%.1fs; a unit test should take at most %ds)\n", r.name(), r.seconds, unitTestSeconds)
		case i < slowestShown:
			fmt.Fprintf(out, "slow  %s (%.1fs)\n", r.name(), r.seconds)
		}
	}
}
