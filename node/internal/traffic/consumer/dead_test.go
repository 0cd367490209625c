package consumer_test

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// slowLetters stores one MiB per second.
type slowLetters struct{ consumer.DeadLetters }

func (slowLetters) Put(ctx context.Context, _ odb.Named[*odb.ChannelSpec], d *connector.Delivery, _ connector.Failure) error {
	select {
	case <-time.After(time.Duration(len(d.Body)>>20) * time.Second):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func TestLargeDeadLetterGetsMoreTime(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{adjust: func(d *connector.Delivery) {
			d.Body, d.Fault = make([]byte, 16<<20), service.Errorf(413, service.CodeTooLarge, "too large")
		}}
		b.publish("", "1")
		run(t, "n", newStore("n"), b, &handler{}, "", func(cfg *consumer.Config) { cfg.DeadLetters = slowLetters{} })
		pass(time.Minute)
		wantList(t, "verdicts", b.verdicts(), "1 dead")
	})
}
