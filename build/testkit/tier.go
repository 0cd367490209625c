package testkit

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"testing"
)

// Tier is a group of tests with its own make target, requirements and time budget.
type Tier string

// The tiers. Each runs the tests of Unit; Chaos and Bench also run those of Integration.
const (
	Unit        Tier = "unit"        // make test, and plain go test
	Integration Tier = "integration" // make test-smoke and make test-integration
	Chaos       Tier = "chaos"       // make chaos
	Bench       Tier = "bench"       // make bench
)

// Environment variables that build/tiers sets.
const (
	TierVariable    = "SIGNALBOX_TEST_TIER"
	RequireVariable = "SIGNALBOX_TEST_REQUIRE" // 1: a missing prerequisite fails the test
	// LogBoundsVariable is 1 if build/tiers fails violated bounds itself, so that it can distinguish them from errors.
	LogBoundsVariable = "SIGNALBOX_TEST_LOG_BOUNDS"
)

// Markers in test output that build/tiers recognises.
const (
	OtherTierMarker = "runs in another tier: "
	MissingMarker   = "NOT TESTED: "
	NoRerunMarker   = "data integrity test: a failure is never rerun"
	RerunMarker     = "a failure may be rerun: the test uses "
)

// In reports whether one of the tiers is running.
func In(tiers ...Tier) bool {
	return slices.Contains(tiers, cmp.Or(Tier(os.Getenv(TierVariable)), Unit))
}

// Needs skips the test unless the running tier includes the given one.
func Needs(tb testing.TB, tier Tier) {
	tb.Helper()
	if !In(Unit, Integration, Chaos, Bench) {
		tb.Fatalf("%s must be unit, integration, chaos or bench, not %q", TierVariable, os.Getenv(TierVariable))
	}
	if tier == Unit || In(tier) || tier == Integration && In(Chaos, Bench) {
		return
	}
	tb.Skipf("%s%s=%s", OtherTierMarker, TierVariable, tier)
}

// Missing ends a test whose prerequisite is unavailable. It skips the test, or fails it
// when [RequireVariable] is 1, as in CI.
func Missing(tb testing.TB, format string, args ...any) {
	tb.Helper()
	reason := fmt.Sprintf(format, args...)
	if os.Getenv(RequireVariable) == "1" {
		tb.Fatalf("missing prerequisite: %s", reason)
	}
	tb.Skipf("%s%s", MissingMarker, reason)
}

// NoRerun marks a test that checks for lost or duplicated data. One failure of such a
// test is a defect even if a second run would pass. Call it before anything can fail.
func NoRerun(tb testing.TB) {
	tb.Helper()
	tb.Log(NoRerunMarker)
}

// AllowRerun lets the integration tier rerun a failure of this test or its subtests. Only the helpers
// that start an external server, a browser or node processes call it. [NoRerun] takes precedence.
func AllowRerun(tb testing.TB, uses string) {
	tb.Helper()
	if In(Integration) {
		tb.Logf("%s%s", RerunMarker, uses)
	}
}
