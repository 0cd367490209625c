package backlog

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/shellword"
)

var (
	channelStranded = message.Template{
		Code: "backlog_stranded",
		Text: "channel {name}: this change would orphan {count} {subject}; wait until its backlog is delivered, or abandon it with signalbox delete channel {place}",
	}
	queueStranded = message.Template{
		Code: "backlog_stranded_queue",
		Text: "channel {name}: this change would orphan {count} {subject}; wait until its backlog is delivered, or abandon it with signalbox delete channel {place}; " +
			"if the target was renamed, set queue_name: {queue} on it",
	}
	subscriptionStranded = message.Template{
		Code: "backlog_stranded_subscription",
		Text: "pubsub {name}: this change would orphan {count} {subject}; wait until the client has read its subscription to {topic}, " +
			"or delete the messages with signalbox topics purge {place}",
	}
	strandedUnknown = message.Template{
		Code: "backlog_stranded_unknown",
		Text: "{kind} {name}: cannot determine whether this change would orphan waiting messages ({details}); try again",
	}
)

// removalDelay is how long a processed message may still count as waiting.
const removalDelay = time.Second

// Stranded returns an error of the plan for each queue or buffer whose waiting messages would lose their consumer.
func (k Checker) Stranded(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) (notices []promotionapi.MergeNotice) {
	// A client must not be able to retain its permission by leaving messages unread.
	stopped := slices.DeleteFunc(plannedStops(snap, changes), func(s stoppedConsumer) bool { return s.revoked })
	waiting, err := k.waitingIn(ctx, stopped)
	for _, s := range stopped {
		var problem *message.Notice
		switch count := waiting[s.queue]; {
		case count > 0:
			problem = s.stranded(snap, count)
		case err != nil && !s.buffered:
			problem = strandedUnknown.New("kind", s.kind, "name", s.name, "details", err.Error())
		default:
			continue
		}
		notices = append(notices, promotionapi.MergeNotice{Code: "invalid", Item: s.kind + "/" + s.name, Message: problem.Text, Cause: problem.Cause})
	}
	return notices
}

// stranded says how to make the change possible.
func (s stoppedConsumer) stranded(snap *odb.Snapshot, count int64) *message.Notice {
	if s.topic != "" {
		return subscriptionStranded.New(Waiting(count, "name", s.name, "topic", s.topic, "place", shellword.Quote(s.queue))...)
	}
	params := Waiting(count, "name", s.name, "place", shellword.Quote(s.name))
	if spec, ok := odb.Find[*odb.ChannelSpec](snap, s.kind, s.name); ok && model.QueueOf(spec) != "" {
		return queueStranded.New(append(params, "queue", model.QueueOf(spec))...)
	}
	return channelStranded.New(params...)
}

// CheckConsumers rejects changes that leave messages [Checker.Stranded].
func (k Checker) CheckConsumers(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error {
	for deadline := time.Now().Add(removalDelay); ; {
		notices := k.Stranded(ctx, snap, changes)
		if len(notices) == 0 {
			return nil
		}
		if time.Now().After(deadline) || !backoff.Sleep(ctx, removalDelay/10) {
			return endpoint.RejectWith(http.StatusConflict, api.CodeConflict, &message.Notice{Text: "nothing was changed: " + notices[0].Message, Cause: notices[0].Cause})
		}
	}
}

// CheckDeployment is [Checker.CheckConsumers] for new code, which stops a consumer by removing its service.
func (k Checker) CheckDeployment(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error {
	var stops []odb.Change
	for _, channel := range odb.Each[*odb.ChannelSpec](snap) {
		removesService := func(c odb.Change) bool {
			return c.Op == odb.Delete && c.Kind == "service" && c.Name == channel.S.Service
		}
		if slices.ContainsFunc(changes, removesService) {
			stops = append(stops, odb.Change{Op: odb.Delete, Kind: channel.Kind, Name: channel.Name})
		}
	}
	return k.CheckConsumers(ctx, snap, stops)
}

// MayStopConsumer reports whether a change needs [Checker.CheckConsumers].
func MayStopConsumer(c odb.Change) bool { return c.Op != odb.Create && hasQueues(c.Kind) }
