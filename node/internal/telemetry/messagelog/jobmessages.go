package messagelog

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/node/wire/messageapi"
)

// JobRunOf returns the ID of the job run that a message belongs to.
func JobRunOf(m messageapi.Message) (run string, ok bool) {
	return strings.CutPrefix(m.Identity, jobRunKeyPrefix)
}

// FailedJobMessages returns the IDs of the newest unresolved messages with which a job has called a service before a time.
func (l *Log) FailedJobMessages(ctx context.Context, job, service string, before time.Time) (ids []string, _ error) {
	q := listQuery{MessageQuery: messageapi.MessageQuery{Job: job, Service: service, To: before, Unresolved: true}, OmitLetters: true}
	found, err := l.messages(ctx, q)
	for _, m := range found.Items {
		ids = append(ids, m.ID)
	}
	return ids, err
}
