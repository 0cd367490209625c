package health

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/ops/alerts/wording"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

func gapTime(second int) time.Time { return time.Date(2030, 1, 1, 0, 0, second, 0, time.UTC) }

func gapsOn(node string, gaps ...readings.Gap) []consumer.Observation {
	return []consumer.Observation{{ChannelStatus: channelapi.ChannelStatus{Channel: "meter", Node: node}, Gaps: gaps}}
}

func TestTakeoverAfterACrashIsOneGap(t *testing.T) {
	t.Parallel()
	crashed := gapsOn("a", readings.Gap{From: gapTime(10), To: gapTime(59), Alive: gapTime(10), Cause: "the node stopped unexpectedly"})
	successor := gapsOn("b", readings.Gap{From: gapTime(10), To: gapTime(20), Cause: "no node held the channel's lease"})
	up, down := newEvaluation("site", new(odb.Snapshot)), newEvaluation("site", new(odb.Snapshot))
	up.observeLostReadings("meter", append(successor, crashed...))
	var b member.View
	b.Name = "b"
	down.absent = gapsOf(b, report{Channels: successor})
	down.observeLostReadings("meter", crashed)
	const want = "2030-01-01T00:00:10Z to 2030-01-01T00:00:20Z: the node stopped unexpectedly, on node a, until node b took over"
	for _, f := range append(up.findings, down.findings...) {
		if f.Value != 1 || f.Detail != want {
			t.Errorf("got %v gaps: %s; want %s", f.Value, f.Detail, want)
		}
	}
}

func TestNotificationNamesTheTimeOfAGap(t *testing.T) {
	t.Parallel()
	e := newEvaluation("site", new(odb.Snapshot))
	e.observeLostReadings("meter", gapsOn("a", readings.Gap{From: gapTime(10), To: gapTime(20)}, readings.Gap{From: gapTime(1), To: gapTime(2)}))
	e.observeLostReadings("broker", gapsOn("a", readings.Gap{From: gapTime(10), To: gapTime(20), Possible: true}))
	e.absent = []removedBuffer{{Channel: "removed", From: gapTime(10), At: gapTime(20)}}
	e.observeLostReadings("removed", nil)
	e.observeLostMessages("orders", []consumer.Observation{{SourceGaps: []consumer.Gap{{Found: gapTime(20)}}}})
	if len(e.findings) != 4 {
		t.Fatalf("got %+v, want 4 findings", e.findings)
	}
	for _, f := range e.findings {
		for _, language := range []wording.Language{wording.English, wording.German} {
			text := language.Cause("cause."+f.Cause.Code, wording.Params(f.Cause))
			hasStart := f.Name == "orders" || strings.Contains(text, "2030-01-01T00:00:10Z")
			if !hasStart || !strings.Contains(text, "2030-01-01T00:00:20Z") {
				t.Errorf("%s: got %q, want the gap's times", f.Name, text)
			}
		}
	}
}
