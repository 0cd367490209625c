package health

import (
	"fmt"

	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// backlogs returns the number of waiting messages by channel. A queue in the ODB is known even if
// its channel is disabled; any other source is measured by the nodes that consume it.
func (e *evaluation) backlogs() map[string]int64 {
	all, measured := map[string]int64{}, map[string]*channelapi.ChannelBacklog{}
	for _, n := range e.nodes {
		for name, depth := range n.Queues {
			all[name] = max(all[name], depth)
		}
		for _, c := range n.Channels {
			if c.Backlog != nil {
				measured[c.Channel] = consumer.MergeBacklog(measured[c.Channel], c.ChannelStatus)
			}
		}
	}
	for name, backlog := range measured {
		if spec, ok := odb.Find[*odb.ChannelSpec](e.snap, "channel", name); ok && !spec.Queued() {
			all[name] = backlog.Messages
		}
	}
	return all
}

func (e *evaluation) observeBacklogs() {
	for name, n := range e.waiting {
		o := observe(healthapi.ConditionBacklog, "channel", name, fmt.Sprintf("Channel %s has a backlog of %s.", name, plural(n, "message")))
		o.Value = float64(n)
		e.add(o)
	}
}
