package health

import (
	"testing"
	"time"

	"signalbox.internal/node/wire/healthapi"
)

func TestStartTimesAfterClockIsSetBack(t *testing.T) {
	t.Parallel()
	now, findings := time.Now(), []healthapi.Finding{{Condition: healthapi.ConditionODB, Severity: healthapi.HealthCritical}}
	future := now.Add(48 * time.Hour)
	before := memory{State: healthapi.HealthCritical, StateSince: future, Since: map[string]time.Time{memoryKey(findings[0]): future}}
	after := before.date(findings, nil, now)
	after.enter(before, findings, now)
	if findings[0].Since.After(now) || after.StateSince.After(now) {
		t.Errorf("the finding starts at %s and the state at %s, want %s", findings[0].Since, after.StateSince, now)
	}
}
