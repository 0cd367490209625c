package recovery

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/integration/inventory"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/node/internal/runtime/pipeline/memory"
	"signalbox.internal/odb"
)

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

// RememberingSources returns the IDs of the channels and jobs whose position is the memory of the step changed, if a
// target must not receive a record twice. A package that cannot be read may have such a target.
func RememberingSources(ctx context.Context, store odb.Store, snap *odb.Snapshot) map[string]bool {
	var packages inventory.Cache
	mayRepeat := func(name string) bool {
		service, deployed := odb.Find[*odb.ServiceSpec](snap, "service", name)
		if !deployed || service.Engine != "typescript" {
			return false
		}
		targets, err := packages.Targets(ctx, storedSources{store}, service.Hash)
		return err != nil || slices.ContainsFunc(targets, func(t memory.Target) bool { return !t.Overwrites })
	}
	ids := map[string]bool{}
	for _, job := range odb.Each[*odb.JobSpec](snap) {
		ids[job.ID] = mayRepeat(job.S.Service)
	}
	for _, channel := range odb.Each[*odb.ChannelSpec](snap) {
		isSource := model.QueueOf(channel.S) == "" // a target's queue follows the step
		ids[channel.ID] = isSource && mayRepeat(channel.S.Service)
	}
	return ids
}
