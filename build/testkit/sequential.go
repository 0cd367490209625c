package testkit

import "testing"

// Sequential marks an expensive test in which the race detector has nothing to observe that
// other tests do not show it: sequential logic, large input, or separate processes. The integration
// tier runs it only without the detector, by passing -short to the suite that has it.
func Sequential(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip(OtherTierMarker + "without -short")
	}
}
