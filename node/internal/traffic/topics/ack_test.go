package topics_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
)

// trickle settles one message per second, and returns the queue's depth a second after each and
// three seconds after the last.
func trickle(t *testing.T, settings string, verdicts []connector.Verdict) (depths []int64) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		c := channel(t, "c", `"name":"orders"`+settings)
		r := newRig(t, nil, topics.Config{Poll: time.Second}, c)
		s := r.receive(c)
		depthAfter := func(d time.Duration) {
			<-time.After(d) // simulated time
			states, err := r.db.QueueStates(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			depths = append(depths, states[0].Messages)
		}
		for i, v := range verdicts {
			r.publish(fmt.Sprint(i))
			r.settle(v, r.next(s, fmt.Sprint(i)))
			depthAfter(time.Second)
		}
		depthAfter(2 * time.Second)
	})
	return depths
}

func TestAcknowledgementsOfATrickleShareWrites(t *testing.T) {
	done := func(n int) []connector.Verdict { return slices.Repeat([]connector.Verdict{connector.Done}, n) }
	for name, c := range map[string]struct {
		settings string
		verdicts []connector.Verdict
		want     []int64 // after the first ten, which are never deferred
	}{
		"ten at a time, the rest after a pause": {"", done(22), []int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 0, 1, 2, 0}},
		"a dead letter is not deferred":         {"", append(done(12), connector.Dead), []int64{1, 2, 0, 0}},
		"few messages fit":                      {`,"max_messages":999`, done(12), []int64{0, 0, 0}},
		"few bytes fit":                         {`,"max_bytes":"20KiB"`, done(12), []int64{0, 0, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			if got, want := trickle(t, c.settings, c.verdicts), append(make([]int64, 10), c.want...); !slices.Equal(got, want) {
				t.Errorf("the depths are %v, want %v", got, want)
			}
		})
	}
}
