package rolling

import (
	"context"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

type markMap struct {
	odb.Marks
	values map[string]string
}

func (m *markMap) Mark(_ context.Context, name string) (odb.Mark, error) {
	if m.values[name] == "" {
		return odb.Mark{}, odb.Errorf(odb.NotFound, "read mark", name, "not set")
	}
	return odb.Mark{Value: m.values[name]}, nil
}

func (m *markMap) SetMark(_ context.Context, name, value string) error {
	m.values[name] = value
	return nil
}

func TestDrainedByTheRestart(t *testing.T) {
	t.Parallel()
	now, earlier, online, marks := time.Now(), time.Now().Add(-2*time.Hour), string(odb.Online), &markMap{values: map[string]string{}}
	if err := save(t.Context(), marks, restartapi.RollingRestart{Nodes: []restartapi.RestartStep{
		{Name: "done earlier", Rotation: online, State: restartapi.StepDone, Begun: &earlier, Ended: &earlier},
		{Name: "just done", Rotation: online, State: restartapi.StepDone, Begun: &now, Ended: &now},
		{Name: "failed", Rotation: online, State: restartapi.StepFailed, Begun: &now, Ended: &now},
		{Name: "drained manually", Rotation: string(odb.Draining), State: restartapi.StepDraining, Begun: &now},
		{Name: "draining", Rotation: online, State: restartapi.StepDraining, Begun: &now},
		{Name: "waiting", Rotation: online, State: restartapi.StepWaiting},
	}}); err != nil {
		t.Fatal(err)
	}
	if got, err := Drained(t.Context(), marks, time.Hour); err != nil || !slices.Equal(got, []string{"just done", "draining"}) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestRecentFailure(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for name, c := range map[string]struct {
		upgrade  upgradeapi.ClusterUpgrade
		reported bool
	}{
		"rolled back":          {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeRolledBack, Ended: &now}, true},
		"failed after abort":   {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeFailed, Ended: &now, AbortedBy: "ada"}, true},
		"rolled back by abort": {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeRolledBack, Ended: &now, AbortedBy: "ada"}, false},
		"failed yesterday":     {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeFailed, Ended: new(now.Add(-25 * time.Hour))}, false},
		"rejected":             {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeRejected, Ended: &now}, false},
		"rolling back":         {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeRollingBack}, false},
		"done":                 {upgradeapi.ClusterUpgrade{State: upgradeapi.ClusterUpgradeDone, Ended: &now}, false},
	} {
		marks := &markMap{values: map[string]string{}}
		c.upgrade.Error = "a: it crashed"
		state := upgradeState{ClusterUpgrade: c.upgrade, Outputs: []failureOutput{{Member: "a", Error: "it crashed", Output: ": a log line"}}}
		if err := upgradeRecord.save(t.Context(), marks, state); err != nil {
			t.Fatal(err)
		}
		got, err := RecentFailure(t.Context(), marks)
		if err != nil || (got != nil) != c.reported || got != nil && got.Error != c.upgrade.Error {
			t.Errorf("%s: got %+v, %v; want reported = %v, without the output", name, got, err, c.reported)
		}
	}
}
