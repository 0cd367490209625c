package websocket_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	ws "github.com/coder/websocket"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

func TestSlowLinks(t *testing.T) {
	t.Parallel()
	payload := strings.Repeat("x", connectortest.SlowPayload)
	for name, texts := range map[string][2]string{"request": {payload, "ok"}, "response": {"get", payload}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
				t.Helper()
				server := serve(t, func(ctx context.Context, c *ws.Conn, _ *http.Request) {
					if _, data, _ := c.Read(ctx); string(data) == texts[0] {
						_ = c.Write(ctx, ws.MessageText, []byte(texts[1]))
						_, _, _ = c.Read(ctx) // until the client closes the connection
					}
				})
				b := connect(t, fmt.Sprintf("127.0.0.1:%d", link.Port(t, server)),
					fmt.Sprintf(`,"websocket":{"max_message":"8MiB"},"timeout":%q`, connectortest.SlowTimeout))
				_, err := b.Do(ctx, "websocket.request", `{"connection":"feed","text":"`+texts[0]+`"}`)
				return err
			})
		})
	}
}
