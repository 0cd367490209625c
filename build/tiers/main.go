// Command tiers runs one test tier and reports its result:
//
//	go run ./build/tiers unit|integration|chaos|bench [PATTERN]
//
// PATTERN is a regular expression that selects suites by name. The Makefile installs and builds
// what a tier needs and then calls this command from the repository root. docs/testing.md describes the tiers.
package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"syscall"

	"signalbox.internal/build/testkit"
)

func main() {
	passed, err := run(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "tiers:", err)
	}
	if !passed {
		os.Exit(1)
	}
}

func run(args []string) (passed bool, err error) {
	if len(args) < 1 || len(args) > 2 {
		return false, errUsage
	}
	tier := testkit.Tier(args[0])
	seed, err := chooseSeed(tier, os.Getenv(testkit.SeedVariable))
	if err != nil {
		return false, err
	}
	suites, err := plan(tier, seed)
	if err == nil && len(args) == 2 {
		suites, err = matching(suites, args[1])
	}
	if err != nil {
		return false, err
	}
	r := &runner{
		out:   os.Stdout,
		env:   []string{testkit.TierVariable + "=" + string(tier), testkit.SeedVariable + "=" + seed},
		rerun: tier == testkit.Integration,
		// These tiers log their measurements.
		verbose: tier == testkit.Chaos || tier == testkit.Bench,
	}
	if tier != testkit.Bench {
		r.parallel = 2             // one suite computes while another waits
		if tier == testkit.Chaos { // most of its suites wait for timeouts and leases
			r.parallel, r.spare = 3*runtime.GOMAXPROCS(0), hasSpareCPU
		}
		if dir := memoryTempDir(); dir != "" {
			defer func() { _ = os.RemoveAll(dir) }()
			r.env = append(r.env, "TMPDIR="+dir)
		}
	}
	if ci, _ := strconv.ParseBool(os.Getenv("CI")); ci || os.Getenv(testkit.RequireVariable) == "1" {
		r.require = true
		r.env = append(r.env, testkit.RequireVariable+"=1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	fmt.Printf("==> %s tier, %s=%s\n", tier, testkit.SeedVariable, seed)
	return r.run(ctx, string(tier), suites), ctx.Err()
}

// chooseSeed returns the override if there is one, else a random seed for the chaos tier
// and the default for the others.
func chooseSeed(tier testkit.Tier, override string) (string, error) {
	switch {
	case override != "":
		if _, err := strconv.ParseUint(override, 10, 63); err != nil {
			return "", fmt.Errorf("%s must be a non-negative integer, not %q", testkit.SeedVariable, override)
		}
		return override, nil
	case tier == testkit.Chaos:
		return strconv.Itoa(rand.IntN(1 << 30)), nil
	default:
		return strconv.Itoa(testkit.DefaultSeed), nil
	}
}
