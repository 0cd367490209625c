package recovery

import (
	"context"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/memory"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/odb"
)

const heldJobReason = "it would deliver again what has changed since the restored backup"

// storedSources reads packages from the ODB.
type storedSources struct{ store odb.Store }

// Source implements [inventory.Sources].
func (s storedSources) Source(ctx context.Context, hash string) (deploy.Source, error) {
	p, err := s.store.Package(ctx, hash)
	if err != nil {
		return deploy.Source{}, err
	}
	return deploy.Unpack("", p.Archive)
}

// holdJobs pauses the jobs whose position is the memory of the step changed, if a target must not receive a record
// twice. It returns how many wait. A job that is already paused indefinitely retains that pause.
func holdJobs(ctx context.Context, store odb.Store) (int, error) {
	snap, err := store.Load(ctx)
	if snap == nil {
		return 0, err
	}
	states, err := store.JobStates(ctx)
	if err != nil {
		return 0, err
	}
	var packages inventory.Cache
	held := len(pause.HeldJobs(snap, states))
	for _, job := range odb.Each[*odb.JobSpec](snap) {
		service, deployed := odb.Find[*odb.ServiceSpec](snap, "service", job.S.Service)
		isPaused := slices.ContainsFunc(states, func(s odb.JobState) bool { return s.Job == job.ID && s.Paused && s.Until.IsZero() })
		if !deployed || service.Engine != "typescript" || isPaused {
			continue
		}
		targets, err := packages.Targets(ctx, storedSources{store}, service.Hash)
		mayRepeat := err != nil || slices.ContainsFunc(targets, func(t memory.Target) bool { return !t.Overwrites })
		if !mayRepeat {
			continue
		}
		if err := store.PauseJob(ctx, odb.JobState{Job: job.ID, Paused: true, By: pause.ByRestore, Why: heldJobReason}); err != nil {
			return 0, fmt.Errorf("hold the job %s: %w", job.Name, err)
		}
		held++
	}
	return held, nil
}
