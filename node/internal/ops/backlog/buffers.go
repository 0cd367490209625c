package backlog

import (
	"context"
	"encoding/json"
	"slices"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/wire/channelapi"
)

// unknownCount is the backlog of a channel that is not running, or of which a node does not respond.
const unknownCount = -1

type bufferSettings struct {
	Transport string
	Readings  struct{ Buffer string }
}

// HasBuffer reports whether a channel's messages are readings that wait on the nodes.
func HasBuffer(channel json.RawMessage) bool {
	var spec bufferSettings
	return json.Unmarshal(channel, &spec) == nil && readings.HasBuffer(spec.Transport, spec.Readings.Buffer)
}

// deliversBuffer reports whether a channel delivers the backlog in its buffer. An MQTT channel does so
// even if the buffer is turned off.
func deliversBuffer(channel json.RawMessage) bool {
	var spec bufferSettings
	return json.Unmarshal(channel, &spec) == nil && (readings.Buffered(spec.Transport) || readings.FromBroker(spec.Transport))
}

// countReadings adds the backlogs of the stopped channels that have a buffer to waiting.
func (k Checker) countReadings(ctx context.Context, stopped []stoppedConsumer, waiting map[string]int64) {
	buffered := slices.DeleteFunc(slices.Clone(stopped), func(s stoppedConsumer) bool { return !s.buffered })
	if len(buffered) == 0 {
		return
	}
	all := k.Consumers(ctx).Channels
	for _, s := range buffered {
		waiting[s.queue] = unknownCount
		if i := slices.IndexFunc(all, func(c channelapi.ChannelSummary) bool { return c.Channel == s.name && c.Backlog != nil }); i >= 0 {
			waiting[s.queue] = all[i].Backlog.Messages
		}
	}
}

func lostReadingsText(count int64) string {
	text := "any waiting messages"
	if count != unknownCount {
		text = WaitingText(count)
	}
	return text + " in its buffer; such readings are not delivered, and are reported as a gap"
}
