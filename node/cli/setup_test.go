package cli_test

import (
	"testing"

	"signalbox.internal/build/testkit"
)

// TestSetupFaultScripts sets up replicated clusters while hosts and clients are killed.
func TestSetupFaultScripts(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	runScripts(t, "testdata/setupfaults")
}
