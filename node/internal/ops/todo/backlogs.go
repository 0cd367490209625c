package todo

import (
	"cmp"
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// addOrphanedBacklogs adds one item for each queue whose messages have no consumer.
func (l *listing) addOrphanedBacklogs(ctx context.Context) error {
	all, err := l.backlogs()
	orphans := slices.DeleteFunc(slices.Clone(all), func(s topicapi.Subscription) bool { return s.State != topicapi.SubscriptionOrphaned })
	topics.NameDeleted(ctx, l.History, orphans)
	for _, s := range orphans {
		item := todoapi.TodoItem{
			Kind:    todoapi.KindBacklog,
			Subject: cmp.Or(s.Channel, s.FormerChannel, s.Topic, s.ID),
			Count:   s.Depth + s.Delayed,
			Action:  todoapi.ActionMove,
			Role:    odb.Admin,
			Backlog: &s,
		}
		if s.Depth > 0 {
			item.Since = l.started.Add(-time.Duration(s.Oldest * float64(time.Second))).Truncate(time.Second)
		}
		l.add(item, s.ID)
	}
	return err
}

// addRestoredChannels adds the backlogs and sources that a restore holds, and the MCP channels whose request IDs it has lost.
func (l *listing) addRestoredChannels(context.Context) error {
	snap := l.Snapshot()
	for _, channel := range odb.Each[*odb.ChannelSpec](snap) {
		restored := snap.ChannelControls()[channel.ID].Restored
		item := itemOfPause(todoapi.PausedBacklog, channel.Name, restored.At, odb.Admin)
		item.Lost = &todoapi.TodoPeriod{From: restored.Backup, To: restored.At}
		switch {
		case restored.Messages > 0 && channel.S.Queued(): // otherwise it is orphaned
			item.Count, item.Service = restored.Messages, channel.S.Service
		case restored.Source:
			item.Reason, item.Service = todoapi.PausedSource, channel.S.Service
		case restored.Messages == 0 && !restored.At.IsZero():
			item.Kind, item.Action, item.Reason = todoapi.KindRequestIDs, todoapi.ActionReview, ""
		default:
			continue
		}
		l.add(item, "")
	}
	return nil
}
