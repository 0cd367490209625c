package sqldb_test

import (
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// TestAddedKind runs TestBeacon with the kind that odb/testkind.go adds.
func TestAddedKind(t *testing.T) {
	testkit.Needs(t, testkit.Integration) // compiles a test binary
	t.Parallel()
	// Naming the files avoids compiling the package's other tests again.
	out, err := testkit.Go(t, "test", "-tags", "testkind", "-ldflags=-s -w", "-run", "^TestBeacon$", "-v", "beacon_test.go", "open_test.go").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: TestBeacon ") {
		t.Errorf("the added kind does not work: %v\n%s", err, out)
	}
}
