package consumer

import (
	"log/slog"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

func TestReplacingFailedNodeReportsGap(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	buffers := readings.NewStore("", func() time.Time { return now }, slog.New(slog.DiscardHandler))
	channel := odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{Transport: "mqtt", Nodes: "dead"}}
	channel.ID = "c1"
	cr := &channelRunner{channel: channel, m: &Manager{buffers: buffers, cfg: Config{Node: "a", NodeUp: func(name string) bool { return name != "dead" }}}}
	cr.followNamedNode(t.Context())()
	now = now.Add(2 * time.Minute)
	buffers.Buffer(channel).WatchBroker(func() readings.Flow { return readings.Flow{} })()
	if gaps := buffers.Status("c1").Gaps; len(gaps) != 1 || !gaps[0].Possible {
		t.Errorf("got the gaps %v, want one possible gap", gaps)
	}
}
