package consumer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
)

func TestTimesFollowTheClustersClock(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		now := func() time.Time { return time.Now().Add(-48 * time.Hour) }
		s, b, seen := newStore("right", "ahead"), &broker{}, make(chan time.Time, 1)
		h := &handler{do: func(_ context.Context, c *service.Call) error {
			seen <- c.Message.Time
			return errors.New("broken")
		}}
		b.publish("", "1")
		r := run(t, "ahead", s, b, h, `,"attempts":1,"expect_every":"10m"`, func(cfg *consumer.Config) { cfg.Now = now })
		status := r.status()
		for what, got := range map[string]time.Time{
			"message": <-seen, "dead letter": s.deadLetters()[0].At, "state": status.Since, "last message": status.LastMessage, "backlog": status.Backlog.Measured,
		} {
			if !got.Equal(now()) {
				t.Errorf("the time of the %s is %s, want %s", what, got, now())
			}
		}
		pass(9 * time.Minute)
		r.wantProblem("")
		pass(2 * time.Minute)
		r.wantProblem("no message has arrived")
	})
}
