package send

import (
	"testing"

	"signalbox.internal/node/wire/channelapi"
)

func TestFileGoesToAConsumingNode(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ self, other, want string }{
		{channelapi.ChannelUp, channelapi.ChannelUp, "self"},
		{channelapi.ChannelStandby, channelapi.ChannelUp, "other"},
		{channelapi.ChannelDown, channelapi.ChannelPaused, "other"},
		{channelapi.ChannelDown, channelapi.ChannelStandby, "self"},
		{channelapi.ChannelStandby, channelapi.ChannelStandby, ""},
	} {
		all := channelapi.Consumers{Channels: []channelapi.ChannelSummary{
			{ChannelStatus: channelapi.ChannelStatus{Channel: "unrelated"}, Nodes: []channelapi.ChannelStatus{{Node: "third", State: channelapi.ChannelUp}}},
			{ChannelStatus: channelapi.ChannelStatus{Channel: "stock"}, Nodes: []channelapi.ChannelStatus{{Node: "other", State: tc.other}, {Node: "self", State: tc.self}}},
		}}
		if got := consumerOf(all, "stock", "self"); got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
