package nodetest_test

import (
	"os"
	"testing"

	"signalbox.internal/build/ownnet"
	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// isolated is [ownnet.Inside] for tests that use a [nodetest.Net]: it keeps their bridges and
// subnets out of the host's network namespace.
func isolated(t *testing.T) bool {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "named network namespaces require root")
	}
	// The process in the namespace inherits the variable and does not build the binary again.
	if err := os.Setenv("SIGNALBOX_TEST_BINARY", builder.Binary(t)); err != nil {
		t.Fatal(err)
	}
	return ownnet.Inside(t)
}

// A new network skips the subnets that are in use, and works without sbin in PATH.
func TestNetsHaveDistinctSubnets(t *testing.T) {
	if !isolated(t) {
		return
	}
	t.Setenv("PATH", t.TempDir())
	first := nodetest.NewNet(t, 2)
	first.CutOneWay(0, 1)
	nodetest.RewindSubnets()
	if second := nodetest.NewNet(t, 1); second.Test() == first.Test() {
		t.Errorf("two networks have the address %s", first.Test())
	}
}
