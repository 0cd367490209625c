package consumer_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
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

// checkpointing stores its progress. It reports the result of one checkpoint for each request.
type checkpointing struct {
	handler
	requests chan chan bool
}

func (s *checkpointing) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	for stops := range s.requests {
		stops <- resumable.Of(ctx, c).NoteCheckpoint()
	}
	return nil, nil
}

func (s *checkpointing) stops() bool {
	result := make(chan bool)
	s.requests <- result
	return <-result
}

// A broker may redeliver the message with another ID, and the run would then start over.
func TestDrainDoesNotInterruptBrokerMessage(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		s := &checkpointing{requests: make(chan chan bool)}
		defer close(s.requests)
		f := &firehose{total: 1, settle: func(context.Context, connector.Verdict, []byte) error { return nil }}
		r := run(t, "n", newStore("n"), f, s, `,"timeout":"10m"`)
		s.stops() // the call has started
		r.paused.Store(true)
		<-time.After(time.Minute) // simulated time, beyond the drain timeout
		if s.stops() {
			t.Error("a drain stops the run")
		}
		go r.Leave(t.Context())
		synctest.Wait()
		if !s.stops() {
			t.Error("a shutdown does not stop the run")
		}
	})
}
