package testkit

import (
	"hash/fnv"
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// SeedVariable overrides [DefaultSeed], for generated input and for the order of tests.
const SeedVariable = "SIGNALBOX_TEST_SEED"

// DefaultSeed makes the gating tiers repeatable.
const DefaultSeed = 1

// Seed returns the seed of this run and logs how to repeat it.
func Seed(tb testing.TB) uint64 {
	tb.Helper()
	seed := uint64(DefaultSeed)
	if text := os.Getenv(SeedVariable); text != "" {
		var err error
		if seed, err = strconv.ParseUint(text, 10, 63); err != nil {
			tb.Fatalf("%s must be a non-negative integer: %v", SeedVariable, err)
		}
	}
	tb.Logf("%s=%d", SeedVariable, seed)
	return seed
}

// Rand returns a generator that depends only on [Seed] and the test's name. It is not
// safe for concurrent use.
func Rand(tb testing.TB) *rand.Rand {
	tb.Helper()
	name := fnv.New64a()
	_, _ = name.Write([]byte(tb.Name())) // a hash never fails
	return rand.New(rand.NewPCG(Seed(tb), name.Sum64()))
}
