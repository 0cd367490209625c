//go:build unix

package tests_test

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// cpuTime is what the process has used of the processors: a busy machine makes
// everything slower, but not this.
func cpuTime(tb testing.TB) time.Duration {
	tb.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// channels returns the documents of n channels, in pieces of at most 5,000.
func channels(n int) []projectapi.Document {
	var docs []projectapi.Document
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "---\nkind: channel\nname: ch-%05d\nspec: {method: POST, path: /ch/%05d, service: signalbox.echo, description: \"channel number %d\"}\n", i, i, i)
		if i%5000 == 4999 || i == n-1 {
			docs = append(docs, projectapi.Document{Name: fmt.Sprintf("%d.yaml", len(docs)), Text: b.String()})
			b.Reset()
		}
	}
	return docs
}

// grown is what a number of definitions cost, in time of the processors.
type grown struct{ apply, restart, check time.Duration }

func grow(tb testing.TB, n int) grown {
	tb.Helper()
	var g grown
	node := nodetest.Start(tb, nodetest.Options{})
	step := func(what string, to *time.Duration, do func() error) {
		begun := cpuTime(tb)
		if err := do(); err != nil {
			tb.Fatalf("%s with %d definitions: %v", what, n, err)
		}
		*to = cpuTime(tb) - begun
	}
	step("apply", &g.apply, func() error {
		done, err := node.API.Call(tb.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channels(n)}))
		if err == nil && (len(done.Changes) != n || !done.Running) {
			err = fmt.Errorf("%d changes, running %t", len(done.Changes), done.Running)
		}
		return err
	})
	step("check", &g.check, func() error {
		report, err := node.API.Call(tb.Context(), placementapi.CheckODB, wire.None{})
		if err == nil && report.Worst() == odb.FindingFault {
			err = fmt.Errorf("the check found %+v", report.Findings)
		}
		return err
	})
	step("restart", &g.restart, func() error {
		if err := node.Stop(); err != nil {
			return err
		}
		node = nodetest.Start(tb, nodetest.Options{Dir: node.Dir})
		return nil
	})
	if err := node.Stop(); err != nil { // its CPU time would count in the next round
		tb.Fatal(err)
	}
	return g
}

// Ten times the definitions cost about ten times the work; something quadratic
// would show at this size already.
func TestGrowthOfDefinitions(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	costs := map[int]map[string][]time.Duration{300: {}, 3000: {}}
	for _, n := range slices.Repeat([]int{300, 3000}, 3) {
		g := grow(t, n)
		for what, cost := range map[string]time.Duration{"apply": g.apply, "check": g.check, "restart": g.restart} {
			costs[n][what] = append(costs[n][what], cost)
		}
	}
	for _, what := range []string{"apply", "check", "restart"} {
		cost := testkit.Median(costs[3000][what])
		baseline := max(testkit.Median(costs[300][what]), 50*time.Millisecond) // short times are inexact
		testkit.Report(t, testkit.Took(what+" with 3,000 definitions, CPU time", cost).Against("300 (50 ms or more)", baseline.Seconds()).AtMost(25).Target(12))
	}
}

// The figures of node/DESIGN.md, for growth and profiles.
func BenchmarkDefinitions(b *testing.B) {
	for _, n := range []int{5_000, 50_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				g := grow(b, n)
				b.ReportMetric(g.apply.Seconds(), "apply-s")
				b.ReportMetric(g.check.Seconds(), "check-s")
				b.ReportMetric(g.restart.Seconds(), "restart-s")
			}
		})
	}
}
