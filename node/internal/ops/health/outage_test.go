package health

import (
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/odb"
)

func TestOutageCoversItsEffectsUntilTheyCouldCatchUp(t *testing.T) {
	t.Parallel()
	h := history{t: t, now: time.Now()}
	backlog := map[string]int64{"files": 2000}
	down, up := []peer.Reply[report]{reply("a", report{Connections: sftpDown, Queues: backlog}, nil)}, []peer.Reply[report]{reply("a", report{Queues: backlog}, nil)}
	for i, step := range []struct {
		delay       time.Duration
		down, alert bool
	}{
		{0, true, false},
		{time.Hour, true, false},
		{time.Second, false, false},
		{catchUpTime - 2*time.Second, false, false},
		{time.Second, false, true},
		{time.Second, true, true}, // its alert has fired, and must not resolve
	} {
		replies, want := up, []string{"backlog files"}
		if step.down {
			replies, want = down, []string{"connection-down sftp", "backlog files"}
		}
		if f := h.expect(step.delay, replies, want...).Findings[len(want)-1]; f.NoAlert == step.alert || (f.CausedBy == "") != step.alert {
			t.Fatalf("step %d: the backlog is %+v; want an alert: %t", i, f, step.alert)
		}
	}
}

func TestRequestsLeaveTheWindow(t *testing.T) {
	t.Parallel()
	snap, err := odb.NewSnapshot(1, []odb.Definition{{Kind: "channel", Name: "in", Spec: []byte(`{"path":"/in","service":"load"}`)}})
	recorder, _ := stats.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	var windows requestWindows
	for range minTimed {
		recorder.ChannelEnd("in", 200, 6*time.Second, 0, 0)
	}
	for start, minute := time.Now(), 0; minute < 8; minute++ {
		windows.sample(recorder, start.Add(time.Duration(minute)*time.Minute))
		if got, slow := windows.report(snap, enabledRules(snap))["in"]; slow != (minute < 6) {
			t.Errorf("after %d minutes: %+v", minute, got)
		}
		recorder.ChannelEnd("in", 200, time.Millisecond, 0, 0)
	}
}
