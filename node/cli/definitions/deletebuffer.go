package definitions

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/backlog"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// confirmBufferLoss reports what waits in the buffer of a channel, and asks before the channel is deleted.
// The count must be read first, because a deleted channel no longer reports it.
func (a *app) confirmBufferLoss(ctx context.Context, c *client.Client, d odb.Definition, yes bool) error {
	if d.Kind != "channel" || !backlog.HasBuffer(d.Spec) {
		return nil
	}
	name := screen.Clean(d.Name)
	switch count, known := bufferedCount(ctx, c, d.Name); {
	case !known:
		a.Warn("channel %s is not running or its node does not respond, so its buffer may hold messages; deleting it prevents their delivery", name)
	case count > 0:
		a.Warn("channel %s has %s in its buffer; deleting it prevents their delivery", name, backlog.WaitingText(count))
	default:
		return nil
	}
	// Scripts for earlier releases delete device channels without --yes.
	if yes || !isMQTT(d) && !command.IsTerminal(a.Env.Stdin) {
		return nil
	}
	return a.Confirm("delete channel " + name + " with its buffer")
}

func bufferedCount(ctx context.Context, c *client.Client, name string) (count int64, known bool) {
	consumers, err := c.Call(ctx, channelapi.ListConsumers, wire.None{})
	if err != nil {
		return 0, false
	}
	for _, channel := range consumers.Channels {
		if channel.Channel == name && channel.Backlog != nil {
			return channel.Backlog.Messages, true
		}
	}
	return 0, false
}

func isMQTT(channel odb.Definition) bool {
	var spec struct{ Transport string }
	return json.Unmarshal(channel.Spec, &spec) == nil && spec.Transport == "mqtt"
}
