package rolling_test

import (
	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/ops/rolling"
)

var _ admin.ClusterUpgradeOutput = (*rolling.Upgrades)(nil)
