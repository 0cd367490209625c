package workflow

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/message"
)

var restoredRerun = message.Template{
	Code: "rerun_restored",
	Text: "the run was restored from an earlier state, and may have been rerun or completed manually since; it parks before each step, so that you can check the remote systems",
}

// RestoredAt returns a time that follows every change that survived the last restore, salvage, rescue or
// acceptance of an older ODB. It is the zero time if none has happened.
func (m *Runner) RestoredAt(ctx context.Context) (time.Time, error) {
	if m.cfg.Marks == nil {
		return time.Time{}, nil
	}
	restored, err := m.backupRestoredAt(ctx)
	if err != nil {
		return time.Time{}, err
	}
	lost, err := m.changesLostAt(ctx)
	return instant.Latest(restored, lost), err
}

// changesLostAt dates a rescue when it first sees it, because a rescue of a stopped node cannot write a mark.
// A later time only protects more runs.
func (m *Runner) changesLostAt(ctx context.Context) (time.Time, error) {
	mark, err := smallstate.LostChanges.Read(ctx, m.cfg.Marks)
	rescue := m.cfg.RescueID()
	if err != nil || rescue == "" || mark.Value == rescue {
		return mark.At, err
	}
	if err := smallstate.LostChanges.Write(ctx, m.cfg.Marks, rescue); err != nil {
		return time.Time{}, err
	}
	mark, err = smallstate.LostChanges.Read(ctx, m.cfg.Marks)
	return mark.At, err
}

func (m *Runner) backupRestoredAt(ctx context.Context) (time.Time, error) {
	mark, err := smallstate.RestoredBackup.Read(ctx, m.cfg.Marks)
	if err != nil || mark.Value == "" {
		return time.Time{}, err
	}
	made, _ := time.Parse(time.RFC3339, mark.Value) //nolint:errcheck // the time of the restore remains
	// The backup's time is truncated to seconds, and runs can end while it is being written.
	return instant.Latest(made.Add(time.Second), mark.At), nil
}

// endedAt returns when a finished run last advanced. Closing or moving it afterwards does not count.
func (r *run) endedAt() time.Time {
	for _, e := range slices.Backward(r.events) {
		if e.Kind != workflowapi.Close && e.Kind != kindMove {
			return e.At
		}
	}
	return r.Updated
}
