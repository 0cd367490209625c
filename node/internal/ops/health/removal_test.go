package health

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/node/internal/traffic/consumer"
)

func TestGapsOutliveTheirNode(t *testing.T) {
	now := time.Now()
	gaps := []readings.Gap{{Cause: "recent", Reported: now}, {Cause: "expired", Reported: now.Add(-2 * readings.ReportGaps)}}
	last := report{Channels: []consumer.Observation{{ChannelStatus: api.ChannelStatus{Channel: "poll"}, Gaps: gaps}}}
	down := nodeReport{previous: &last}
	for name, nodes := range map[string][]nodeReport{"down": {down}, "removed": nil} {
		e := evaluation{now: now, nodes: nodes}
		e.ledger.removed = append(gapsOf(down.View, last), removedBuffer{At: now})
		if got := e.absentGaps(); len(got) != 1 || !strings.Contains(got[0].Text, "recent") {
			t.Errorf("%s: got %v, want only the recent gap", name, got)
		}
	}
}
