package admin_test

import (
	"context"
	"sync/atomic"

	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/wire/jobapi"
)

// scheduler is one that does nothing but count how often it is nudged.
type scheduler struct {
	jobadmin.Scheduler
	nudged atomic.Int64
	lost   string // id of a run that it does not know
}

func (*scheduler) Schedule(context.Context) jobapi.Schedule {
	return jobapi.Schedule{Leader: "node-1", Term: 3, State: "up", Housekeeper: []jobapi.Housekeeper{{Name: "tidy", Does: "tidies up"}}}
}

func (s *scheduler) Nudge(context.Context) { s.nudged.Add(1) }

func (s *scheduler) Cancel(_ context.Context, run, by string) (bool, error) {
	return run != s.lost && by == "operator", nil
}
