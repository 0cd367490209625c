package pause

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/odb"
)

const heldJobReason = "it would deliver again what has changed since the restored state"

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

// holdJobs pauses the jobs with the given IDs, and returns how many wait. A job that is already paused indefinitely
// retains that pause.
func (s Stopped) holdJobs(ctx context.Context, snap *odb.Snapshot, ids map[string]bool) (int, error) {
	states, err := s.ODB.JobStates(ctx)
	if err != nil {
		return 0, fmt.Errorf("hold the restored jobs: %w", err)
	}
	held := len(HeldJobs(snap, states))
	for _, job := range snap.List("job") {
		isPaused := slices.ContainsFunc(states, func(s odb.JobState) bool { return s.Job == job.ID && s.Paused && s.Until.IsZero() })
		if !ids[job.ID] || isPaused {
			continue
		}
		if err := s.ODB.PauseJob(ctx, odb.JobState{Job: job.ID, Paused: true, By: ByRestore, Why: heldJobReason}); err != nil {
			return 0, fmt.Errorf("hold the job %s: %w", job.Name, err)
		}
		held++
	}
	return held, nil
}
