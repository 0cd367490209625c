package main

import (
	"context"
	"io"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
)

// script is a suite that runs shell commands in dir.
func script(dir, commands string) suite {
	return suite{name: commands, plain: true, command: []string{"sh", "-ec", `cd "$0"; ` + commands, filepath.ToSlash(dir)}}
}

func TestSuitesShareOnlySpareCPU(t *testing.T) {
	t.Parallel()
	const (
		needsSecond = "until [ -e second ]; do sleep 0.01; done"
		alone       = "mkdir running; sleep 0.2; rmdir running" // long enough for another suite to start
	)
	for name, c := range map[string]struct {
		spare     bool
		scripts   []string
		exclusive int // index, or -1
	}{
		"idle":      {true, []string{needsSecond, "touch second"}, -1},
		"busy":      {false, []string{alone, alone}, -1},
		"exclusive": {true, []string{alone, alone}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
			defer cancel()
			dir, suites := t.TempDir(), make([]suite, len(c.scripts))
			for i, commands := range c.scripts {
				suites[i] = script(dir, commands)
				suites[i].exclusive = i == c.exclusive
			}
			r := &runner{out: io.Discard, most: 3, spare: func(context.Context) bool { return c.spare }}
			if !r.run(ctx, "chaos", suites) || r.report.passed != len(suites) {
				t.Errorf("%d passed; failed: %v", r.report.passed, r.report.failed)
			}
		})
	}
}

// The first suite with elections waits for a suite without, which waits for the second.
func TestSuitesWithElectionsTakeTurns(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	dir := t.TempDir()
	suites := []suite{
		script(dir, "mkdir electing; until [ -e other ]; do sleep 0.01; done; sleep 0.2; rmdir electing"),
		script(dir, "mkdir electing; touch second"),
		script(dir, "touch other; until [ -e second ]; do sleep 0.01; done"),
	}
	suites[0].elections, suites[1].elections = true, true
	r := &runner{out: io.Discard, parallel: 3}
	if !r.run(ctx, "integration", suites) || r.report.passed != len(suites) {
		t.Errorf("%d passed; failed: %v", r.report.passed, r.report.failed)
	}
}
