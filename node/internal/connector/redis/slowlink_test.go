package redis_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	const settings = `,"tls":{"mode":"none"},"redis":{"max_reply":"8MiB"}`
	payload := strings.Repeat("x", connectortest.SlowPayload)
	server := testservers.Redis(t)
	open(t, server.Port, settings).Must("redis.command", command("SET", `"large","`+payload+`"`))
	connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
		t.Helper()
		b := open(t, link.Port(t, server.Address()), settings+`,"timeout":"`+connectortest.SlowTimeout+`"`)
		result, err := b.Do(ctx, "redis.command", command("GET", `"large"`))
		if err == nil && !strings.Contains(result, payload) {
			t.Errorf("the value is incomplete: %.100s", result)
		}
		return err
	})
}
