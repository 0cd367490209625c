package kafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
)

func awaitLost(t *testing.T, d *connector.Delivery) {
	t.Helper()
	select {
	case <-d.Lost:
	case <-time.After(testkit.Patience):
		t.Fatal("the record's call was not canceled")
	}
}

func TestExpelledMemberCancelsItsCalls(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.produce(0, "a")
	d := next(t, must(receive(t, c.open(nil, nil), nil))(t), "a")
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Heartbeat}, TopLevel: true, Err: kerr.IllegalGeneration})
	awaitLost(t, d)
}

func TestUnconfirmedHeartbeatsCancelCalls(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := newCluster(t, 1)
	c.produce(0, "a")
	s := must(receive(t, c.open(spec{"timeout": "1h"}, nil), nil))(t)
	d := next(t, s, "a")
	c.ControlKey(int16(kmsg.Heartbeat), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		return nil, nil, true // no response
	})
	awaitLost(t, d)
	_, err := tryNext(t, s)
	wantError(t, err, "confirmed no heartbeat")
}

func TestStalledRebalanceIsReported(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	c := newCluster(t, 1)
	stall, resume := context.WithCancel(t.Context())
	defer resume()
	c.ControlKey(int16(kmsg.JoinGroup), func(kmsg.Request) (kmsg.Response, error, bool) {
		c.DropControl()
		c.SleepControl(func() { <-stall.Done() })
		return nil, nil, false
	})
	s := must(receive(t, c.open(nil, nil), nil))(t)
	testkit.Eventually(t, "the rebalance is reported", func() bool { return strings.Contains(text(s.Inspect(t.Context())), "still rebalancing") })
	resume()
	testkit.Eventually(t, "the report ends", func() bool { return len(s.Inspect(t.Context())) == 0 })
}
