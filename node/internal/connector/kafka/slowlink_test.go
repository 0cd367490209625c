package kafka_test

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
		t.Helper()
		proxy := func(target string) int { return link.Port(t, target) }
		c := newProxiedCluster(t, 1, proxy, kfake.BrokerConfigs(map[string]string{"message.max.bytes": "8388608"}))
		b := c.open(spec{"timeout": connectortest.SlowTimeout}, spec{"max_message": "8MiB", "compression": "none"})
		result, err := b.Do(ctx, "kafka.publish", `{"connection":"broker","topic":"orders","text":"`+strings.Repeat("x", connectortest.SlowPayload)+`"}`)
		if err == nil && !strings.Contains(result, `"offset":0`) {
			t.Errorf("got %s, want the first offset", result)
		}
		return err
	})
}
