package upgrade

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/upgradeapi"
	"signalbox.internal/odb"
)

// API is what administrators have of the process of a node.
type API struct {
	Process  *Process
	ODB      func() string                       // the DSN in use
	Health   func() (since time.Time, why error) // of the ODB; why is nil while it can be used
	Messages func() int64                        // that services work on
	Work     func() *base.RunningWork            // without details; can be nil
}

// Begin has the node go on with another program; see [Process.Begin].
func (a API) Begin(ctx context.Context, in upgradeapi.BeginUpgrade) (upgradeapi.Upgrade, error) {
	return a.Process.Begin(ctx, in, Question{ODB: a.ODB()})
}

// State tells how far that has come.
func (a API) State() upgradeapi.Upgrade {
	s := a.Process.State()
	s.Messages = a.Messages()
	if s.State == upgradeapi.UpgradeLeaving && a.Work != nil {
		s.Work = a.Work()
	}
	if _, away := a.Health(); away != nil && s.State == upgradeapi.UpgradeDone && len(s.Migrations) > 0 {
		s.State = upgradeapi.UpgradeMigrating
		if _, untried := errors.AsType[*odb.Unmigrated](away); !untried {
			s.Error = away.Error()
		}
	}
	return s
}
