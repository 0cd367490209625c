package todo

import (
	"context"
	"time"

	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// restoreTime returns when the ODB last returned to an earlier state. If that is unknown, it reports a gap.
func (l *listing) restoreTime(source string) time.Time {
	at, err := l.restoredAt()
	if err != nil {
		l.addGap(todoapi.TodoGap{Source: source, Detail: l.Mask(err.Error())})
	}
	return at
}

// markRestored limits an item to its messages or records that predate a restore, if it has any. Sending those anyway
// must not apply to later ones, which are listed afterwards.
func markRestored(item *todoapi.TodoItem, restoredAt time.Time) {
	if item.Since.Before(restoredAt) {
		item.Restored, item.AsOf = true, restoredAt
	}
}

// addRestoredJobs adds the jobs that a restore has paused.
func (l *listing) addRestoredJobs(ctx context.Context) error {
	states, err := l.JobStates(ctx)
	for _, job := range pause.HeldJobs(l.Snapshot(), states) {
		item := itemOfPause(todoapi.PausedSource, job.Name, job.Since, odb.Admin)
		item.Lost = &todoapi.TodoPeriod{To: job.Since}
		l.add(item, "job")
	}
	return err
}
