package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

// slowestShown is how many tests the timing of a suite lists.
const slowestShown = 20

// printTiming prints a command's wall time, its CPU time with that of the processes that it waited
// for, and its slowest tests.
func printTiming(out io.Writer, name string, wall time.Duration, exit *os.ProcessState, all results) {
	fmt.Fprintf(out, "time  %s: %s, CPU %s\n", name, wall.Round(time.Second), (exit.UserTime() + exit.SystemTime()).Round(time.Second))
	tests := slices.DeleteFunc(slices.Clone(all), func(r *result) bool { return r.test == "" || r.isSubtest() || r.cached || r.seconds < 1 })
	slices.SortStableFunc(tests, func(a, b *result) int { return cmp.Compare(b.seconds, a.seconds) })
	for _, r := range tests[:min(len(tests), slowestShown)] {
		fmt.Fprintf(out, "slow  %s (%.1fs)\n", r.name(), r.seconds)
	}
}
