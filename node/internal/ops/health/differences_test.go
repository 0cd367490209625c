package health

import (
	"testing"

	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
)

func TestDifferenceWithoutMajorityIsOneFinding(t *testing.T) {
	t.Parallel()
	e := &evaluation{rules: enabledRules(nil), held: map[[3]string]bool{}}
	e.comparison = &placementapi.ODBComparison{Differences: []placementapi.ODBDifference{
		{Node: "a", Tables: []string{"odb_token"}}, {Node: "b", Tables: []string{"odb_account", "odb_token"}},
	}}
	e.observeDifferences()
	const want = "The ODB replicas on a, b differ in odb_account, odb_token."
	if len(e.findings) != 1 || e.findings[0].Message != want || e.findings[0].Severity != healthapi.HealthCritical {
		t.Errorf("got %+v, want one critical finding %q", e.findings, want)
	}
}
