package consumer_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// quota is a remote system that accepts so many requests per window.
type quota struct {
	requests   int
	window     time.Duration
	retryAfter *time.Duration // nil: the rest of the window

	mu                       sync.Mutex
	resets                   time.Time
	used, accepted, rejected int
}

func (q *quota) receive() (retryAfter time.Duration, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if time.Until(q.resets) <= 0 {
		q.resets, q.used = time.Now().Add(q.window), 0
	}
	if q.used++; q.used <= q.requests {
		q.accepted++
		return 0, true
	}
	q.rejected++
	if q.retryAfter != nil {
		return *q.retryAfter, false
	}
	return time.Until(q.resets), false
}

func (q *quota) send(ctx context.Context) error {
	for pacer := connector.PacerOf(ctx); ; {
		if err := pacer.Wait(ctx); err != nil {
			return err
		}
		retryAfter, ok := q.receive()
		if ok {
			pacer.Accepted(ctx)
			return nil
		}
		if err := pacer.Throttled(ctx, retryAfter, false); err != nil {
			return err
		}
	}
}

func (q *quota) want(t *testing.T, accepted, mostRejected int) {
	t.Helper()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.accepted != accepted || q.rejected > mostRejected {
		t.Errorf("%d requests were accepted and %d rejected, want %d and at most %d", q.accepted, q.rejected, accepted, mostRejected)
	}
}

// otherPartner is a message that does not use the quota.
const otherPartner = "4711"

// limitedRig has a backlog for a service that writes to a quota, and replaces its errors.
type limitedRig struct {
	*rig
	broker  *broker
	handler *handler
}

func runLimited(t *testing.T, q *quota, messages, requestsEach int, connection, channel string) *limitedRig {
	t.Helper()
	r := &limitedRig{broker: &broker{prefetch: 100}}
	r.handler = &handler{do: func(ctx context.Context, c *service.Call) error {
		if strings.Contains(string(c.Input), otherPartner) {
			return nil
		}
		for range requestsEach {
			if q.send(r.box.Limits().Pace(ctx, "crm", c)) != nil {
				return errors.New("forwarding failed")
			}
			c.NoteEffect()
		}
		return nil
	}}
	r.rig = run(t, "n", newStore("n"), r.broker, r.handler, channel)
	r.apply(connectortest.Specs{"crm": connectortest.HTTPSpec("http://crm.test", connection)})
	for i := range messages {
		r.broker.publish("", strconv.Itoa(i))
	}
	return r
}

func TestThrottledBacklogUsesNoAttempts(t *testing.T) {
	testkit.NoRerun(t)
	for name, c := range map[string]struct {
		quota        *quota
		mostRejected int
	}{
		"beyond the deadline": {&quota{requests: 5, window: 40 * time.Second}, 14},
		"within the deadline": {&quota{requests: 5, window: 10 * time.Second}, 14},
		"no Retry-After":      {&quota{requests: 5, window: 40 * time.Second, retryAfter: new(time.Duration)}, 49},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				r := runLimited(t, c.quota, 40, 1, "", `,"attempts":1,"max_in_flight":8`)
				pass(5500 * time.Millisecond)
				r.wantPaused("crm is throttled", base.CauseThrottled, "connection", "crm")
				pass(10 * time.Minute)
				c.quota.want(t, 40, c.mostRejected)
				r.wantProblem("")
			})
		})
	}
}

func TestRepeatedWritesUseAttempts(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		q := &quota{requests: 1, window: time.Minute}
		r := runLimited(t, q, 1, 2, "", `,"attempts":3`)
		pass(time.Hour)
		q.want(t, 3, 3)
		wantList(t, "verdicts", r.broker.verdicts(), "0 dead")
	})
}

