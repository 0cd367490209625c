//go:build linux

package drill_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

var (
	builder nodetest.Builder

	chaosRounds  = flag.Int("rounds", 100, "number of faults that TestDrill injects in the chaos tier")
	chaosSeeds   = flag.Int("seeds", 200, "number of seeds that TestModel runs in the chaos tier")
	soakDuration = flag.Duration("soak", 0, "duration of TestSoak; 0 skips it")
	profileDir   = flag.String("profiles", "", "existing directory for the metrics and profiles that TestSoak collects; an absolute path without spaces")
)

// flagsVariable passes the flags above to the test process in the network namespace.
const flagsVariable = "SIGNALBOX_TEST_DRILL_FLAGS"

func TestMain(m *testing.M) {
	os.Args = append(os.Args, strings.Fields(os.Getenv(flagsVariable))...)
	flag.Parse()
	os.Setenv(flagsVariable, fmt.Sprintf("-rounds=%d -seeds=%d -soak=%s -profiles=%s", *chaosRounds, *chaosSeeds, *soakDuration, *profileDir))
	os.Setenv("SIGNALBOX_SUPERVISED", "1") // the tests restart a node that exits for a rolling restart
	code := m.Run()
	builder.Remove()
	os.Exit(code)
}

// isolated is [ownnet.Inside] for tests that create a cluster.
func isolated(t *testing.T) bool {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "named network namespaces require root")
	}
	// The process in the namespace inherits the variable and does not build the binary again.
	must(t, os.Setenv("SIGNALBOX_TEST_BINARY", builder.Binary(t)))
	return ownnet.Inside(t)
}

// binaryOf builds an earlier commit once for a test and its subtests. Call it before isolated,
// because the build may need to download modules.
func binaryOf(t *testing.T, commit string) string {
	t.Helper()
	variable := "SIGNALBOX_TEST_BINARY_" + commit
	if os.Getenv(variable) == "" {
		t.Setenv(variable, testkit.BinaryOf(t, commit))
	}
	return os.Getenv(variable)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// patience covers a 15 s lease and a retry backoff on an overloaded machine.
const patience = 2 * testkit.Patience

// poll calls check until it succeeds or the limit has passed, and returns its last error. It
// polls less often than [testkit.Succeeds], because most checks query all nodes.
func poll(limit time.Duration, check func() error) error {
	deadline := time.Now().Add(limit)
	for {
		err := check()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		<-time.After(100 * time.Millisecond) // the polling interval
	}
}

// await polls check and ends the test if it does not succeed.
func await(t *testing.T, what string, check func() error) {
	t.Helper()
	if err := poll(patience, check); err != nil {
		t.Fatalf("waited %s for %s: %v", patience, what, err)
	}
}
