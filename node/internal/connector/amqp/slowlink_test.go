package amqp_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
		t.Helper()
		p := newPeer(t).declare(nil)
		b := open(t, spec{
			"port": link.Port(t, rabbit(t).Address()), "timeout": connectortest.SlowTimeout,
			"ping_every": "1s", "amqp": spec{"max_message": "8MiB"},
		})
		_, err := b.Do(ctx, "amqp.publish", to(p.queue, `,"text":"`+strings.Repeat("x", connectortest.SlowPayload)+`"`))
		if err == nil && len(p.get(true).Body) != connectortest.SlowPayload {
			t.Error("the queue has an incomplete message")
		}
		return err
	})
}