func TestHoldSparesOtherPartners(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		q := &quota{requests: 5, used: 5, window: time.Hour, resets: time.Now().Add(time.Hour)}
		r := runLimited(t, q, 5, 1, "", `,"attempts":1,"max_in_flight":2`)
		pass(10500 * time.Millisecond)
		r.wantPaused("crm is throttled; they use no attempts", base.CauseThrottled)
		r.broker.publish("", otherPartner)
		pass(time.Second)
		wantList(t, "verdicts", r.broker.verdicts(), otherPartner+" done")
		pass(time.Hour)
		q.want(t, 5, 2)
		r.wantState(channelapi.ChannelUp, "")
	})
}

func TestMaxWaitBoundsThrottling(t *testing.T) {
	for window, want := range map[time.Duration]string{time.Second: "1 done", time.Hour: "1 dead"} {
		testkit.Bubble(t, func(t *testing.T) {
			q := &quota{requests: 1, window: window, retryAfter: new(365 * 24 * time.Hour)}
			r := runLimited(t, q, 2, 1, "", `,"attempts":2,"max_wait":"1m"`)
			pass(59 * time.Second)
			q.want(t, 1, 1)
			pass(5 * time.Second)
			wantList(t, "verdicts", r.broker.verdicts(), "0 done", want)
			if held := r.box.Limits().HeldFor("crm"); (held == 0) != (want == "1 done") {
				t.Errorf("after %s, the connection is held for %s", want, held)
			}
		})
	}
}

func TestThrottledMessageIsReturnedOnStop(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		r := runLimited(t, &quota{window: time.Hour}, 1, 1, "", `,"attempts":1`)
		pass(time.Minute)
		r.stop()
		wantList(t, "verdicts", r.broker.verdicts(), "0 returned")
	})
}

func TestRateLimitRestartsNoServiceAndStarvesNoCaller(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		q := &quota{requests: 1, window: time.Second}
		r := runLimited(t, q, 100, 3, `,"rate_limit":{"requests":1}`, `,"max_in_flight":100`)
		pass(time.Minute)
		r.wantProblem("")
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		check(t, q.send(r.box.Limits().Pace(ctx, "crm", &service.Call{})))
		pass(255 * time.Second)
		q.want(t, 301, 0)
		if got := len(r.handler.calls()); got != 100 {
			t.Errorf("the service ran %d times for 100 messages", got)
		}
	})
}

func TestRateLimitBeyondTheDeadlineRepeatsNoWrite(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Bubble(t, func(t *testing.T) {
		q := &quota{requests: 1, window: time.Minute}
		r := runLimited(t, q, 1, 2, `,"rate_limit":{"requests":1,"per":"1m"}`, "")
		pass(10 * time.Minute)
		q.want(t, 1, 0)
		wantList(t, "verdicts", r.broker.verdicts(), "0 dead")
	})
}

func TestRequestedDelayIsBoundedByMaxWait(t *testing.T) {
	for ms, want := range map[float64]time.Duration{3_600_000: time.Hour, 1e300: 2 * time.Hour, -5: time.Second} {
		testkit.Bubble(t, func(t *testing.T) {
			err := &service.Error{Status: 429, Code: "throttled", Details: map[string]any{"retry_after_ms": ms}}
			b, h := &broker{}, &handler{do: func(context.Context, *service.Call) error { return err }}
			b.publish("", "1")
			run(t, "n", newStore("n"), b, h, `,"attempts":2,"max_wait":"2h"`)
			pass(want - 500*time.Millisecond)
			wantList(t, fmt.Sprint("calls before ", want), h.calls(), "1")
			pass(time.Second)
			wantList(t, fmt.Sprint("calls after ", want), h.calls(), "1", "1")
		})
	}
}

func TestLongWaitForARateLimitIsReported(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		r := runLimited(t, &quota{requests: 1, window: time.Minute}, 2, 1, `,"rate_limit":{"requests":1,"per":"10m"}`, "")
		pass(time.Minute)
		r.wantPaused("rate_limit", base.CauseRateLimited)
		pass(time.Hour)
		r.wantState(channelapi.ChannelUp, "")
	})
}
