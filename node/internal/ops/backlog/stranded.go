package backlog

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/shellword"
)

// removalDelay is how long a processed message may still count as waiting.
const removalDelay = time.Second

// Stranded returns an error of the plan for each queue or buffer whose waiting messages would lose their consumer.
func (k Checker) Stranded(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) (notices []promotionapi.MergeNotice) {
	// A client must not be able to retain its permission by leaving messages unread.
	stopped := slices.DeleteFunc(plannedStops(snap, changes), func(s stoppedConsumer) bool { return s.revoked })
	waiting, err := k.waitingIn(ctx, stopped)
	for _, s := range stopped {
		var problem string
		switch count := waiting[s.queue]; {
		case count > 0:
			problem = "this change would orphan " + WaitingText(count) + "; " + s.advice(snap)
		case err != nil && !s.buffered:
			problem = fmt.Sprintf("cannot determine whether this change would orphan waiting messages (%v); try again", err)
		default:
			continue
		}
		notices = append(notices, promotionapi.MergeNotice{Code: "invalid", Item: s.kind + "/" + s.name, Message: s.kind + " " + s.name + ": " + problem})
	}
	return notices
}

// advice says how to make the change possible.
func (s stoppedConsumer) advice(snap *odb.Snapshot) string {
	if s.topic != "" {
		return "wait until the client has read its subscription to " + s.topic + ", or delete the messages with signalbox topics purge " + shellword.Quote(s.queue)
	}
	advice := "wait until its backlog is delivered, or abandon it with signalbox delete channel " + shellword.Quote(s.name)
	if spec, ok := odb.Find[*odb.ChannelSpec](snap, s.kind, s.name); ok && model.QueueOf(spec) != "" {
		advice += "; if the target was renamed, set queue_name: " + model.QueueOf(spec) + " on it"
	}
	return advice
}

// CheckConsumers rejects changes that leave messages [Checker.Stranded].
func (k Checker) CheckConsumers(ctx context.Context, snap *odb.Snapshot, changes []odb.Change) error {
	for deadline := time.Now().Add(removalDelay); ; {
		notices := k.Stranded(ctx, snap, changes)
		if len(notices) == 0 {
			return nil
		}
		if time.Now().After(deadline) || !backoff.Sleep(ctx, removalDelay/10) {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "nothing was changed: %s", notices[0].Message)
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
