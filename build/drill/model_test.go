//go:build linux

package drill_test

import (
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
)

const (
	seedsPerCluster = 25 // seeds with the same quotient share a cluster and its faults
	shortSeeds      = 8
)

// Newer input wins and no insert is repeated, whatever happens to integrations, their partners
// and the cluster. docs/development/testing.md says what a seed determines.
func TestModel(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	first, count := testkit.Seed(t), uint64(shortSeeds)
	if testkit.In(testkit.Chaos) {
		count = uint64(*chaosSeeds)
	}
	if count >= seedsPerCluster {
		first -= first % seedsPerCluster
	}
	for end := first + count; first < end; {
		next := min(end, first-first%seedsPerCluster+seedsPerCluster)
		t.Run(fmt.Sprintf("seeds_%d_to_%d", first, next-1), func(t *testing.T) {
			if isolated(t) {
				testModel(t, first, next)
			}
		})
		first = next
	}
}

// testModel runs the seeds from first to before end on one cluster.
func testModel(t *testing.T, first, end uint64) {
	m := newModel(t, first, end)
	defer m.report()
	for i := range m.schedule {
		m.play(i)
	}

	m.logf("following the to-do list")
	m.acceptRefused()
	m.eachFeed(func(f *feed) { f.retry("the rollback", f.rollBack) })
	m.settle(everyItem)

	m.logf("delivering the newest input again")
	m.eachFeed(func(f *feed) { f.retry("the last delivery", f.deliverAgain) })
	m.settle(confirmations)

	m.logf("comparing")
	m.eachFeed((*feed).verify)
	m.verifyReaders()
}

// report fails a subtest for each seed with findings, and prints its history.
func (m *model) report() {
	for _, f := range m.feeds {
		if len(f.findings) == 0 {
			m.t.Log(f)
			continue
		}
		m.t.Run(f.name, func(t *testing.T) {
			f.findings.report(t)
			t.Logf("%s\n%s", f, m.history(&f.journal, f.partner))
			t.Logf("repeat it with: %s=%s %s=%d go test ./build/drill -run TestModel -seeds 1",
				testkit.TierVariable, tier(), testkit.SeedVariable, f.seed)
		})
	}
}

func tier() testkit.Tier {
	if testkit.In(testkit.Chaos) {
		return testkit.Chaos
	}
	return testkit.Integration
}
