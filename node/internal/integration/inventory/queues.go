package inventory

import (
	"slices"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// isQueueService reports whether a service delivers the queue of a target.
func (p Package) isQueueService(name string) bool {
	return slices.ContainsFunc(p.Model.Targets, func(t model.Target) bool { return t.IsQueued() && model.QueueService(p.Model.Name, t) == name })
}

// addService keeps the services of queues last, so that the first service is the one that runs the integration.
func (in *Integration) addService(s odb.Named[*odb.ServiceSpec]) {
	i := slices.IndexFunc(in.Services, func(other odb.Named[*odb.ServiceSpec]) bool { return in.isQueueService(other.Name) })
	if i < 0 || in.isQueueService(s.Name) {
		i = len(in.Services)
	}
	in.Services = slices.Insert(in.Services, i, s)
}

// QueueChannels returns the channels of the queue with a [model.Target.QueueID].
func (in *Integration) QueueChannels(id string) []odb.Named[*odb.ChannelSpec] {
	return slices.DeleteFunc(slices.Clone(in.Queues), func(d odb.Named[*odb.ChannelSpec]) bool { return model.QueueOf(d.S) != id })
}

// TargetQueues describes the queues in the order of their targets. activities are by the name of the service.
func (in *Integration) TargetQueues(status Status, backlogs []topicapi.Subscription, activities map[string]integrationapi.Activity) (queues []integrationapi.TargetQueue) {
	for _, t := range in.Model.Targets {
		if !t.IsQueued() {
			continue
		}
		q := integrationapi.TargetQueue{Name: t.QueueID(), Target: t.Name, Connection: t.Connection, Service: model.QueueService(in.Model.Name, t), State: integrationapi.StateMissing}
		q.Delivered = activities[q.Service].Total.Written
		if channels := in.QueueChannels(q.Name); len(channels) > 0 {
			d := channels[0]
			q.Channel = d.Name
			setQueueState(&q, d.S, status.Controls[d.ID], status.Consumers[d.Name])
			if i := slices.IndexFunc(backlogs, func(s topicapi.Subscription) bool { return s.ID == d.ID }); i >= 0 {
				q.Waiting, q.OldestSeconds, q.Rejected = backlogs[i].Depth+backlogs[i].Delayed, backlogs[i].Oldest, backlogs[i].DeadLetters
			}
		}
		queues = append(queues, q)
	}
	return queues
}

func setQueueState(q *integrationapi.TargetQueue, spec *odb.ChannelSpec, control odb.ChannelControl, live channelapi.ChannelStatus) {
	switch {
	case control.Paused:
		q.State, q.Cause = integrationapi.StatePaused, base.NewCause(base.CauseOperator, "by", control.By)
	case !spec.Enabled:
		q.State = integrationapi.StateDisabled
	case live.Cause.Is(base.CausePauseAfter):
		q.State = integrationapi.StateStopped
	case live.Cause.Is(base.CauseRateLimited), live.Cause.Is(base.CauseChannelRestarting):
		q.State = integrationapi.StateActive
	case live.State == channelapi.ChannelDown && live.Reason != "connecting", live.State == channelapi.ChannelPaused, live.Cause.Is(base.CauseRetrying):
		q.State, q.Reason, q.Cause = integrationapi.StateBlocked, live.Reason, live.Cause
	default:
		q.State = integrationapi.StateActive
	}
}
