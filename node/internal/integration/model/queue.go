package model

import (
	"cmp"
	"regexp"
	"strings"

	"signalbox.internal/odb"
)

// The values of [Target.OnReject].
const (
	OnRejectContinue = "continue"
	OnRejectStop     = "stop"
)

// queueInfix separates the names of an integration and of its queue.
const queueInfix = ".queue."

var notInQueueName = regexp.MustCompile(`[^\pL\p{Nd}]+`)

// IsQueued reports whether the target has a queue of its own.
func (t Target) IsQueued() bool { return t.Queue != nil && *t.Queue }

// QueueID returns the name of the target's queue within its integration. It has only lowercase letters, digits and
// hyphens, and is empty if the name has no letter or digit.
func (t Target) QueueID() string {
	name := strings.ToLower(odb.CleanName(cmp.Or(t.QueueName, t.Name)))
	return strings.Trim(notInQueueName.ReplaceAllString(name, "-"), "-")
}

// QueueService returns the name that the topic, the channel and the service of a target's queue share.
func QueueService(integration string, t Target) string { return integration + queueInfix + t.QueueID() }

// SplitQueueService is the inverse of [QueueService]. It reports false for any other service.
func SplitQueueService(service string) (integration, queue string, ok bool) {
	return strings.CutLast(service, queueInfix)
}

// QueueOf returns the [Target.QueueID] of a generated queue's channel, or "" for any other channel. The channel can
// have been renamed.
func QueueOf(spec *odb.ChannelSpec) string {
	_, queue, ok := SplitQueueService(spec.Service)
	if !ok || spec.Transport != odb.TransportTopic || spec.Topic.Name != spec.Service {
		return ""
	}
	return queue
}
