package lb

import (
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// Requests on a frozen node fail over as far as the budget allows. The rest wait, and are aborted
// when the node stays down or is removed.
func TestRequestsOfALostNode(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for name, tc := range map[string]struct {
		resumes, leaves bool
		after           time.Duration
		lost            bool
	}{
		"it comes back":    {resumes: true},
		"it stays away":    {after: abortAfterDown + time.Second}, // the budget has been refilled
		"it left for good": {leaves: true, lost: true},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b, all := newBubbleCluster(t, Limits{}, "a")
				resume := all[0].stop()
				defer resume()
				b.Local().SetState(Draining)
				const requests = 2 * retryReserve
				var ended, good atomic.Int64
				for range requests {
					go func() {
						if sendMany(b, 1, "GET") == 0 {
							good.Add(1)
						}
						ended.Add(1)
					}()
				}
				time.Sleep(10 * time.Millisecond)
				b.Local().SetState(Up)
				time.Sleep(2 * time.Second)
				moved := ended.Load()
				if moved < retryReserve || moved >= requests || good.Load() != moved {
					t.Errorf("%d of %d requests were moved, %d went well", moved, requests, good.Load())
				}
				if tc.resumes {
					resume()
				}
				if tc.leaves {
					b.SetRemotes(nil)
				}
				time.Sleep(tc.after + 2*time.Second)
				if n := ended.Load(); n != requests || (good.Load() == requests) == tc.lost {
					t.Errorf("then %d of %d ended, %d went well", n, requests, good.Load())
				}
			})
		})
	}
}

// A node that membership reports as gone is not checked, but its requests are still aborted.
func TestRequestsOfADepartedNode(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		b, all := newBubbleCluster(t, Limits{}, "a")
		defer all[0].stop()()
		b.Local().SetState(Draining)
		get, post := make(chan int, 1), make(chan int, 1)
		go func() { get <- sendMany(b, 1, "GET") }()
		go func() { post <- sendMany(b, 1, "POST") }()
		time.Sleep(10 * time.Millisecond)
		b.Local().SetState(Up)
		gone := all[0].remote()
		gone.State = Down
		b.SetRemotes([]Remote{gone})
		time.Sleep(2 * time.Second)
		if len(get) != 1 || len(post) != 0 || <-get != 0 {
			t.Error("after 2 s the GET was not answered by this node, or the POST has ended")
		}
		time.Sleep(abortAfterDown)
		if len(post) != 1 || <-post != 1 {
			t.Error("the POST has not failed, though its node is gone for long")
		}
	})
}
