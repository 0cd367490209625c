package send

import (
	"testing"

	"signalbox.internal/node/api"
)

func TestFileGoesToAConsumingNode(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ self, other, want string }{
		{api.ChannelUp, api.ChannelUp, "self"},
		{api.ChannelStandby, api.ChannelUp, "other"},
		{api.ChannelDown, api.ChannelPaused, "other"},
		{api.ChannelDown, api.ChannelStandby, "self"},
		{api.ChannelStandby, api.ChannelStandby, ""},
	} {
		all := api.Consumers{Channels: []api.ChannelSummary{
			{ChannelStatus: api.ChannelStatus{Channel: "unrelated"}, Nodes: []api.ChannelStatus{{Node: "third", State: api.ChannelUp}}},
			{ChannelStatus: api.ChannelStatus{Channel: "stock"}, Nodes: []api.ChannelStatus{{Node: "other", State: tc.other}, {Node: "self", State: tc.self}}},
		}}
		if got := consumerOf(all, "stock", "self"); got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
