package readings

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

func TestFullQueueReportsItsLoss(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	r.read(maxInMemory + 2)
	r.wantGap(causeFull, r.times[maxInMemory], r.clock)
	if s := r.status(); s.Gaps[0].Readings != 2 || len(s.Problems) != 1 {
		t.Errorf("got %+v, want 2 dropped readings and a problem", s)
	}
	if r.settle(r.pop(), connector.Done); !r.read(1) {
		t.Error("a settled message has not freed its capacity")
	}
	r.deliver()
}

func TestLatestDroppedChangeFollows(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	r.read(maxInMemory)
	r.clock = r.clock.Add(time.Second)
	r.AddChange("alarm", []byte(`{"value":1}`))
	r.AddChange("alarm", []byte(`{"value":2}`))
	r.wantGap(causeFull, r.times[maxInMemory-1], r.clock)
	for range maxInMemory {
		r.settle(r.pop(), connector.Done)
	}
	r.AddChange("alarm", []byte(`{"value":3}`))
	for _, want := range []string{`{"overflow":true,"value":2}`, `{"value":3}`} {
		if d := r.pop(); d == nil || string(d.Body) != want || d.Key != "variable/alarm" {
			t.Errorf("got %+v, want %s with the variable as its key", d, want)
		}
	}
}

func TestStalledDrainFailsOrRetainsTheRest(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		r := newRig(t, "memory")
		r.read(3)
		drained := make(chan struct{})
		go func() { r.Drain(t.Context(), nil); close(drained) }()
		d := r.pop()
		<-d.Revoked
		r.settle(d, connector.Returned)
		for i, verdict := range []connector.Verdict{connector.Dead, connector.Returned} {
			if d = r.pop(); r.decode(d)[0].Number != i+1 || d.Fault == nil || d.Fault.Code != connector.CodeChannelStopped {
				t.Errorf("got %+v, want reading %d as a dead letter", d, i+1)
			}
			r.settle(d, verdict)
		}
		<-drained
		r.start()
		if got := r.deliver(); !slices.Equal(got, []int{2, 3}) {
			t.Errorf("got %v, want the readings without a dead letter", got)
		}
	})
}

func TestBatchIsCompleteAndStable(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		r := newRig(t, "disk")
		r.rules.Batch = odb.Duration(10 * time.Second)
		r.start()
		r.read(3)
		started := time.Now()
		first, _ := r.Next(t.Context())
		if len(r.decode(first)) != 3 || time.Since(started) != 10*time.Second {
			t.Errorf("got %s after %s", first.Body, time.Since(started))
		}
		r.clock = r.clock.Add(-time.Hour)
		r.read(2)
		r.crash()
		if again := r.pop(); again.ID != first.ID || !again.Redelivered || string(again.Body) != string(first.Body) {
			t.Errorf("got %s %s, want %s %s", again.ID, again.Body, first.ID, first.Body)
		}
		if got := r.deliver(); !slices.Equal(got, []int{4, 5}) {
			t.Errorf("got %v, want the unfinished batch", got)
		}
	})
}

func TestBacklogRetainsTheChannelsFormerName(t *testing.T) {
	t.Parallel()
	for _, batch := range []time.Duration{0, time.Hour} {
		r := newRig(t, "disk")
		r.rules.Batch = odb.Duration(batch)
		for _, r.name = range []string{"m3", "m1"} {
			r.start()
			r.read(1)
		}
		r.crash()
		for _, want := range []string{"m3", ""} {
			var got testReading
			if r.must(json.Unmarshal(r.pop().Body, &got)); got.Channel != want {
				t.Errorf("got %+v, want the channel %q", got, want)
			}
		}
	}
}
