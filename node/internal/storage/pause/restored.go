package pause

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/odb"
)

// HoldRestored sets [odb.ChannelControl.Restored] for the channels that have a backlog, a stored position or tools that
// write. It returns the number that wait. All are held, because any service can have an effect that must not repeat, or
// overwrite a newer value. backup is zero if the start of the loss is unknown.
func (s Stopped) HoldRestored(ctx context.Context, backup time.Time) (held int, err error) {
	restored, err := s.restoredChannels(ctx, odb.RestoredChannel{Backup: backup.UTC(), At: time.Now().UTC()})
	if err != nil {
		return 0, fmt.Errorf("read the restored backlogs: %w", err)
	}
	if len(restored) == 0 {
		return 0, nil
	}
	store, _, err := s.open()
	if err == nil {
		err = store.ChangeControls(ctx, func(all map[string]odb.ChannelControl) { markRestored(all, restored) })
	}
	if err != nil {
		return 0, fmt.Errorf("hold the restored backlogs: %w", err)
	}
	for _, r := range restored {
		if r.Waits() {
			held++
		}
	}
	return held, nil
}

// ByRestore is the [odb.JobState.By] of a job that waits for a decision after a restore.
const ByRestore = "restore"

// HeldJob is a job that waits for a decision after a restore.
type HeldJob struct {
	odb.Definition
	Since time.Time
}

// HeldJobs returns the jobs that a restore has paused.
func HeldJobs(snap *odb.Snapshot, states []odb.JobState) (held []HeldJob) {
	for _, job := range snap.List("job") {
		if i := slices.IndexFunc(states, func(s odb.JobState) bool { return s.Job == job.ID && s.Paused && s.By == ByRestore }); i >= 0 {
			held = append(held, HeldJob{job, states[i].Since})
		}
	}
	return held
}

func markRestored(all map[string]odb.ChannelControl, restored map[string]odb.RestoredChannel) {
	for id, r := range restored {
		control := all[id]
		if undecided := control.Restored.Backup; !undecided.IsZero() { // from an earlier restore
			r.Backup = undecided
		}
		control.Restored = r
		all[id] = control
	}
}

// restoredChannels returns the channels that need a decision, by ID.
func (s Stopped) restoredChannels(ctx context.Context, period odb.RestoredChannel) (map[string]odb.RestoredChannel, error) {
	snap, err := s.ODB.Load(ctx)
	if snap == nil {
		return nil, err
	}
	queued := map[string]bool{}
	restored := map[string]odb.RestoredChannel{}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		queued[c.ID] = c.S.Queued()
		if slices.ContainsFunc(c.S.MCP.Tools, func(t odb.MCPTool) bool { return !t.ReadOnly }) {
			restored[c.ID] = period
		}
		if c.S.StoresPosition() {
			restored[c.ID] = odb.RestoredChannel{Backup: period.Backup, At: period.At, Source: true}
		}
	}
	if err := s.releaseDue(ctx, queued); err != nil {
		return nil, err
	}
	states, err := s.ODB.QueueStates(ctx)
	for _, q := range states {
		if queued[q.Queue] && q.Messages > 0 {
			restored[q.Queue] = odb.RestoredChannel{Backup: period.Backup, At: period.At, Messages: q.Messages, LastSeq: q.LastSeq}
		}
	}
	return restored, err
}

// releaseDue adds the delayed messages that are due to their backlogs. The original cannot have delivered the others.
func (s Stopped) releaseDue(ctx context.Context, queues map[string]bool) error {
	states, err := s.ODB.QueueStates(ctx)
	for _, q := range states {
		for more := queues[q.Queue] && q.Delayed > 0; more; {
			released, err := s.ODB.ReleaseDelayed(ctx, q.Queue, odb.MaxBatch)
			if err != nil {
				return err
			}
			more = released > 0
		}
	}
	return err
}
