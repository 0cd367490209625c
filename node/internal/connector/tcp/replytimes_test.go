package tcp

import (
	"testing"
	"time"
)

func TestQueuedCallsAreSentOnlyWithTimeForTheReply(t *testing.T) {
	t.Parallel()
	const limit = 30 * time.Second
	for reply, want := range map[time.Duration]int{time.Second: 10, 4 * time.Second: 7, 25 * time.Second: 1} {
		var r replyTimes
		start := time.Unix(0, 0)
		now, sent := start, 0
		for ; sent < 10 && r.admit(start, now, limit) == nil; sent++ {
			r.record(now, now.Add(reply))
			now = now.Add(reply)
		}
		if sent != want {
			t.Errorf("replies after %s: %d calls are sent, want %d", reply, sent, want)
		}
		if err := r.admit(now.Add(time.Second), now.Add(9*time.Second), limit); err != nil {
			t.Errorf("a call that waited for no other: %v", err)
		}
	}
}
