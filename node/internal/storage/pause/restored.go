package pause

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/odb"
)

// HoldRestored sets [odb.ChannelControl.Restored] for the channels that have a backlog, a stored position, remembered
// keys or tools that write, and pauses the jobs with remembered keys. It returns the number that wait. All backlogs and
// positions are held, because any service can have an effect that must not repeat, or overwrite a newer value. backup is
// zero if the start of the loss is unknown.
func (s Stopped) HoldRestored(ctx context.Context, backup time.Time) (held int, err error) {
	snap, err := s.ODB.Load(ctx)
	if snap == nil {
		return 0, fmt.Errorf("read the restored configuration: %w", err)
	}
	var remembering map[string]bool
	if s.Remembering != nil {
		remembering = s.Remembering(ctx, s.ODB, snap)
	}
	channels, err := s.holdChannels(ctx, snap, remembering, backup)
	if err != nil {
		return 0, err
	}
	jobs, err := s.holdJobs(ctx, snap, remembering)
	return channels + jobs, err
}

// HoldReverted is [Stopped.HoldRestored] for a rescued replica or an accepted older database, which replaces s.ODB. It
// may lack acknowledgements and later positions.
func (s Stopped) HoldReverted(ctx context.Context, db Database) error {
	s.ODB = db
	_, err := s.HoldRestored(ctx, time.Time{})
	return err
}

// holdChannels returns how many channels wait.
func (s Stopped) holdChannels(ctx context.Context, snap *odb.Snapshot, remembering map[string]bool, backup time.Time) (held int, err error) {
	restored, err := s.restoredChannels(ctx, snap, remembering, odb.RestoredChannel{Backup: backup.UTC(), At: time.Now().UTC()})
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
func (s Stopped) restoredChannels(ctx context.Context, snap *odb.Snapshot, remembering map[string]bool, period odb.RestoredChannel) (map[string]odb.RestoredChannel, error) {
	queued := map[string]bool{}
	restored := map[string]odb.RestoredChannel{}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		queued[c.ID] = c.S.Queued()
		if slices.ContainsFunc(c.S.MCP.Tools, func(t odb.MCPTool) bool { return !t.ReadOnly }) {
			restored[c.ID] = period
		}
		if c.S.StoresPosition() || remembering[c.ID] {
			restored[c.ID] = odb.RestoredChannel{Backup: period.Backup, At: period.At, Source: true}
		}
	}
	if err := s.releaseDue(ctx, queued); err != nil {
		return nil, err
	}
	states, err := s.ODB.QueueStates(ctx)
	for _, q := range states {
		if queued[q.Queue] && q.Messages > 0 {
			restored[q.Queue] = odb.RestoredChannel{Backup: period.Backup, At: period.At, Messages: q.Messages, LastSeq: q.LastSeq, Source: remembering[q.Queue]}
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
