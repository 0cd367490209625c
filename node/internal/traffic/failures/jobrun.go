package failures

import (
	"context"

	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/odb/message"
	"signalbox.internal/scheduler"
)

// unrepairedRun is returned if the message of a job's run is resolved, but the run table does not say so.
var unrepairedRun = message.Template{Code: "run_not_repaired", Text: "no scheduler could be reached, so its job shows the failure until its next successful run"}

// repairRun updates the job run of a message that has just been resolved, if it has one. cid is that of the successful
// resend, or empty after a discard. It returns a warning or nil.
func (f *Manager) repairRun(ctx context.Context, t *messagelog.Entry, account, cid string) *message.Notice {
	run, isRun := messagelog.JobRunOf(t.Message)
	if !isRun || f.cfg.RepairRun == nil || f.cfg.RepairRun(ctx, scheduler.Repair{Run: run, CID: cid, By: account}) {
		return nil
	}
	return unrepairedRun.New()
}
