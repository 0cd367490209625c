package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/upgradeapi"
)

type upgradeFacts struct {
	failure *upgradeapi.ClusterUpgrade // nil if there is none
	unknown bool
}

func readUpgrade(ctx context.Context, cfg *Config, readable bool) upgradeFacts {
	if !readable {
		return upgradeFacts{unknown: true}
	}
	failure, err := rolling.RecentFailure(ctx, cfg.Store)
	return upgradeFacts{failure: failure, unknown: err != nil}
}

// observeUpgrade reports a failed upgrade, because the user who started it may have disconnected.
func (e *evaluation) observeUpgrade() {
	if e.ledger.upgrade.unknown {
		e.skip(odbUnreadable, healthapi.ConditionUpgradeFailed)
	} else if u := e.ledger.upgrade.failure; u != nil {
		outcome := "failed"
		if u.State == upgradeapi.ClusterUpgradeRolledBack {
			outcome = "was rolled back"
		}
		o := observe(healthapi.ConditionUpgradeFailed, kindCluster, e.cluster, fmt.Sprintf("The upgrade of cluster %s %s.", e.cluster, outcome))
		o.Detail = u.Error
		e.add(o)
	}
}
