package admin_test

import (
	"context"
	"testing"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

type upgradesWithOutput struct{ clusterUpgrades }

func (upgradesWithOutput) StateWithOutput(context.Context) (upgradeapi.ClusterUpgrade, error) {
	return upgradeapi.ClusterUpgrade{Error: "a log line"}, nil
}

func TestUpgradeOutputRequiresOperator(t *testing.T) {
	t.Parallel()
	r := newRigWith(t, func(cfg *parts, _ *box) { cfg.ClusterUpgrades = upgradesWithOutput{} })
	for role, want := range map[odb.Role]string{odb.Viewer: "", odb.Operator: "a log line"} {
		if u := must2(r.as(t, role).Call(t.Context(), upgradeapi.GetClusterUpgrade, wire.None{}))(t); u.Error != want {
			t.Errorf("%s got %q, want %q", role, u.Error, want)
		}
	}
}
