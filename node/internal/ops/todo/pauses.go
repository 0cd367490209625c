package todo

import (
	"cmp"
	"context"
	"slices"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// addPauses adds the pauses that no operator has chosen and that do not end automatically. A channel that its
// failures have paused continues when they are resolved, so it has no item of its own.
func (l *listing) addPauses(ctx context.Context) error {
	if p := l.ClusterPause(); p != nil {
		item := itemOfPause(todoapi.PausedCluster, l.Cluster, p.Since, odb.Admin)
		item.Count = int64(max(p.Waiting, 1))
		item.Detail = p.Reason
		item.Cause = p.Cause
		l.add(item, "")
	}
	return cmp.Or(l.addPausedJobs(ctx), l.addPausedBackups(ctx))
}

func (l *listing) addPausedJobs(ctx context.Context) error {
	states, err := l.JobStates(ctx)
	states = slices.DeleteFunc(states, func(s odb.JobState) bool { return !s.Paused || s.By != "" || !s.Until.IsZero() })
	if len(states) == 0 {
		return err
	}
	for _, job := range odb.Each[*odb.JobSpec](l.Snapshot()) {
		i := slices.IndexFunc(states, func(s odb.JobState) bool { return s.Job == job.ID })
		if i >= 0 && job.S.Enabled {
			item := itemOfPause(todoapi.PausedJob, job.Name, states[i].Since, odb.Operator)
			item.Detail = l.Mask(states[i].Why)
			item.Cause = base.NewCause(base.CauseJobFailures)
			l.add(item, "")
		}
	}
	return err
}

func (l *listing) addPausedBackups(ctx context.Context) error {
	schedules, err := l.Backups(ctx)
	var since time.Time // a schedule does not record when it was paused
	if p := l.Snapshot().Pause(); p != nil {
		since = p.Since
	}
	for _, s := range schedules {
		if s.Paused && s.Enabled {
			l.add(itemOfPause(todoapi.PausedBackup, s.Name, since, odb.Admin), "")
		}
	}
	return err
}

func itemOfPause(reason, subject string, since time.Time, role odb.Role) todoapi.TodoItem {
	return todoapi.TodoItem{
		Kind:    todoapi.KindPaused,
		Subject: subject,
		Count:   1,
		Since:   since,
		Action:  todoapi.ActionResume,
		Role:    role,
		Reason:  reason,
	}
}
