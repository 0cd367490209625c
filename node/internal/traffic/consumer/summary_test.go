package consumer_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/channelapi"
)

func TestIdleNodesDoNotHideAStalledChannel(t *testing.T) {
	stalled := channelapi.ChannelStatus{Node: "b", State: channelapi.ChannelPaused, Waiting: 1, Reason: "erp is down"}
	for name, c := range map[string]struct {
		first, second channelapi.ChannelStatus
		want          string
	}{
		"idle and stalled":    {channelapi.ChannelStatus{Node: "a", State: channelapi.ChannelUp}, stalled, channelapi.ChannelPaused},
		"working and stalled": {channelapi.ChannelStatus{Node: "a", State: channelapi.ChannelUp, InFlight: 1}, stalled, channelapi.ChannelUp},
		"idle and drained":    {channelapi.ChannelStatus{Node: "a", State: channelapi.ChannelUp}, channelapi.ChannelStatus{Node: "b", State: channelapi.ChannelPaused}, channelapi.ChannelUp},
	} {
		if got := consumer.Summarize([]channelapi.ChannelStatus{c.first, c.second})[0].State; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestSummaryQualifiesAConsumerThatDidNotRespond(t *testing.T) {
	standby := channelapi.ChannelStatus{Node: "a", State: channelapi.ChannelStandby, Reason: "node b consumes this channel"}
	got := consumer.Summarize([]channelapi.ChannelStatus{standby})[0]
	if got.State != channelapi.ChannelStandby || !strings.HasPrefix(got.Reason, "node b should consume this channel, but is not responding") {
		t.Errorf("got %s: %s", got.State, got.Reason)
	}
}
