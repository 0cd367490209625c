package health

import (
	"context"
	"fmt"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/ops/autobackup"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

func (l *ledger) readBackupSchedules(ctx context.Context, cfg *Config, snap *odb.Snapshot, readable bool) {
	l.schedules, l.schedulesUnknown = nil, len(snap.List("backup")) > 0
	if l.schedulesUnknown && readable {
		var err error
		l.schedules, err = autobackup.Schedules(ctx, cfg.Store, snap, cfg.Now())
		l.schedulesUnknown = err != nil
	}
}

// observeBackupSchedules reports the most serious problem of each enabled schedule.
func (e *evaluation) observeBackupSchedules() {
	if e.ledger.schedulesUnknown {
		e.skip(odbUnreadable, healthapi.ConditionBackupFailed)
		return
	}
	for _, s := range e.ledger.schedules {
		o := observe(healthapi.ConditionBackupFailed, "backup", s.Name, "")
		switch {
		case !s.Enabled:
			continue
		case s.Paused:
			o.Message = fmt.Sprintf("Backup schedule %s is paused because the cluster was restored.", s.Name)
			o.Detail = "resume it with signalbox backup resume, or disable it if this cluster is a test copy"
			o.Cause = base.NewCause(base.CauseRestoredSchedule)
		case s.Failures > 0:
			o.Message, o.Detail, o.Value = fmt.Sprintf("The last backup of schedule %s failed.", s.Name), s.Error, float64(s.Failures)
			if s.ErrorCause != "" {
				o.Cause = base.NewCause(s.ErrorCause, "connection", s.Connection)
			}
		case s.Test != nil && s.Test.Skipped:
			o.Message, o.Detail = fmt.Sprintf("The test restore of backup schedule %s was skipped.", s.Name), s.Test.Error
			o.Cause = base.NewCause(base.CauseRestoreTestNoRoom)
		case s.Test != nil && s.Test.Error != "":
			o.Message, o.Detail = fmt.Sprintf("The test restore of backup schedule %s failed.", s.Name), s.Test.Error
			o.Cause = base.NewCause(base.CauseRestoreTestFailed)
		case s.Last != nil && s.Last.Warning != "":
			o.Message, o.Detail = fmt.Sprintf("The last backup of schedule %s was stored with a warning.", s.Name), s.Last.Warning
			o.Cause = base.NewCause(base.CauseBackupWarning)
		default:
			continue
		}
		e.add(o)
	}
}
