package consumer_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/traffic/consumer"
)

func TestIdleNodesDoNotHideAStalledChannel(t *testing.T) {
	stalled := api.ChannelStatus{Node: "b", State: api.ChannelPaused, Waiting: 1, Reason: "erp is down"}
	for name, c := range map[string]struct {
		first, second api.ChannelStatus
		want          string
	}{
		"idle and stalled":    {api.ChannelStatus{Node: "a", State: api.ChannelUp}, stalled, api.ChannelPaused},
		"working and stalled": {api.ChannelStatus{Node: "a", State: api.ChannelUp, InFlight: 1}, stalled, api.ChannelUp},
		"idle and drained":    {api.ChannelStatus{Node: "a", State: api.ChannelUp}, api.ChannelStatus{Node: "b", State: api.ChannelPaused}, api.ChannelUp},
	} {
		if got := consumer.Summarize([]api.ChannelStatus{c.first, c.second})[0].State; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestSummaryQualifiesAConsumerThatDidNotRespond(t *testing.T) {
	standby := api.ChannelStatus{Node: "a", State: api.ChannelStandby, Reason: "node b consumes this channel"}
	got := consumer.Summarize([]api.ChannelStatus{standby})[0]
	if got.State != api.ChannelStandby || !strings.HasPrefix(got.Reason, "node b should consume this channel, but is not responding") {
		t.Errorf("got %s: %s", got.State, got.Reason)
	}
}
