package workflow

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/record"
	"signalbox.internal/node/wire/workflows"
)

const restoredRerunWarning = "the run was restored from a backup, and may have been rerun or completed manually since; " +
	"it parks before each step, so that you can check the remote systems"

// RestoredAt returns a time that follows every change in the last restored backup, or the zero time.
func (m *Runner) RestoredAt(ctx context.Context) (time.Time, error) {
	if m.cfg.Marks == nil {
		return time.Time{}, nil
	}
	mark, err := record.RestoredBackup.Read(ctx, m.cfg.Marks)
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
		if e.Kind != workflows.Close && e.Kind != kindMove {
			return e.At
		}
	}
	return r.Updated
}
