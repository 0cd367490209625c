// Command tiers runs one test tier and reports its result:
//
//	go run ./build/tiers unit|smoke|integration|chaos|bench [PATTERN]
//
// PATTERN is a regular expression that selects suites by name. The Makefile installs and builds
// what a tier needs and then calls this command from the repository root. docs/development/testing.md describes the tiers.
package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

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
	pattern := strings.Join(args[1:], "")
	ci, _ := strconv.ParseBool(os.Getenv("CI"))
	r := newRunner(tier, ci)
	override := os.Getenv(testkit.SeedVariable)
	seed, err := chooseSeed(tier, override)
	resumes := tier == testkit.Chaos && r.cache != nil && override == ""
	if resumes {
		seed, err = r.cache.resumeSeed(seed)
	}
	if err != nil {
		return false, err
	}
	r.env = append(r.env, testkit.SeedVariable+"="+seed)
	goCache := tier == testkit.Unit && !ci && override == ""
	suites, err := plan(tier, seed, goCache)
	if err == nil {
		suites, err = matching(suites, pattern)
	}
	if err != nil {
		return false, err
	}
	if tier != testkit.Bench {
		if dir, remove := memoryTempDir(); dir != "" {
			defer remove()
			r.env = append(r.env, "TMPDIR="+dir)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	fmt.Printf("==> %s tier, %s=%s\n", tier, testkit.SeedVariable, seed)
	began := time.Now()
	passed = r.run(ctx, string(tier), suites)
	if goCache {
		if err := discardIfEdited(ctx, began); err != nil {
			return false, err
		}
	}
	if passed && resumes && pattern == "" {
		return true, r.cache.finish()
	}
	return passed, ctx.Err()
}

// newRunner returns the runner of a tier. In CI it reuses no results.
func newRunner(tier testkit.Tier, ci bool) *runner {
	tests := tier
	if tier == smokeTier {
		tests = testkit.Integration
	}
	r := &runner{
		out:   os.Stdout,
		env:   []string{testkit.TierVariable + "=" + string(tests)},
		rerun: tests == testkit.Integration,
		// These tiers log their measurements.
		verbose: tier == testkit.Chaos || tier == testkit.Bench,
		spare:   hasSpareCPU,
	}
	cores := runtime.GOMAXPROCS(0)
	switch tests {
	case testkit.Bench: // one suite at a time
	case testkit.Chaos: // most of its suites wait for timeouts and leases
		r.most = 3 * cores
	case testkit.Integration:
		r.parallel, r.most = max(2, cores), 3*cores
	default:
		r.parallel = 2 // the Go tests and those of the UI
	}
	if ci || os.Getenv(testkit.RequireVariable) == "1" {
		r.require = true
		r.env = append(r.env, testkit.RequireVariable+"=1")
	}
	if !ci {
		r.cache = newSuiteCache(".", tier, os.Environ())
	}
	return r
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
