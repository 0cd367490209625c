package consumer_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/internal/traffic/consumer"
)

func TestMessageIsRunningWorkUntilItIsAcknowledged(t *testing.T) {
	t.Parallel()
	var tracker drain.Tracker
	settling, acknowledged := make(chan struct{}), make(chan struct{})
	acknowledge := sync.OnceFunc(func() { close(acknowledged) })
	defer acknowledge()
	f := &firehose{total: 1, settle: func(context.Context, connector.Verdict, []byte) error {
		close(settling)
		<-acknowledged
		return nil
	}}
	r := run(t, "n", newStore("n"), f, &noop{}, "", func(cfg *consumer.Config) { cfg.Work = &tracker.Work })
	select {
	case <-settling:
	case <-time.After(testkit.Patience):
		t.Fatal("the message is not settled")
	}
	r.paused.Store(true)
	if got := tracker.Report(false, 0).Describe(); got != "1 message of channel orders to orders.import" {
		t.Errorf("during the acknowledgement: %s", got)
	}
	acknowledge()
	testkit.Eventually(t, "the channel has closed", func() bool { return tracker.Report(false, 0).Count == 0 })
}
