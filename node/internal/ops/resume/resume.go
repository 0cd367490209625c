// Package resume lets an administrator review a paused cluster and resume it, and decide on restored backlogs.
// Package pause stores the state.
package resume

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// Manager serves the admin API. All fields are required.
type Manager struct {
	Store       pause.Store
	Queues      odb.Queues
	Reconciler  *reconcile.Reconciler
	Connections *outgoing.Manager
	Floating    bool // this node has a floating address configured
	Now         func() time.Time

	Subscriptions func(context.Context) ([]topicapi.Subscription, error)
	JobStates     func(context.Context) ([]odb.JobState, error)
	PauseJob      func(context.Context, odb.JobState) error
	Backups       func(context.Context) ([]backupapi.BackupSchedule, error)
}

// Resume resumes all selected items or none, and returns when this node has applied that. Other
// nodes follow within a second. It has no effect on what is already running.
func (m Manager) Resume(ctx context.Context, in pauseapi.ResumeCluster) error {
	if in.All == (len(in.Items) > 0) {
		return odb.Errorf(odb.Invalid, "resume", "", "exactly one of items and all is required")
	}
	snap := m.Reconciler.Snapshot()
	ids, err := m.resolve(snap, in.Items)
	if err != nil || !snap.Pause().Active() {
		return err
	}
	if in.All {
		ids, err = []string{""}, m.Store.End(ctx, m.Now())
	} else {
		err = m.Store.Resume(ctx, m.Now(), ids...)
	}
	if err != nil {
		return fmt.Errorf("resume: %w", err)
	}
	for _, id := range ids {
		if !m.Reconciler.AwaitResumed(ctx, id) {
			return odb.Errorf(odb.Unavailable, "resume", "", "the request is stored, but this node has not applied it yet; check with signalbox resume")
		}
	}
	return nil
}

// resolve returns the IDs of items, which are given as KIND/NAME.
func (m Manager) resolve(snap *odb.Snapshot, keys []string) (ids []string, err error) {
	items := m.items(snap)
	for _, key := range keys {
		kind, name, ok := strings.Cut(key, "/")
		name = odb.CleanName(name)
		if !ok {
			return nil, odb.Errorf(odb.Invalid, "resume", "", "%.200q is not KIND/NAME, such as channel/orders; nothing was resumed", key)
		}
		i := slices.IndexFunc(items, func(d odb.Definition) bool { return d.Kind == kind && d.Name == name })
		if i < 0 {
			return nil, odb.Errorf(odb.NotFound, "resume", "", "%.200q does not exist, is disabled or is never paused; nothing was resumed; signalbox resume lists the items", key)
		}
		ids = append(ids, items[i].ID)
	}
	return ids, nil
}
