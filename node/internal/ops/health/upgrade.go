package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/rolling"
)

type upgradeFacts struct {
	failure *api.ClusterUpgrade // nil if there is none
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
		e.skip(odbUnreadable, api.ConditionUpgradeFailed)
	} else if u := e.ledger.upgrade.failure; u != nil {
		outcome := "failed"
		if u.State == api.ClusterUpgradeRolledBack {
			outcome = "was rolled back"
		}
		o := observe(api.ConditionUpgradeFailed, kindCluster, e.cluster, fmt.Sprintf("The upgrade of cluster %s %s.", e.cluster, outcome))
		o.Detail = u.Error
		e.add(o)
	}
}
