package readings

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const partlyDelivered = "may have been delivered"

// crashAndStandBy restarts the node a minute after a crash, while another holds the lease.
func (r *rig) crashAndStandBy() {
	r.store.save()
	r.read(20)
	history := r.store.Status("c1").history
	r.shutDown()
	r.clock = r.clock.Add(time.Minute)
	b := r.store.buffer("c1")
	history.Unsaved = time.Time{}
	b.restore(history)
	b.Standby(r.clock)
}

func TestFailedNodeReportsNoTimeAfterTheTakeover(t *testing.T) {
	t.Parallel()
	for cause, fail := range map[string]func(*rig){
		causeCrash: (*rig).crashAndStandBy,
		causeLease: func(r *rig) {
			r.read(20)
			r.Close()
			r.buffer.LeaseLost()
			r.clock = r.clock.Add(time.Hour)
			r.buffer.Standby(r.clock)
		},
	} {
		r := newRig(t, "disk")
		fail(r)
		own := NodeGap{Gap: r.status().Gaps[0], Node: "a"}
		if got := MergeTakeovers([]NodeGap{own}); len(got) != 1 || got[0].Gap != own.Gap || !strings.Contains(got[0].String(), partlyDelivered) {
			t.Errorf("%s: got %v without a takeover, want %v as an estimate", cause, got, own.Gap)
		}
		failed := r.times[19]
		takeover := NodeGap{Gap: Gap{From: failed, To: failed.Add(10 * time.Second), Cause: causeTakeover}, Node: "b"}
		got := MergeTakeovers([]NodeGap{takeover, own})
		if len(got) != 1 || got[0].Cause != cause || !got[0].From.Equal(own.From) || !got[0].To.Equal(takeover.To) {
			t.Errorf("%s: got %v, want one gap from %v to %v", cause, got, own.From, takeover.To)
		}
	}
}

func TestCrashWithoutADiskBufferIsAnEstimate(t *testing.T) {
	t.Parallel()
	for buffer, want := range map[string]bool{"memory": true, "disk": false} {
		r := newRig(t, buffer)
		r.read(20)
		r.crash()
		if got := (NodeGap{Gap: r.status().Gaps[0]}).String(); strings.Contains(got, partlyDelivered) != want {
			t.Errorf("%s: got %q, want an estimate: %t", buffer, got, want)
		}
	}
}

func TestMergeTakeovers(t *testing.T) {
	t.Parallel()
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	type period struct {
		from, to  int64
		estimated bool
	}
	for name, test := range map[string]struct {
		own      Gap
		from, to int64 // of the takeover
		want     []period
	}{
		"crash":                   {Gap{From: at(100), To: at(160), Alive: at(100), Cause: causeCrash}, 99, 110, []period{{99, 110, false}}},
		"late takeover":           {Gap{From: at(100), To: at(160), Alive: at(100), Cause: causeCrash}, 99, 400, []period{{99, 400, false}}},
		"suspension":              {Gap{From: at(100), To: at(900), Alive: at(100), Cause: causeSuspended}, 99, 110, []period{{99, 110, false}}},
		"open at the crash":       {Gap{From: at(10), To: at(160), Alive: at(90), Cause: causeFull}, 99, 110, []period{{10, 110, true}, {99, 110, false}}},
		"older readings are lost": {Gap{From: at(10), To: at(160), Alive: at(90), Cause: causeCrash}, 20, 30, []period{{10, 160, true}, {20, 30, false}}},
		"unrelated takeover":      {Gap{From: at(100), To: at(900), Alive: at(100), Cause: causeLease}, 500, 510, []period{{100, 900, true}, {500, 510, false}}},
		"the node polls again":    {Gap{From: at(100), To: at(900), Cause: causeCrash}, 99, 110, []period{{100, 900, true}, {99, 110, false}}},
		"broker":                  {Gap{From: at(100), To: at(900), Alive: at(100), Possible: true}, 99, 110, []period{{100, 900, false}, {99, 110, false}}},
	} {
		takeover := NodeGap{Gap: Gap{From: at(test.from), To: at(test.to), Cause: causeTakeover}, Node: "b"}
		var got []period
		for _, g := range MergeTakeovers([]NodeGap{{Gap: test.own, Node: "a"}, takeover}) {
			got = append(got, period{g.From.Unix(), g.To.Unix(), strings.Contains(g.String(), partlyDelivered)})
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
