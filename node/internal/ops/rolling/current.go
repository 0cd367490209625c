package rolling

import (
	"context"
	"time"

	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// Procedure is a rolling restart or a cluster upgrade.
type Procedure struct {
	Upgrade bool
	Timeout time.Duration // of one member's step
}

// Current returns the procedure in progress. ok is false if there is none or the ODB cannot be read.
func Current(ctx context.Context, marks odb.Marks) (p Procedure, ok bool) {
	if r, _, err := load(ctx, marks); err == nil && !r.Over() {
		return Procedure{Timeout: time.Duration(r.TimeoutSeconds) * time.Second}, true
	}
	u, _, err := loadUpgrade(ctx, marks)
	return Procedure{Upgrade: true, Timeout: time.Duration(u.TimeoutSeconds) * time.Second}, err == nil && !u.Over()
}

// reportFailureFor is how long [RecentFailure] returns an upgrade.
const reportFailureFor = 24 * time.Hour

// RecentFailure returns the last upgrade if it has failed in the last 24 hours, or was rolled back without
// a user's request; otherwise nil. Its errors omit the binary's output, so every role may read them.
func RecentFailure(ctx context.Context, marks odb.Marks) (*upgradeapi.ClusterUpgrade, error) {
	u, _, err := loadUpgrade(ctx, marks)
	failed := u.State == upgradeapi.ClusterUpgradeFailed || u.State == upgradeapi.ClusterUpgradeRolledBack && u.AbortedBy == ""
	if err != nil || !failed || u.Ended == nil || time.Since(*u.Ended).Abs() >= reportFailureFor {
		return nil, err
	}
	return &u.ClusterUpgrade, nil
}

// Drained returns the names of the nodes that a rolling restart is draining, or has put back into rotation
// within lag.
func Drained(ctx context.Context, marks odb.Marks, lag time.Duration) (names []string, err error) {
	r, _, err := load(ctx, marks)
	for _, s := range r.Nodes {
		recent := s.Ended == nil || s.State != restartapi.StepFailed && time.Since(*s.Ended).Abs() < lag
		if s.Begun != nil && isOnline(s.Rotation) && recent {
			names = append(names, s.Name)
		}
	}
	return names, err
}
