package todo

import (
	"context"
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/odb"
)

// stoppedQueues returns how many messages wait in the targets' queues that a failed message has stopped, by service.
// It asks the nodes only if a queue has one.
func (l *listing) stoppedQueues(ctx context.Context, groups []messageapi.FailureGroup) map[string]int64 {
	snap := l.Snapshot()
	isQueue := func(channel string) bool {
		spec, found := odb.Find[*odb.ChannelSpec](snap, "channel", channel)
		return found && model.QueueOf(spec) != ""
	}
	if !slices.ContainsFunc(groups, func(g messageapi.FailureGroup) bool { return isQueue(g.Sample.Channel) }) {
		return nil
	}
	backlogs, _ := l.backlogs() //nolint:errcheck // addOrphanedBacklogs reports it
	waiting := map[string]int64{}
	for _, s := range backlogs {
		waiting[s.Channel] = s.Depth + s.Delayed
	}
	stopped := map[string]int64{}
	for _, c := range l.Consumers(ctx).Channels {
		if c.Cause.Is(base.CausePauseAfter) && isQueue(c.Channel) {
			spec, _ := odb.Find[*odb.ChannelSpec](snap, "channel", c.Channel)
			stopped[spec.Service] = waiting[c.Channel]
		}
	}
	return stopped
}

// markStoppedQueues gives their reason to the items for which a stopped queue waits.
func (l *listing) markStoppedQueues(items []todoapi.TodoItem) {
	for i, item := range items {
		waiting, stopped := l.stopped[item.Service]
		stops := item.Kind == todoapi.KindOutcome || item.Kind == todoapi.KindFailedMessages
		if stopped && stops && item.Reason != todoapi.ReasonOrphaned {
			items[i].Reason, items[i].Waiting = todoapi.ReasonQueueStopped, waiting
		}
	}
}

// rank orders first the pause that other actions must wait for, and then the items that hold up other messages.
func rank(item todoapi.TodoItem) int {
	switch {
	case item.Kind == todoapi.KindPaused && item.Reason == todoapi.PausedCluster:
		return 0
	case item.Reason == todoapi.ReasonQueueStopped:
		return 1
	}
	return 2
}
